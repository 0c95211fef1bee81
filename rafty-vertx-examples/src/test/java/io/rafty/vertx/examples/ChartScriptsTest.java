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
  void byDefaultNoBackupIsDeleted() throws IOException {
    create(OLD);
    assertEquals(0, backUp("touch $3", 0));
    assertEquals(OLD.size() + 1, names(volume).size());
  }

  @Test
  void aFailedBackupDeletesNothingAndDoesNotPassForABackup() throws IOException {
    create(OLD);
    assertEquals(69, backUp("mkdir $3; exit 69", 1));
    assertTrue(names(volume).containsAll(OLD));
    assertFalse(names(volume).contains(NEW));

    assertEquals(0, backUp("mkdir $3", 1));
    assertEquals(List.of(NEW, OLD.get(2), OLD.get(3)), names(volume));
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
  void nothingIsSetAsideWhileOneOfTheServersRuns() throws IOException {
    create(List.of("hard-state"));
    Shell.End refused = setAside("a-0", "a-1");
    assertEquals(1, refused.code());
    assertTrue(refused.printed().startsWith("a-1 is not in maintenance"), refused::printed);
    assertEquals(List.of("hard-state"), names(volume));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    restored   | aside-1 lost+found | 0 | Only a-0 has data
    aside-1    | restored           | 0 | Only a-1 has data
    aside-1    | aside-1            | 1 | All volumes are empty
    hard-state | aside-1            | 1 | No volume has a restored
    restored   | 1.log              | 1 | Several pods have data
    restored   | restored           | 1 | Several pods have data
    restored   | running            | 1 | a-1 is not in maintenance
    """)
  void serversMayStartOnlyIfOneVolumeIsRestoredAndTheOthersAreEmpty(String first, String second, int code, String says)
    throws IOException {
    for (Map.Entry<String, String> pod : Map.of("a-0", first, "a-1", second).entrySet()) {
      Path data = Files.createDirectory(volume.resolve(pod.getKey()));
      for (String name : pod.getValue().split(" ", -1)) {
        Files.createFile(data.resolve(name));
      }
    }
    Shell.standIn(bin, "rafty", """
      [ -e "$2/restored" ] || exec echo "$2: a server of no cluster"
      echo "$2: server '$RAFTY_ID' of cluster new-from-old"
      """);
    Shell.standIn(bin, "kubectl", """
      [ "$1" != get ] || exec echo 2
      export RAFTY_ID=$2 RAFTY_DATA=$VOLUME/$2
      [ -e "$RAFTY_DATA/running" ] || export MAINTENANCE=true
      shift 3
      exec "$@"
      """);
    Shell.End end = Shell.run(bin, Map.of("VOLUME", volume.toString()), List.of("kubernetes/chart/check-volumes", "a"));
    assertEquals(code, end.code(), end::printed);
    assertTrue(end.printed().startsWith(says), end::printed);
  }
}
