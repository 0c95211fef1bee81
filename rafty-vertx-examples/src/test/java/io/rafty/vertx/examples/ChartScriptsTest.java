package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chart's scripts that move, check or delete files, with stand-ins for rafty and kubectl. */
@EnabledOnOs(OS.LINUX)
class ChartScriptsTest {

  private static final List<String> OLD = List.of("a-20200101-000000.backup", "a-20200102-000000.backup",
    "a-b-20190101-000000.backup", "monday.backup");
  private static final String NEW = "a-20250101-000000.backup";

  /** Runs the command here, with the variables of the pod. The pod a-0 is in maintenance. */
  private static final String KUBECTL = """
    export RAFTY_ID=$2 RAFTY_DATA=$VOLUME
    [ "$2" != a-0 ] || export MAINTENANCE=true
    shift 3
    exec "$@"
    """;

  @TempDir
  private Path bin;

  @TempDir
  private Path volume;

  private void create(List<String> names) throws IOException {
    for (String name : names) {
      Files.writeString(volume.resolve(name), name);
    }
    Shell.standIn(bin, "date", "echo 20250101-000000");
  }

  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private int backUp(String rafty, int keep) throws IOException {
    Shell.standIn(bin, "rafty", rafty);
    return Shell.run(bin, Map.of(),
      List.of("sh", "kubernetes/chart/files/backup", volume.toString(), "a", String.valueOf(keep))).code();
  }

  @Test
  void aBackupDeletesOnlyTheOldestBackupsOfItsRelease() throws IOException {
    create(OLD);
    assertEquals(0, backUp("touch $3", 2));
    assertEquals(List.of(OLD.get(1), NEW, OLD.get(2), OLD.get(3)), names(volume));
  }

  @Test
  @Tag("full")
  void byDefaultNoBackupIsDeleted() throws IOException {
    create(OLD);
    assertEquals(0, backUp("touch $3", 0));
    assertEquals(OLD.size() + 1, names(volume).size());
  }

  @Test
  @Tag("full")
  void aFailedBackupDeletesNothingAndDoesNotPassForABackup() throws IOException {
    create(OLD);
    assertEquals(69, backUp("mkdir $3; exit 69", 1));
    assertTrue(names(volume).containsAll(OLD));
    assertFalse(names(volume).contains(NEW));

    assertEquals(0, backUp("mkdir $3", 1));
    assertEquals(List.of(NEW, OLD.get(2), OLD.get(3)), names(volume));
  }

  @Test
  @Tag("full")
  void aPartlyDeletedFolderDoesNotPassForABackup() throws IOException {
    create(List.of());
    Files.createDirectory(volume.resolve(OLD.get(0)));
    Shell.standIn(bin, "rm", "test $1 = -rf");
    assertEquals(1, backUp("mkdir $3", 1));
    assertEquals(List.of(".a.incomplete", NEW), names(volume));
  }

  private Shell.End setAside(String... pods) throws IOException {
    Shell.standIn(bin, "kubectl", KUBECTL);
    return Shell.run(bin, Map.of("VOLUME", volume.toString()),
      Stream.concat(Stream.of("kubernetes/chart/set-aside"), Stream.of(pods)).toList());
  }

  @Test
  void dataIsSetAsideOnItsOwnVolume() throws IOException {
    create(List.of("1.log", "aside-1", "hard-state", "lost+found"));
    assertEquals(0, setAside("a-0").code());
    assertEquals(List.of("aside-1", "aside-20250101-000000", "lost+found"), names(volume));
    assertEquals(List.of("1.log", "hard-state"), names(volume.resolve("aside-20250101-000000")));
  }

  @Test
  @Tag("full")
  void nothingIsSetAsideWhileOneOfTheServersRuns() throws IOException {
    create(List.of("hard-state"));
    Shell.End refused = setAside("a-0", "a-1");
    assertEquals(1, refused.code());
    assertTrue(refused.printed().startsWith("a-1 is not in maintenance"), refused::printed);
    assertEquals(List.of("hard-state"), names(volume));
  }

