package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.recovery.Survivor;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code rafty recover --drop-damaged-write}: the last write of the only server is damaged. */
class DamagedWriteTest {

  private static final String DROP = "--drop-damaged-write";
  private static final int SEGMENT_BYTES = 1 << 16;
  private static final int ENTRIES = 40;
  private static final int IN_LAST_WRITE = 3;

  @TempDir
  private Path temp;

  private static LogEntry entry(long index) {
    return index == 1 ? new LogEntry(1, 1, EntryType.CONFIGURATION, Folders.members(1).toBuffer())
      : Folders.command(index, 1);
  }

  private static void append(List<Log> logs, long from, long to) {
    List<LogEntry> entries = LongStream.rangeClosed(from, to).mapToObj(DamagedWriteTest::entry).toList();
    logs.forEach(log -> Waiting.await(log.append(Folders.hard("1", 1), entries)));
  }

  /** Fills the logs, and copies their folder as a crash would leave it. */
  private Path fillAndCrash(List<Log> logs) throws IOException {
    logs.forEach(log -> Waiting.await(log.open()));
    for (long index = 1; index <= ENTRIES - IN_LAST_WRITE; index++) {
      append(logs, index, index);
    }
    append(logs, ENTRIES - IN_LAST_WRITE + 1, ENTRIES);
    Path running = temp.resolve("running");
    try (Stream<Path> files = Files.walk(running)) {
      for (Path file : files.filter(each -> !each.endsWith("lock")).toList()) {
        Files.copy(file, temp.resolve("crashed").resolve(running.relativize(file)));
      }
    }
    Waiting.await(Future.join(logs.stream().map(Log::close).toList()));
    return temp.resolve("crashed");
  }

  private Path crashed() throws IOException {
    return fillAndCrash(List.of(FileLog.create(FolderDisk.of(temp.resolve("running")), SEGMENT_BYTES)));
  }

  private Path stopped() throws IOException {
    crashed();
    return temp.resolve("running");
  }

