package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.verify.OutvotedMark;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.recovery.Survivor;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code rafty recover}: a majority is lost for ever. */
class RecoverTest {

  @TempDir
  private Path temp;

  private static String name(Path folder) {
    return Program.run("recover", folder, "--dry-run", "--offline").ends(ExitCode.OK).out().trim();
  }

  private static Program recover(Path folder, String survivors, Object... more) {
    Object[] args = new Object[more.length + 5];
    args[0] = "recover";
    args[1] = folder;
    args[2] = "--offline";
    args[3] = "--survivors";
    args[4] = survivors;
    System.arraycopy(more, 0, args, 5, more.length);
    return Program.run(args);
  }

  private static Program recoverNow(Path folder, String survivors) {
    return recover(folder, survivors, "--accept-data-loss", "--reason", "fire in room 3");
  }

  private static void empty(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  @Tag("full")
  void threeOfFiveAreLostForEverAndTheOtherTwoGoOn() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3", "4", "5")) {
      servers.startTogether("1", "2", "3", "4", "5");
      servers.put("4", 150);
      servers.awaitVoters(5);
      String old = servers.server("4").node().state().configuration().clusterId();
      Map<String, Buffer> acknowledged = servers.acknowledged();
      servers.stopAll();

      String survivors = name(servers.data("4")) + "," + name(servers.data("5"));
      boolean first = Survivor.parse(name(servers.data("5"))).index() > Survivor.parse(name(servers.data("4"))).index();
      String best = first ? "5" : "4";
      String other = first ? "4" : "5";
      Program refused = recoverNow(servers.data(other), survivors).ends(ExitCode.REFUSED);
      assertTrue(refused.err().contains("server '" + best + "' has a more up-to-date log"), refused::toString);
      Program done = recoverNow(servers.data(best), survivors).ends(ExitCode.OK);
      assertTrue(done.out().contains("lost              entries stored only on: 1 ("), done::toString);
      assertTrue(recoverNow(servers.data(best), survivors).ends(ExitCode.OK).out().contains("done before"));
      Program.run("verify", servers.data(best)).ends(ExitCode.OK);

      servers.start(best, List.of(other, best));
      servers.awaitLeader();
      empty(servers.data(other));
      servers.start(other, List.of(best));
      servers.awaitVoters(2);
      assertNotEquals(old, servers.server(best).node().state().configuration().clusterId());
      servers.has(best, acknowledged);
      servers.has(other, acknowledged);
      servers.put(other, 20);

      lostServersComeBack(servers, best);
      servers.put(best, 20);
      servers.awaitVoters(2);
      servers.has(other, servers.acknowledged());
    }
  }

  /** With an address of the new cluster they do not start; without it they form the old cluster again. */
  private static void lostServersComeBack(Servers servers, String best) {
    Future<String> mixed = servers.tryStart("1", List.of("1", best));
    until("the start has ended", mixed::isComplete);
    assertTrue(mixed.failed() && mixed.cause().getMessage().contains("belongs to cluster"));
    try (Servers lost = servers.beside()) {
      for (String id : List.of("1", "2", "3")) {
        lost.start(id, List.of("1", "2", "3"));
      }
      lost.awaitLeader();
      assertEquals(2, servers.server(best).node().state().configuration().members().size());
    }
  }

  /** A recovery rewrites the snapshot last, so a kill leaves the snapshot of the old cluster. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptedRecoveryOfAFolderWithASnapshotIsCompleted(boolean hasWrittenItsEntries) throws IOException {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    Folders.snapshot(folder, 100, 10);
    recoverNow(folder, name(folder)).ends(ExitCode.OK);
    if (!hasWrittenItsEntries) {
      Log log = FileLog.create(FolderDisk.of(folder), Folders.SEGMENT_BYTES);
      HardState next = Folders.now(log.open()).hardState();
      Folders.now(log.append(next, List.of(Folders.command(100, Folders.term(100)))));
      Folders.now(log.close());
    }
    empty(folder.resolve("snapshots"));
    Folders.snapshot(folder, 100, 10);
    Program.run("verify", folder).ends(ExitCode.DAMAGED).prints(".*if 'rafty recover' was.*");

    recoverNow(folder, name(folder)).ends(ExitCode.OK);

    Program.run("verify", folder).ends(ExitCode.OK);
    assertEquals("4=host4:8080@7:102", name(folder));
  }

  @Test
  void aLaterSnapshotOfTheOldClusterIsNotTakenForAnInterruptedRecovery() throws IOException {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    recoverNow(folder, name(folder)).ends(ExitCode.OK);
    Folders.snapshot(folder, 150, 10);
    recoverNow(folder, "4=host4:8080@6:100").ends(ExitCode.DAMAGED);
  }

  @Test
  void aDryRunShowsThePlanAndChangesNothing() throws IOException {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    byte[] hard = Files.readAllBytes(folder.resolve("hard-state"));
    assertEquals("4=host4:8080@6:100", name(folder));
    Program plan = recover(folder, "4=host4:8080@6:100,5=host5:8080@6:90", "--dry-run").ends(ExitCode.OK);
    for (String text : List.of("The cluster       oldcluster: 1 (host1:8080)", "kept              everything up to"
      + " entry 100", "entries stored only on: 1 (host1:8080), 2 (host2:8080), 3 (host3:8080)", "this was a dry run")) {
      assertTrue(plan.out().contains(text), plan::toString);
    }
    assertArrayEquals(hard, Files.readAllBytes(folder.resolve("hard-state")));
    assertFalse(Files.exists(folder.resolve(AuditLog.NAME)));
  }

  @Test
  void aSurvivorThatWasOutvotedIsPointedOutUntilItIsRecovered() throws IOException {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    Files.createFile(folder.resolve(new OutvotedMark(Folders.CLUSTER, new ServerId("4", 1)).fileName(57)));

    String warning = "differs from that of a majority of the voters, at the latest since entry 57";
    assertTrue(Program.run("recover", folder, "--dry-run", "--offline").err().contains(warning));
    assertTrue(recoverNow(folder, name(folder)).ends(ExitCode.OK).err().contains(warning));
    assertEquals("", Program.run("recover", folder, "--dry-run", "--offline").err());
  }

  @Test
  void idsMayContainTheCharactersThatSeparateThem() {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    assertEquals(new Survivor("a,b=c@d", "h:1/x", 6, 90), Survivor.parse("a,b=c@d=h:1/x@6:90"));
    for (String survivors : List.of("4=h4:1@6:100,a,b=c=h5:1@6:90", "a,b=c=h5:1@6:90,4=h4:1@6:100")) {
      recover(folder, survivors, "--dry-run").ends(ExitCode.OK);
    }
  }

  @Test
  void invisibleCharactersOfAnIdAreEscaped() {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4\u001b[2J", 10);
    assertEquals("4\\u001b[2J=HOST:PORT@1:10", name(folder));
  }

  @Test
  void theAuditLogSaysWhoWhenWhyAndWhat() throws IOException {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    recoverNow(folder, "5=host5:8080@5:99,4=new4:8080@6:100").ends(ExitCode.OK);
    List<String> lines = Files.readAllLines(folder.resolve(AuditLog.NAME));
    assertEquals(2, lines.size());
    JsonObject line = new JsonObject(lines.get(0));
    assertEquals(Program.NOW.toString(), line.getString("time"));
    assertEquals("ann@desk", line.getString("operator"));
    assertEquals("fire in room 3", line.getString("reason"));
    assertEquals(100, line.getLong("lastIndex"));
    assertEquals(64, line.getString("tailSha256").length());
    assertEquals(5, line.getJsonObject("before").getJsonArray("members").size());
    assertEquals("new4:8080", line.getJsonObject("after").getJsonArray("members").getJsonObject(0)
      .getString("address"));
    assertEquals("recovered", new JsonObject(lines.get(1)).getString("event"));
    assertEquals("4=new4:8080@7:102", name(folder));
  }

  @Test
  void harmfulRecoveriesAreRefused() throws IOException {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    refused(folder, "5=h5:1@6:100,3=h3:1@6:100", "not among the survivors");
    refused(folder, "4=h4:1@6:99", "ends with 6:100, not 6:99");
    refused(folder, "4=h4:1@6:100,5=h5:1@6:101", "server '5' has a more up-to-date log");
    refused(folder, "4=h4:1@6:100,5=h5:1@7:1", "server '5' has a more up-to-date log");
    refused(folder, "4=h4:1@6:100,3=h3:1@6:100", "server '3' has a more up-to-date log");
    refused(folder, "4=h4:1@6:100,4=h4:1@6:100", "named twice");
    refused(folder, "4=h4:1@6:100,5=h5:1@6:1,1=h1:1@6:1", "are a majority of the voters");
    Program.run("recover", folder).ends(ExitCode.USAGE);
    recover(folder, "4=h4:1@6:100").ends(ExitCode.USAGE);
    recover(folder, "4=h4:1@6:100", "--accept-data-loss").ends(ExitCode.USAGE);
    recover(folder, "4=h4:1@6:100", "--reason", "x").ends(ExitCode.USAGE);
    recover(folder, "4", "--dry-run").ends(ExitCode.USAGE);
    Program.run("recover", temp, "--dry-run").ends(ExitCode.NO_INPUT);
    Log log = FileLog.create(FolderDisk.of(folder), Folders.SEGMENT_BYTES);
    Folders.now(log.open());
    recoverNow(folder, "4=h4:1@6:100").ends(ExitCode.IN_USE);
    Folders.now(log.close());
    assertFalse(Files.exists(folder.resolve(AuditLog.NAME)));
    assertEquals("oldcluster", hardState(folder).clusterId());
  }

  private static void refused(Path folder, String survivors, String why) {
    Program refused = recoverNow(folder, survivors).ends(ExitCode.REFUSED);
    assertTrue(refused.err().contains(why) && refused.err().contains("Nothing was changed"), refused::toString);
  }

  private static HardState hardState(Path folder) {
    Log log = FileLog.create(FolderDisk.of(folder), Folders.SEGMENT_BYTES);
    RecoveredLog found = Folders.now(log.open());
    Folders.now(log.close());
    return found.hardState();
  }

  @Test
  void aDamagedSurvivorIsRefused() throws IOException {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    Path first = folder.resolve("0000000000000000001.log");
    byte[] bytes = Files.readAllBytes(first);
    bytes[100] ^= 1;
    Files.write(first, bytes);
    recoverNow(folder, "4=h4:1@6:100").ends(ExitCode.DAMAGED);
  }

  @Test
  void aServerThatHasJoinedAndNeverCaughtUpIsRefused() {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 30);
    Log log = FileLog.create(FolderDisk.of(folder), Folders.SEGMENT_BYTES);
    Folders.now(log.open());
    Folders.now(log.append(new HardState(new ServerId("4", 2), Folders.CLUSTER, 9, ServerId.NONE), List.of()));
    Folders.now(log.close());
    refused(folder, "4=h4:1@2:30", "never caught up");
  }

  @Test
  void aLogThatBeginsWithASnapshotIsRecoveredToo() {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    Folders.snapshot(folder, 100, 1000);
    Folders.compact(folder, 100);
    assertEquals("4=host4:8080@6:100", name(folder));
    recoverNow(folder, name(folder)).ends(ExitCode.OK);
    assertEquals("4=host4:8080@7:102", name(folder));
    Program.run("verify", folder).ends(ExitCode.OK);
  }

  @Test
  void aSnapshotThatWasAboutToReplaceTheLogIsTheEndOfTheLog() {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 40);
    Folders.snapshot(folder, 100, 1000);
    Program.run("verify", folder).ends(ExitCode.REPAIRABLE);
    assertEquals("4=host4:8080@6:100", name(folder));
    recoverNow(folder, name(folder)).ends(ExitCode.OK);
    assertEquals("4=host4:8080@7:102", name(folder));
    Program.run("verify", folder).ends(ExitCode.OK);
  }
}