  /** Creates files in the volume of a pod. */
  private void fill(String pod, String paths) throws IOException {
    for (String path : paths.split(" ", -1)) {
      Path file = volume.resolve(pod).resolve(path);
      Files.createDirectories(file.getParent());
      Files.createFile(file);
    }
  }

  /**
   * Runs a script for the pods a-0, a-1 and a-backups. The names of the files in their volumes control how the
   * stand-ins behave.
   */
  private Shell.End inPods(String... command) throws IOException {
    Shell.standIn(bin, "rafty", """
      if [ "$1" = restore ]; then
        [ "$8" != --next-id ] || echo "the next id is $9"
        [ -d "$2" ] || exec touch "$3/restored"
        for group in $(ls "$2"); do
          [ "$group" != unlucky.backup ] || exit 74
          mkdir -p "$3/groups/$group" && touch "$3/groups/$group/restored"
        done
        exit
      fi
      [ -d "$2" ] || exec test -f "$2" -a "${2##*/}" != damaged.backup
      [ "$3" = --json ] || exit 64
      verdict=sound code=0 id=$RAFTY_ID cluster=
      [ ! -e "$2/restored" ] || cluster=new-from-old
      [ ! -e "$2/foreign" ] || id=b
      [ ! -e "$2/torn" ] || verdict=repairable code=1
      [ ! -e "$2/damaged" ] || verdict=damaged code=2
      cat <<END
      {
        "verdict" : "$verdict",
        "nodeId" : "$id",
        "clusterId" : "$cluster",
        "configuration" : {
          "clusterId" : "new-from-old"
        }
      }
      END
      exit $code
      """);
    Shell.standIn(bin, "kubectl", """
      [ "$1" != get ] || exec echo 2
      if [ "$2" = -i ]; then shift; else exec < /dev/null; fi
      export RAFTY_ID=$2 RAFTY_ADDRESS=$2:8081 RAFTY_DATA=$VOLUME/$2 TMPDIR=$VOLUME
      cd "$RAFTY_DATA" || exit
      [ -e running ] || export MAINTENANCE=true
      shift 3
      if [ -e cut ]; then "$@" | head -c 1024; else exec "$@"; fi
      """);
    return Shell.run(bin, Map.of("VOLUME", volume.toString()), List.of(command));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    restored                            | aside-1 lost+found | 0 | Only a-0 has data
    aside-1                             | restored           | 0 | Only a-1 has data
    restored torn                       | aside-1            | 0 | Only a-0 has data
    groups/x/restored groups/y/restored | aside-1            | 0 | Only a-0 has data
    aside-1                             | aside-1            | 1 | All volumes are empty
    hard-state                          | aside-1            | 1 | No volume has a restored
    restored damaged                    | aside-1            | 1 | No volume has a restored
    restored foreign                    | aside-1            | 1 | No volume has a restored
    groups/x/restored groups/y/1.log    | aside-1            | 1 | groups/y was not restored
    restored                            | 1.log              | 1 | Several pods have data
    restored                            | restored           | 1 | Several pods have data
    restored                            | running            | 1 | a-1 is not in maintenance
    """)
  @Tag("full")
  void serversMayStartOnlyIfOneVolumeIsRestoredAndTheOthersAreEmpty(String first, String second, int code, String says)
    throws IOException {
    fill("a-0", first);
    fill("a-1", second);
    Shell.End end = inPods("kubernetes/chart/check-volumes", "a");
    assertEquals(code, end.code(), end::printed);
    assertTrue(end.printed().contains(says), end::printed);
  }

  private Shell.End restore(String backups, String second) throws IOException {
    fill("a-0", "1.log");
    fill("a-1", second);
    fill("a-backups", backups);
    return inPods("kubernetes/chart/restore", "a", "b");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    b                           | 0  | Only a-0 has data
    b/x.backup b/y.backup       | 0  | Only a-0 has data
    b/a.backup b/unlucky.backup | 74 | a-0: the restore of the groups has not finished
    """)
  @Tag("full")
  void serversMayStartOnlyIfTheWholeBackupIsRestored(String backups, int code, String says) throws IOException {
    Shell.End restored = restore(backups, "1.log");
    assertEquals(code, restored.code(), restored::printed);
    Shell.End checked = inPods("kubernetes/chart/check-volumes", "a");
    assertEquals(code == 0, checked.code() == 0, checked::printed);
    assertTrue(checked.printed().startsWith(says), checked::printed);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    other                       | 1.log   | Cannot find b
    b/damaged.backup b/x.backup | 1.log   | Cannot verify b
    b/notes                     | 1.log   | Cannot verify b
    b/x.backup b/incomplete     | 1.log   | groups may be missing
    b/x.backup b/y.backup cut   | 1.log   | Only a part of b
    b                           | running | a-1 is not in maintenance
    """)
  @Tag("full")
  void aRejectedRestoreSetsNothingAside(String backups, String second, String says) throws IOException {
    Shell.End refused = restore(backups, second);
    assertEquals(1, refused.code(), refused::printed);
    assertTrue(refused.printed().contains(says), refused::printed);
    assertEquals(List.of("1.log"), names(volume.resolve("a-0")));
    assertEquals(List.of(second), names(volume.resolve("a-1")));
  }

  @Test
  void onlyAValidNextIdIsPassedOnToTheTool() throws IOException {
    assertEquals(64, restoreFromHere("b", "--next-id many", "b").code());
    assertEquals(List.of("1.log"), names(volume.resolve("a-0")));
    Shell.End restored = inPods("kubernetes/chart/restore", "--next-id", "500", "a",
      volume.resolve("my laptop/b").toString());
    assertTrue(restored.code() == 0 && restored.printed().contains("the next id is 500"), restored::printed);
  }

  /** Runs {@code restore} in a folder with these files. */
  private Shell.End restoreFromHere(String files, String option, String argument) throws IOException {
    fill("a-0", "1.log");
    fill("a-1", "1.log");
    fill("my laptop", files);
    return inPods("sh", "-c", "script=$PWD/kubernetes/chart/restore; cd \"$VOLUME/my laptop\"; \"$script\" $1 a \"$2\"",
      "sh", option, argument.replace("HERE", volume.resolve("my laptop").toString()));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    monday.backup                   | ''       | monday.backup                      | ''
    site/a-20200101-000000.backup   | ''       | HERE/site/a-20200101-000000.backup | ''
    site/b/X.backup site/b/a.backup | --groups | site/b/                            | X a
    b.backup/x.backup               | ''       | b.backup/                          | x
    x.backup y.backup               | --groups | .                                  | x y
    -odd                            | ''       | -odd                               | ''
    """)
  @Tag("full")
  void aFileOrFolderOnThisMachineIsRestoredWithoutAPodForBackups(String files, String option, String argument,
    String groups) throws IOException {
    Shell.End restored = restoreFromHere(files, option, argument);
    assertEquals(0, restored.code(), restored::printed);
    assertEquals(groups, restored.printed().lines().filter(line -> line.startsWith("Restoring these groups:"))
      .map(line -> line.split(":")[1].strip()).findAny().orElse(""));
    Shell.End checked = inPods("kubernetes/chart/check-volumes", "a");
    assertEquals(0, checked.code(), checked::printed);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    damaged.backup                | damaged.backup | Cannot verify damaged.backup
    b.backup/incomplete           | b.backup       | groups may be missing
    b/mon.backup b/tue.backup     | ./b            | each backup in it would become a group
    site/a-20200101-000000.backup | site           | is a folder of scheduled backups
    twin                          | twin           | exists both here and in the pod
    other                         | missing        | Cannot find missing on this machine or in the pod
    """)
  @Tag("full")
  void aRejectedBackupOnThisMachineSetsNothingAside(String files, String argument, String says) throws IOException {
    fill("a-backups", "twin");
    Shell.End refused = restoreFromHere(files, "", argument);
    assertEquals(1, refused.code(), refused::printed);
    assertTrue(refused.printed().contains(says), refused::printed);
    assertEquals(List.of("1.log"), names(volume.resolve("a-0")));
  }

  /** Runs the block of commands in the manual that contains a text. The chart's scripts only print their arguments. */
  private Shell.End followTheManual(String text) throws IOException {
    String block = Stream.of(Files.readString(Path.of("../src-docs/kubernetes.adoc")).split("\n----\n"))
      .filter(part -> part.contains(text)).findFirst().orElseThrow();
    for (String program : List.of("restore", "roll", "helm")) {
      Shell.standIn(bin, program, "echo " + program + " \"$@\"");
    }
    return Shell.run(bin, Map.of("CHART", bin.toString(), "VOLUME", volume.toString()),
      List.of("sh", "-c", "cd \"$VOLUME\"\n" + block));
  }

  @Test
  void theManualRestoresTheNewestBackupOfItsOwnRelease() throws IOException {
    String newest = "warehouse-20270102-000000.backup";
    fill("backups", newest + " warehouse-20270101-000000.backup warehouse-staging-20260101-000000.backup"
      + " warehouse-3-20260101-000000.backup");
    Shell.standIn(bin, "kubectl", "[ $1 != exec ] || ls backups");
    assertEquals("restore warehouse ./backups/" + newest + "\n", followTheManual("ls -d ./backups/").printed());
    assertEquals("restore warehouse " + newest + "\n", followTheManual("exec warehouse-backups -- ls").printed());
  }

  @Test
  void theManualStopsNoPodForASecretThatDoesNotExist() throws IOException {
    Shell.standIn(bin, "kubectl", "[ $1 != get ] && echo kubectl \"$@\"");
    assertEquals("roll warehouse\n", followTheManual("tlsEntries.key=").printed());
  }

  @Test
  void theManualClosesAClusterInTwoRolls() throws IOException {
    List<String> steps = followTheManual("insecure=true").printed().lines()
      .map(line -> line.replaceFirst("helm .*insecure=", "")).toList();
    assertEquals(List.of("true", "roll warehouse", "false", "roll warehouse"), steps);
  }

  /** Downloads from the folder "claim" to the folder "site". The file "job" exists while the reading job does. */
  private Shell.End download() throws IOException {
    Shell.standIn(bin, "sync", "");
    Shell.standIn(bin, "kubectl", """
      cd "$VOLUME"
      case "$1 $2" in
        'create job') echo '{}' ;;
        'patch --local') cat ;;
        'create -f') cat > job; echo job.batch/reader ;;
        'wait job.batch/reader') ;;
        'delete job.batch/reader') rm job ;;
        'exec job.batch/reader')
          shift 5; cd claim
          if [ -e unreadable ] && [ "$1" = tar ]; then "$@"; exit 2; fi
          if [ -e cut ]; then "$@" | head -c 1024; else exec "$@"; fi ;;
        *) exit 1 ;;
      esac
      """);
    return Shell.run(bin, Map.of("VOLUME", volume.toString()),
      List.of("kubernetes/chart/download-backups", "a", volume.resolve("site").toString()));
  }

  @Test
  void aDownloadCopiesOnlyTheMissingBackupsOfItsRelease() throws IOException {
    fill("claim", String.join(" ", OLD) + " .a.incomplete " + NEW + "/x.backup " + NEW + "/y.backup");
    fill("site", OLD.get(0) + " a-20100101-000000.backup");
    Shell.End end = download();

    assertEquals(List.of("Copied " + NEW, "Copied " + OLD.get(1), "The newest backup is " + volume + "/site/" + NEW),
      end.printed().lines().toList());
    assertEquals(List.of("a-20100101-000000.backup", OLD.get(0), OLD.get(1), NEW), names(volume.resolve("site")));
    assertEquals(List.of("x.backup", "y.backup"), names(volume.resolve("site").resolve(NEW)));
    assertFalse(Files.exists(volume.resolve("job")));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"cut " + NEW + "/x.backup " + NEW + "/y.backup | Cannot copy all of",
    "unreadable " + NEW + " | Cannot copy all of", "monday.backup | no scheduled backup"})
  @Tag("full")
  void aFailedDownloadLeavesNeitherABackupNorAJob(String files, String says) throws IOException {
    fill("claim", files);
    Shell.End end = download();
    assertEquals(1, end.code());
    assertTrue(end.printed().contains(says), end::printed);
    assertEquals(List.of(), names(volume.resolve("site")));
    assertFalse(Files.exists(volume.resolve("job")));
  }
}