  private static Path lastFile(Path folder, String infix) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.getFileName().toString().matches("[0-9]+" + infix)).max(Path::compareTo)
        .orElseThrow();
    }
  }

  private static int offsetOf(byte[] bytes, String text) {
    return new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf(text);
  }

  /** Flips one bit in the last occurrence of a text, and returns the content of the damaged file. */
  private static byte[] flip(Path folder, String text) throws IOException {
    Path file = lastFile(folder, "\\.log");
    byte[] bytes = Files.readAllBytes(file);
    bytes[offsetOf(bytes, text)] ^= 1;
    Files.write(file, bytes);
    return bytes;
  }

  private static String position(Path folder) {
    return Program.run("recover", folder, "--dry-run", "--offline", DROP).ends(ExitCode.OK).out().trim();
  }

  private static Program recover(Path folder, String survivors) {
    return Program.run("recover", folder, "--offline", DROP, "--survivors", survivors, "--accept-data-loss",
      "--reason", "bad memory");
  }

  private static void assertRecovered(Path folder, long lastKept) {
    String position = position(folder);
    assertEquals(lastKept, Survivor.parse(position).index());
    recover(folder, position).ends(ExitCode.OK);
    Program.run("verify", folder).ends(ExitCode.OK);
    Log log = FileLog.create(FolderDisk.of(folder), SEGMENT_BYTES);
    assertNotEquals(Folders.CLUSTER, log.open().await().hardState().clusterId());
    List<LogEntry> entries = log.read(1, Integer.MAX_VALUE, Long.MAX_VALUE).eventually(log::close).await();
    assertEquals(LongStream.rangeClosed(1, lastKept).mapToObj(DamagedWriteTest::entry).toList(),
      entries.stream().filter(entry -> entry.term() == 1).toList());
    assertTrue(recover(folder, position).ends(ExitCode.OK).out().contains("done before"));
  }

  @Test
  void afterACrashTheWriteIsDroppedFromItsDamagedEntryOnAndTheFileIsKept() throws IOException {
    Path folder = crashed();
    byte[] damaged = flip(folder, "command 39");
    Program.run("verify", folder).ends(ExitCode.DAMAGED);
    assertTrue(Program.run("recover", folder, "--dry-run", "--offline").ends(ExitCode.DAMAGED).err().contains(DROP));

    assertRecovered(folder, 38);

    Path kept = lastFile(folder, "\\.log\\.damaged-.*");
    assertArrayEquals(damaged, Files.readAllBytes(kept));
    assertTrue(Files.readString(folder.resolve(AuditLog.NAME)).contains(kept.getFileName().toString()));
  }

  @Test
  void afterACleanStopTheWriteIsDroppedToo() throws IOException {
    Path folder = stopped();
    flip(folder, "command 38");
    assertRecovered(folder, 37);
  }

  @Test
  void aDryRunNamesTheLossAndChangesNothing() throws IOException {
    Path folder = crashed();
    byte[] damaged = flip(folder, "command 40");
    byte[] hardState = Files.readAllBytes(folder.resolve("hard-state"));

    Program.run("recover", folder, "--offline", DROP, "--dry-run", "--survivors", position(folder)).ends(ExitCode.OK)
      .prints("dropped +the damaged last write.*");

    assertArrayEquals(damaged, Files.readAllBytes(lastFile(folder, "\\.log.*")));
    assertArrayEquals(hardState, Files.readAllBytes(folder.resolve("hard-state")));
    assertFalse(Files.exists(folder.resolve(AuditLog.NAME)));
  }

  @Test
  void damageBeforeTheLastWriteIsStillRejected() throws IOException {
    Path folder = crashed();
    flip(folder, "command 37");
    recover(folder, "1=host1:8080@1:36").ends(ExitCode.DAMAGED);
  }

  @Test
  void aLogThatHasLostSeveralDurableWritesIsStillRejected() throws IOException {
    Path file = lastFile(stopped(), "\\.log");
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, offsetOf(bytes, "command 30"), bytes.length, (byte) 0);
    Files.write(file, bytes);
    recover(file.getParent(), "1=host1:8080@1:29").ends(ExitCode.DAMAGED);
  }

  @Test
  void anIntactServerNeedsNoRecovery() throws IOException {
    Path folder = crashed();
    recover(folder, position(folder)).ends(ExitCode.REFUSED);
  }

  @Test
  void nothingIsDroppedIfOtherSurvivorsCanRepairTheServerOrHaveTheWrite() throws IOException {
    Path folder = temp.resolve("4");
    Folders.write(folder, "4", 100);
    flip(folder, "command 100");
    String self = position(folder);
    assertTrue(recover(folder, self + ",1=h:1@6:9,2=h:2@6:9,3=h:3@6:9").ends(ExitCode.REFUSED).err()
      .contains("majority"));
    assertTrue(recover(folder, self + ",5=h:5@6:100").ends(ExitCode.REFUSED).err().contains("more up-to-date"));
    Program.run("verify", folder).ends(ExitCode.DAMAGED);
  }

  @Test
  void eachGroupIsRecoveredWithoutTheDamagedWriteOfTheirJournal() throws IOException {
    Vertx vertx = Vertx.vertx();
    try {
      WorkerExecutor threads = vertx.createSharedWorkerExecutor("disk");
      Journal journal = Journal.create(threads, temp + "/running/journal", 1 << 20, new SplittableRandom(1));
      fillAndCrash(Stream.of("a", "b")
        .map(name -> journal.log(name, threads, temp + "/running/groups/" + name, SEGMENT_BYTES)).toList());
      Waiting.await(journal.close());
    } finally {
      Waiting.await(vertx.close());
    }
    byte[] damaged = flip(temp.resolve("crashed/journal"), "command 40");

    assertRecovered(temp.resolve("crashed/groups/a"), ENTRIES);
    assertRecovered(temp.resolve("crashed/groups/b"), ENTRIES - IN_LAST_WRITE);

    assertArrayEquals(damaged, Files.readAllBytes(lastFile(temp.resolve("crashed/journal"), "\\.log")));
  }

  @Test
  @Tag("full")
  void aSingleServerGoesOnWithAllEarlierWrites() throws IOException {
    try (Servers servers = new Servers(temp, "1")) {
      servers.startTogether("1");
      servers.put("1", 20);
      Map<String, Buffer> earlier = servers.acknowledged();
      servers.putOnce("1", "request", "the last key");
      servers.stopAll();
      flip(servers.data("1"), "the last key");

      recover(servers.data("1"), position(servers.data("1"))).ends(ExitCode.OK);

      servers.start("1", List.of("1"));
      servers.awaitLeader();
      servers.has("1", earlier);
      servers.put("1", 5);
    }
  }
}
