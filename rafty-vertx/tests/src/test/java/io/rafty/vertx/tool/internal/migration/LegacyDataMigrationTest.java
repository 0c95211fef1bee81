package io.rafty.vertx.tool.internal.migration;

import static io.rafty.vertx.tool.internal.migration.FileTree.contents;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.internal.storage.Finding;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.release.Fixtures;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.tool.Program;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code rafty migrate}, and what the other commands and a server say about data of af37554. */
class LegacyDataMigrationTest {

  private static final Buffer THREE = OldFolder.members("c", "a:1", "b:1", "c:1");
  private static final Buffer COMMAND = Buffer.buffer("command");
  private static final String FIRST_SEGMENT = "0000000000000000001.log";

  @TempDir
  private Path temporary;

  private Path fixture(String name) {
    Fixtures.unpack("af37554", name, temporary);
    return temporary.resolve(name.equals("backup") ? "kv.backup" : name + "/1");
  }

  private static Program says(int code, String text, Object... args) {
    Program program = Program.run(args);
    assertEquals(code, program.code(), program::toString);
    assertTrue((program.out() + program.err()).contains(text), program::toString);
    return program;
  }

  /** Checks that the command fails with this exit code and text, and leaves all files unchanged. */
  private void refuses(int code, String text, Object... args) throws IOException {
    Map<String, String> before = contents(temporary);
    says(code, text, args);
    assertEquals(before, contents(temporary));
  }

  private FolderReport migrated() throws IOException {
    says(0, "migrated", "migrate", temporary);
    Path snapshots = Files.createDirectories(temporary.resolve("snapshots"));
    FolderReport report = LegacyDataMigration.read(temporary, log ->
      LegacyDataMigration.read(snapshots, store -> Verifier.verify(log, Optional.of(store), "")));
    assertEquals(List.<Finding>of(), report.findings());
    return report;
  }

