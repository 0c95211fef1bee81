package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.FolderLock;
import io.rafty.vertx.internal.storage.segments.Checksum;
import io.rafty.vertx.internal.storage.segments.Frame;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.SegmentHeader;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileLogTest {

  private static final HardState STATE = new HardState(new ServerId("a", 1), "c", 5, new ServerId("b", 1));
  private static final String FIRST_FILE = "0000000000000000001.log";

  private Vertx vertx;

  @TempDir
  private Path temp;

  private Path folder;

  @BeforeEach
  void startVertx() {
    vertx = Vertx.vertx();
    folder = temp.resolve("some/where/log");
  }

  @AfterEach
  void stopVertx() throws Exception {
    await(vertx.close());
  }

  private FileLog log() {
    return FileLog.create(vertx, folder.toString(), 4096);
  }

  private RecoveredLog reopened() throws Exception {
    FileLog log = log();
    RecoveredLog found = await(log.open());
    await(log.close());
    return found;
  }

  private static List<LogEntry> entries(long from, long to) {
    List<LogEntry> entries = new ArrayList<>();
    for (long index = from; index <= to; index++) {
      entries.add(new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer("entry " + index)));
    }
    return entries;
  }

  /** Writes so many entries one by one, and closes the log; frames of the first 99 entries take 48 bytes. */
  private void write(int count) throws Exception {
    FileLog log = log();
    await(log.open());
    for (int index = 1; index <= count; index++) {
      await(log.append(STATE, entries(index, index)));
    }
    await(log.close());
  }

  private void flipBit(String name, int offset) throws IOException {
    byte[] content = Files.readAllBytes(folder.resolve(name));
    content[offset] ^= 1;
    Files.write(folder.resolve(name), content);
  }

  private String refusal() {
    return assertThrows(CorruptLogException.class, this::reopened).getMessage();
  }

  @Test
  void aFolderInUseByThisProcessIsRefused() throws Exception {
    FileLog first = log();
    await(first.open());
    String message = assertThrows(LogUnavailableException.class, this::reopened).getMessage();
    assertTrue(message.contains("locked") && message.contains(folder.toString()), message);
    await(first.append(STATE, entries(1, 1)));
    await(first.close());
    assertEquals(1, reopened().lastIndex());
  }

  @Test
  void aLinkIsFollowedOnlyIfNoOtherUserCanHaveCreatedIt() throws Exception {
    Path elsewhere = Files.createDirectory(temp.resolve("elsewhere"));
    Path above = Files.createDirectory(temp.resolve("above"));
    folder = Files.createSymbolicLink(above.resolve("data"), elsewhere).resolve("log");
    assertEquals(0, reopened().lastIndex());
    Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxrwxrwx"));
    String message = assertThrows(LogUnavailableException.class, this::reopened).getMessage();
    assertTrue(message.contains("chmod o-w " + above), message);
  }

  @Test
  void aFolderInUseByAnotherProcessIsRefused() throws Exception {
    Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-cp", System.getProperty("java.class.path"), LockHolder.class.getName(), folder.toString())
      .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (BufferedReader output = process.inputReader()) {
      assertEquals("locked", output.readLine());
      String message = assertThrows(LogUnavailableException.class, this::reopened).getMessage();
      assertTrue(message.contains("another running process"), message);
    } finally {
      process.destroy();
      process.waitFor();
    }
    assertEquals(0, reopened().lastIndex());
  }

  @Test
  void aFolderThatCannotBeCreatedIsRefused() throws Exception {
    Files.createDirectories(folder.getParent());
    Files.writeString(folder, "a file");
    String message = assertThrows(LogUnavailableException.class, this::reopened).getMessage();
    assertTrue(message.contains("is a file"), message);
    folder = folder.resolve("below");
    message = assertThrows(LogUnavailableException.class, this::reopened).getMessage();
    assertTrue(message.contains("cannot be created"), message);
  }

  @Test
  void aFolderThatCannotBeWrittenIsRefused() throws Exception {
    Files.createDirectories(folder.resolve(FolderLock.NAME));
    String message = assertThrows(LogUnavailableException.class, this::reopened).getMessage();
    assertTrue(message.contains("not writable"), message);
  }

  @Test
  void damageInTheMiddleNamesFileAndOffsetAndChangesNothing() throws Exception {
    write(200);
    int offset = SegmentHeader.SIZE + 3 * 48;
    flipBit(FIRST_FILE, offset + Frame.HEADER);
    byte[] damaged = Files.readAllBytes(folder.resolve(FIRST_FILE));
    String message = refusal();
    assertTrue(message.contains("file " + FIRST_FILE + ", offset " + offset), message);
    assertTrue(message.contains("entry 4 is damaged"), message);
    assertArrayEquals(damaged, Files.readAllBytes(folder.resolve(FIRST_FILE)));
    assertEquals(message, refusal());
  }

  @Test
  @Tag("full")
  void aMissingSegmentIsRefused() throws Exception {
    write(300);
    List<String> names;
    try (Stream<Path> files = Files.list(folder)) {
      names = files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".log")).sorted().toList();
    }
    assertTrue(names.size() > 3, names::toString);
    Path second = folder.resolve(names.get(1));
    byte[] content = Files.readAllBytes(second);
    Files.delete(second);
    String message = refusal();
    assertTrue(message.contains(names.get(0)) && message.contains("missing"), message);
    Files.write(second, content);
    assertEquals(300, reopened().lastIndex());
    flipBit(names.get(2), 3);
    message = refusal();
    assertTrue(message.contains(names.get(2) + ", offset 0"), message);
  }

  /** The process is killed after it has written ten small entries, and a large one that fills sectors 1 to 4. */
  private void writeAndKill() throws Exception {
    write(10);
    FileLog log = log();
    await(log.open());
    await(log.append(STATE, List.of(new LogEntry(11, 5, EntryType.COMMAND, Buffer.buffer("large".repeat(400))))));
    Path left = Files.createDirectory(temp.resolve("left"));
    for (String name : List.of(FIRST_FILE, HardStateFile.NAME, HardStateFile.COPY)) {
      Files.copy(folder.resolve(name), left.resolve(name));
    }
    await(log.close());
    folder = left;
  }

  @Test
  void aTornLastWriteIsRepaired() throws Exception {
    for (int sector = 1; sector < 5; sector++) {
      writeAndKill();
      byte[] content = Files.readAllBytes(folder.resolve(FIRST_FILE));
      Arrays.fill(content, sector * 512, Math.min(content.length, sector * 512 + 512), (byte) 0);
      Files.write(folder.resolve(FIRST_FILE), content);
      assertEquals(10, reopened().lastIndex(), "without sector " + sector);
      assertEquals(10, reopened().lastIndex(), "again, without sector " + sector);
      folder = temp.resolve("log" + sector);
      Files.move(temp.resolve("left"), temp.resolve("left" + sector));
    }
  }

  @Test
  void aTornWriteWhoseChecksumIsOneBitOffByChanceIsRepaired() throws Exception {
    writeAndKill();
    int start = SegmentHeader.SIZE + 10 * 48;
    int end = start + 2040;
    ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(folder.resolve(FIRST_FILE)));
    int whole = Checksum.of(content.slice(start + 4, end - start - 4));
    Arrays.fill(content.array(), 2048, end, (byte) 0);
    int torn = Checksum.of(content.slice(start + 4, end - start - 4));
    Files.write(folder.resolve(FIRST_FILE), content.putInt(start, content.getInt(start) ^ whole ^ torn ^ 1).array());
    assertEquals(10, reopened().lastIndex());
  }

  @Test
  void aWriteThatLacksOnlyItsLastMarkIsRepaired() throws Exception {
    writeAndKill();
    flipBit(FIRST_FILE, SegmentHeader.SIZE + 10 * 48 + 2040 - Frame.MARK);
    assertEquals(10, reopened().lastIndex());
  }

  @Test
  @Tag("full")
  void aFlippedBitInTheLastWriteIsNotTakenForATornWrite() throws Exception {
    writeAndKill();
    int start = SegmentHeader.SIZE + 10 * 48;
    for (int offset = start; offset < start + Frame.HEADER + 2000; offset += offset < start + Frame.HEADER ? 1 : 97) {
      flipBit(FIRST_FILE, offset);
      String message = refusal();
      assertTrue(message.contains("file " + FIRST_FILE + ", offset " + start + ": entry 11 is damaged"), message);
      flipBit(FIRST_FILE, offset);
    }
    assertEquals(11, reopened().lastIndex(), "the refusals have changed nothing");
  }

  @Test
  void closingOrOpeningALogRecordsThatItsLastWriteWasDurable() throws Exception {
    write(10);
    flipBit(FIRST_FILE, SegmentHeader.SIZE + 9 * 48 + Frame.HEADER);
    flipBit(FIRST_FILE, SegmentHeader.SIZE + 9 * 48 + Frame.HEADER + 1);
    assertTrue(refusal().contains("everything up to entry 10 was durable"));
  }

  @Test
  void theHardStateSurvivesDamageToOneFileOrItsLoss() throws Exception {
    write(1);
    for (String name : HardStateFile.NAMES) {
      Files.write(folder.resolve(name), new byte[HardStateFile.SIZE]);
      assertEquals(STATE, reopened().hardState(), name + " was overwritten");
      Files.delete(folder.resolve(name));
      assertEquals(STATE, reopened().hardState(), name + " was lost");
    }
    for (String name : HardStateFile.NAMES) {
      Files.write(folder.resolve(name), new byte[HardStateFile.SIZE]);
    }
    assertTrue(refusal().contains("no copy of the hard state is intact"));
    for (String name : HardStateFile.NAMES) {
      Files.delete(folder.resolve(name));
    }
    assertTrue(refusal().contains(HardStateFile.NAME));
  }

  /** The missing record may be a vote. */
  @Test
  void aLostFileAndADamagedOneAreNotTakenForATornHardState() throws Exception {
    write(1);
    for (String lost : HardStateFile.NAMES) {
      byte[] content = Files.readAllBytes(folder.resolve(lost));
      Files.delete(folder.resolve(lost));
      String damaged = lost.equals(HardStateFile.NAME) ? HardStateFile.COPY : HardStateFile.NAME;
      for (int slot = 0; slot < 2; slot++) {
        flipBit(damaged, slot * HardStateFile.SLOT + 20);
        String message = refusal();
        assertTrue(message.contains("one copy of the hard state is lost and the other one is damaged"), message);
        flipBit(damaged, slot * HardStateFile.SLOT + 20);
      }
      Files.write(folder.resolve(lost), Arrays.copyOf(content, HardStateFile.SLOT));
      flipBit(damaged, HardStateFile.SLOT + 20);
      assertTrue(refusal().contains("one copy of the hard state is lost"), "the file was truncated");
      flipBit(damaged, HardStateFile.SLOT + 20);
      Files.write(folder.resolve(lost), content);
    }
    assertEquals(STATE, reopened().hardState());
  }

  @Test
  void aTornHardStateLeavesTheEarlierOne() throws Exception {
    FileLog log = log();
    await(log.open());
    await(log.append(STATE, List.of()));
    await(log.append(new HardState(new ServerId("a", 1), "c", 6, new ServerId("b", 1)), List.of()));
    await(log.close());
    for (String name : HardStateFile.NAMES) {
      flipBit(name, 3 % 2 * HardStateFile.SLOT + 20);
    }
    assertEquals(STATE, reopened().hardState());
  }

  @Test
  void aFailedSyncIsFinal() throws Exception {
    CountingDisk disk = new CountingDisk(new SharedDisk(vertx, folder.toString()));
    FileLog log = FileLog.create(disk, 4096);
    await(log.open());
    await(log.append(STATE, entries(1, 2)));
    disk.forcesFail = true;
    Exception cause = assertThrows(IOException.class, () -> await(log.append(STATE, entries(3, 3))));
    disk.forcesFail = false;
    int forces = disk.forces;
    int writes = disk.writes;
    assertSame(cause, assertThrows(IOException.class, () -> await(log.append(STATE, entries(3, 3)))));
    assertSame(cause, assertThrows(IOException.class, () -> await(log.read(1, 1, 1))));
    await(log.close());
    assertEquals(forces, disk.forces);
    assertEquals(writes, disk.writes);
  }

  @Test
  void onlyOneAppendMayBeOutstanding() throws Exception {
    SharedDisk disk = new SharedDisk(vertx, folder.toString());
    FileLog log = FileLog.create(disk, 4096);
    await(log.open());
    CompletableFuture<Boolean> busy = new CompletableFuture<>();
    disk.submit(busy::join);
    Future<Void> first = log.append(STATE, entries(1, 1000));
    Future<Void> second = log.append(STATE, entries(1, 1));
    busy.complete(true);
    await(first);
    assertInstanceOf(IllegalStateException.class, assertThrows(Exception.class, () -> await(second)));
    await(log.append(STATE, entries(1001, 1001)));
    await(log.close());
    assertEquals(1001, reopened().lastIndex());
  }

  /** Files grow in steps, so that few syncs must store a new size. A restart does not begin a new file. */
  @Test
  void aFileGrowsInStepsOrByTheSizeOfALargeWriteAlsoAfterARestart() throws Exception {
    int segment = 1 << 20;
    Path file = folder.resolve("0000000000000000001.log");
    FileLog log = FileLog.create(vertx, folder.toString(), segment);
    await(log.open());
    await(log.append(STATE, entries(1, 1)));
    assertEquals(segment / 16, Files.size(file));
    await(log.append(STATE, List.of(new LogEntry(2, 1, EntryType.COMMAND, Buffer.buffer(new byte[200_000])))));
    long large = Files.size(file);
    assertTrue(large > 200_000 && large < 200_200, () -> "after a large write: " + large);
    await(log.close());
    log = FileLog.create(vertx, folder.toString(), segment);
    await(log.open());
    await(log.append(STATE, entries(3, 3)));
    long step = Files.size(file) - large;
    assertTrue(step >= segment / 16 && step < segment / 16 + 100, () -> "a step of " + step);
    await(log.close());
    assertEquals(3, reopened().lastIndex());
  }

  @Test
  void anAppendOfAnyLengthIsOneWriteAndOneSync() throws Exception {
    CountingDisk disk = new CountingDisk(new SharedDisk(vertx, folder.toString()));
    FileLog log = FileLog.create(disk, 1 << 20);
    await(log.open());
    await(log.append(STATE, entries(1, 1)));
    int writes = disk.writes;
    int forces = disk.forces;
    await(log.append(STATE, entries(2, 1000)));
    assertEquals(writes + 1, disk.writes);
    assertEquals(forces + 1, disk.forces);
    await(log.append(STATE, List.of()));
    assertEquals(forces + 1, disk.forces);
    await(log.close());
  }

  @Test
  @Tag("full")
  void openingReadsAMillionEntriesOnceAndFindingOneReadsLittle() throws Exception {
    FileLog log = FileLog.create(vertx, folder.toString(), 16 << 20);
    await(log.open());
    for (int from = 1; from < 1_000_000; from += 50_000) {
      await(log.append(STATE, entries(from, from + 49_999)));
    }
    await(log.close());
    CountingDisk disk = new CountingDisk(new SharedDisk(vertx, folder.toString()));
    FileLog again = FileLog.create(disk, 16 << 20);
    assertEquals(1_000_000, await(again.open()).lastIndex());
    long size = 0;
    try (Stream<Path> files = Files.list(folder)) {
      size = files.mapToLong(file -> file.toFile().length()).sum();
    }
    // Once through all files, and the last write (50,000 entries) and the zeros behind it a second time.
    assertTrue(disk.bytesRead < size + (16 << 20) + 4 * (1 << 20), disk.bytesRead + " of " + size);
    for (long index : new long[] {1, 63, 64, 65, 499_999, 1_000_000}) {
      long before = disk.bytesRead;
      assertEquals(entries(index, index), await(again.read(index, 1, 1000)));
      assertTrue(disk.bytesRead - before < 16 << 10, index + ": " + (disk.bytesRead - before));
    }
    long before = disk.bytesRead;
    await(again.append(STATE, entries(1_000_001, 1_000_010)));
    assertEquals(before, disk.bytesRead);
    await(again.close());
  }
}