  private static void flipBit(Path file, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[offset] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void aServerAndEveryCommandNameTheMigrationAndChangeNothing() throws IOException {
    Path folder = fixture("kv");
    Path groups = fixture("groups");
    Path backup = fixture("backup");
    for (Path place : List.of(folder, groups, groups.resolve("groups/orders"), backup)) {
      refuses(66, "rafty migrate", "verify", place);
    }
    refuses(66, "rafty migrate", "recover", "--dry-run", "--offline", folder);
    refuses(66, "rafty migrate", "restore", backup, temporary.resolve("new"), "--id", "1", "--address", "a:1");
    Map<String, String> before = contents(folder);
    assertTrue(assertThrows(UnknownFormatException.class, () -> FileLog.create(FolderDisk.of(folder), 1024).open()
      .await()).getMessage().contains("rafty migrate"));
    assertTrue(assertThrows(UnknownFormatException.class, () -> FileSnapshots.create(FolderDisk.of(
      folder.resolve("snapshots"))).open().await()).getMessage().contains("rafty migrate"));
    assertEquals(before, contents(folder));
  }

  @Test
  void theOriginalStaysAWholeDataFolderAndASecondRunChangesNothing() throws IOException {
    Path folder = fixture("shared");
    Map<String, String> original = contents(folder);
    says(0, "The original is kept in " + folder.resolve("af37554"), "migrate", folder);
    assertEquals(original, contents(folder.resolve("af37554")));
    says(0, "No damage found.", "verify", folder);
    refuses(0, "nothing to migrate", "migrate", folder);
  }

  @Test
  void programsGetOneObjectWithEveryGroup() {
    Path folder = fixture("groups");
    JsonObject result = new JsonObject(says(0, "", "migrate", "--json", folder).out());
    assertEquals(3, result.getJsonArray("places").size());
    assertEquals(new JsonObject().put("place", folder.resolve("groups/idle").toString()).put("changed", true)
      .put("original", folder.resolve("groups/idle/af37554").toString()), result.getJsonArray("places").getValue(0));
  }

  @Test
  void aBackupKeepsItsNameAndItsOriginal() throws IOException {
    Path backup = fixture("backup");
    String original = contents(temporary).get("kv.backup");
    says(0, "migrated", "migrate", backup);
    assertEquals(original, contents(temporary).get("kv.backup.af37554"));
    says(0, "No damage found.", "verify", backup);
    refuses(0, "nothing to migrate", "migrate", backup);
  }

  @Test
  void noGroupIsMigratedWhileAServerUsesOne() throws IOException {
    Path folder = fixture("groups");
    Disk running = FolderDisk.of(folder.resolve("groups/users"));
    running.lock();
    refuses(75, "stop it first", "migrate", folder);
    refuses(75, "stop it first", "migrate", folder.resolve("groups/users"));
    running.close();
  }

  @Test
  void nothingIsOverwrittenToKeepTheOriginal() throws IOException {
    Path folder = fixture("kv");
    Files.writeString(Files.createDirectory(folder.resolve("af37554")).resolve("notes"), "mine");
    refuses(73, "move that aside", "migrate", folder);
    Path backup = fixture("backup");
    Files.writeString(temporary.resolve("kv.backup.af37554"), "mine");
    refuses(73, "move that aside", "migrate", backup);
  }

  @Test
  void whatIsNoDataIsNotCalledDamaged() throws IOException {
    Path letter = Files.writeString(temporary.resolve("letter.txt"), "Dear Ann, this is no backup.");
    refuses(66, "is not a backup", "migrate", letter);
    refuses(66, "is not a backup", "verify", letter);
    refuses(66, "is not a backup", "migrate", fixture("kv").resolve(FIRST_SEGMENT));
    refuses(66, "is not a data folder", "migrate", temporary);
    refuses(66, "there is no folder or file", "migrate", temporary.resolve("typo"));
  }

  @Test
  void damageInTheLogOrTheSnapshotLeavesEverythingAsItWas() throws IOException {
    new OldFolder(temporary, 0).configuration(1, THREE).command(1, COMMAND).command(1, COMMAND).endSegment()
      .hardState(1, 1, 0, 0).snapshot(1, 1, THREE, 3);
    flipBit(temporary.resolve(FIRST_SEGMENT), 80);
    refuses(2, "entry 1 is damaged or missing, but entry 2", "migrate", temporary);
    flipBit(temporary.resolve(FIRST_SEGMENT), 80);
    flipBit(MigrationFileOperations.list(temporary.resolve("snapshots")).get(0), 150_000);
    refuses(2, "durable data is corrupted", "migrate", temporary);
    assertFalse(Files.exists(temporary.resolve("snapshots/rafty-migration")));
  }

  @Test
  void aLogThatLacksDurableEntriesIsDamaged() throws IOException {
    new OldFolder(temporary, 0).configuration(1, THREE).endSegment().hardState(1, 1, 2, 0);
    refuses(2, "up to entry 2 was durable", "migrate", temporary);
  }

  @Test
  void termAndVoteAreKeptAndATornWriteIsLeftOut() throws IOException {
    new OldFolder(temporary, 0).configuration(1, THREE).command(2, COMMAND).tornWrite(2).endSegment()
      .hardState(5, 1, 0, 0);
    FolderReport report = migrated();
    assertEquals(2, report.lastIndex());
    assertEquals(new HardState(new ServerId("a", 1), "c", 5, new ServerId("b", 1)), report.hardState());
    assertTrue(report.configuration().member(report.hardState().server()).isPresent());
  }

  @Test
  void aSnapshotOfALeaderReplacesTheLogThatACrashHasLeftBesideIt() throws IOException {
    new OldFolder(temporary, 0).configuration(1, THREE).command(2, COMMAND).command(2, COMMAND).endSegment()
      .hardState(2, 1, 3, 0).snapshot(2, 3, THREE, 1);
    FolderReport report = migrated();
    assertEquals(List.of(2L, 3L, 3L), List.of(report.lastIndex(), report.lastTerm(), report.hardState().term()));
    assertEquals(ServerId.NONE, report.hardState().votedFor());
  }

  @Test
  void aServerThatLacksItsAdmissionIsNotTheVoterThatItsLogNames() throws IOException {
    new OldFolder(temporary, 0).configuration(1, THREE).endSegment().hardState(2, 40, 0, 0);
    refuses(66, "name its snapshots with --snapshots", "migrate", temporary);
    Files.createDirectory(temporary.resolve("snapshots"));
    FolderReport report = migrated();
    assertEquals(Optional.empty(), report.configuration().member(report.hardState().server()));
  }

  @Test
  void theSnapshotOfARecoveredClusterGetsItsId() throws IOException {
    new OldFolder(temporary, 7).configuration(2, OldFolder.members("c", "a:1")).endSegment().hardState(2, 8, 8, 7)
      .snapshot(7, 1, OldFolder.members("lost", "a:1", "b:1", "c:1"), 1);
    assertEquals("c", migrated().snapshot().orElseThrow().configuration().clusterId());
  }

  @Test
  void theSnapshotOfAnotherClusterIsRefused() throws IOException {
    new OldFolder(temporary, 0).configuration(1, OldFolder.members("c", "a:1")).command(1, COMMAND).endSegment()
      .hardState(1, 1, 0, 0).snapshot(2, 1, OldFolder.members("other", "a:1"), 1);
    refuses(66, "belongs to cluster other", "migrate", temporary);
  }

  @Test
  void migratedFilesAreRefusedOnceTheOldReleaseHasGoneOnWithTheOriginal() throws IOException {
    Path folder = fixture("kv");
    says(0, "migrated", "migrate", folder);
    new OldFolder(folder.resolve("af37554"), 0).hardState(9, 1, 0, 0);

    refuses(66, "a server has run on the original", "migrate", folder);
    assertThrows(UnknownFormatException.class, () -> FileLog.create(FolderDisk.of(folder), 1024).open().await());
    Files.move(folder.resolve("af37554"), temporary.resolve("aside"));
    refuses(0, "nothing to migrate", "migrate", folder);
  }

  @Test
  void aFolderThatHasGoneBackAsTheManualSaysIsMigratedAgain() throws IOException {
    Path folder = fixture("shared");
    Path original = folder.resolve("af37554");
    says(0, "migrated", "migrate", folder);
    Map<String, String> once = contents(folder);
    Path aside = Files.createDirectory(temporary.resolve("aside"));
    for (Path file : MigrationFileOperations.list(folder).stream().filter(file -> !file.equals(original)).toList()) {
      Files.move(file, aside.resolve(file.getFileName()));
    }
    for (Path file : MigrationFileOperations.list(original)) {
      Files.move(file, folder.resolve(file.getFileName()));
    }
    says(0, "migrated", "migrate", folder);
    assertEquals(once, contents(folder));
  }

  @Test
  void aDamagedGroupDoesNotHoldUpTheOthers() throws IOException {
    Path groups = fixture("groups").resolve("groups");
    flipBit(MigrationFileOperations.list(groups.resolve("orders/snapshots")).get(0), 20);
    says(2, groups.resolve("users") + ": migrated", "migrate", groups.getParent());
    says(66, "rafty migrate", "verify", groups.resolve("orders"));
  }

  @Test
  void whatRootMigratesKeepsItsGroup() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    Path folder = fixture("kv");
    for (Path path : everythingIn(folder)) {
      Files.setAttribute(path, "unix:gid", 4711);
    }
    says(0, "migrated", "migrate", folder);
    for (Path path : everythingIn(folder)) {
      assertEquals(4711, Files.getAttribute(path, "unix:gid"), path::toString);
    }
  }

  @Test
  void membersThatShareAnAddressMustAnnounceTheirOwn() throws IOException {
    new OldFolder(temporary, 0).configuration(1, OldFolder.members("c", "a:1", "b:1", "b:1")).endSegment()
      .hardState(1, 1, 0, 0);
    assertEquals(List.of("a:1", "", ""), migrated().configuration().members().stream().map(Member::address).toList());
  }

  @Test
  void snapshotsThatAreElsewhereMustBeNamed() throws IOException {
    Path folder = fixture("shared");
    Path elsewhere = Files.move(folder.resolve("snapshots"), temporary.resolve("elsewhere"));
    refuses(66, "--snapshots", "migrate", folder);
    says(0, "migrated", "migrate", folder, "--snapshots", elsewhere);
    says(0, "No damage found.", "verify", folder, "--snapshots", elsewhere);
  }

  @Test
  void snapshotsThatTheLogDidNotNeedCanFollowLater() throws IOException {
    Path folder = temporary.resolve("log");
    new OldFolder(folder, 0).configuration(1, THREE).command(1, COMMAND).endSegment().hardState(1, 1, 0, 0);
    new OldFolder(temporary, 0).snapshot(2, 1, THREE, 1);
    Path snapshots = temporary.resolve("snapshots");
    says(0, "migrated", "migrate", folder);
    refuses(66, "rafty migrate", "verify", folder, "--snapshots", snapshots);
    says(0, "migrated", "migrate", folder, "--snapshots", snapshots);
    says(0, "No damage found.", "verify", folder, "--snapshots", snapshots);
  }

  @Test
  void whatRootMigratesStillBelongsToTheServer() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    Path folder = fixture("kv");
    UserPrincipal server = folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("4711");
    assertNotEquals(server, Files.getOwner(folder));
    for (Path path : everythingIn(folder)) {
      Files.setOwner(path, server);
    }
    says(0, "migrated", "migrate", folder);
    for (Path path : everythingIn(folder)) {
      assertEquals(server, Files.getOwner(path), path::toString);
    }
  }

  private static List<Path> everythingIn(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.toList();
    }
  }
}
