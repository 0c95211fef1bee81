package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.segments.Frame;
import io.rafty.vertx.internal.storage.segments.SegmentHeader;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What compaction does to the files. */
class FileLogCompactionTest {

  private static final HardState STATE = new HardState(new ServerId("a", 1), "c", 5, new ServerId("b", 1));
  /** With a header of 32 bytes and entries of 48, as long as their index has at most two digits. */
  private static final int SEGMENT_BYTES = 32 + 10 * 48;

  private Vertx vertx;
  private FileLog log;

  @TempDir
  private Path folder;

  @BeforeEach
  void openLog() throws Exception {
    vertx = Vertx.vertx();
    open();
  }

  @AfterEach
  void stopVertx() throws Exception {
    await(log.close());
    await(vertx.close());
  }

  private RecoveredLog open() throws Exception {
    log = FileLog.create(vertx, folder.toString(), SEGMENT_BYTES);
    return await(log.open());
  }

  private RecoveredLog reopened() throws Exception {
    await(log.close());
    return open();
  }

  private void append(long from, long to) throws Exception {
    for (long index = from; index <= to; index++) {
      await(log.append(STATE, List.of(entry(index))));
    }
  }

  private static LogEntry entry(long index) {
    return new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer("entry " + index));
  }

  private List<Long> segments() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".log")).sorted()
        .map(SegmentHeader::first).toList();
    }
  }

  private void flipBit(long segment, int offset) throws IOException {
    Path file = folder.resolve(SegmentHeader.name(segment));
    byte[] content = Files.readAllBytes(file);
    content[offset] ^= 1;
    Files.write(file, content);
  }

  private static int offsetOf(int number) {
    return SegmentHeader.SIZE + number * 48;
  }

  @Test
  void compactionRemovesWholeSegments() throws Exception {
    append(1, 35);
    assertEquals(List.of(1L, 11L, 21L, 31L), segments());
    await(log.compact(19, 1));
    reopened();
    assertEquals(List.of(11L, 21L, 31L), segments());
    await(log.compact(20, 1));
    reopened();
    assertEquals(List.of(21L, 31L), segments());
    await(log.compact(35, 1));
    reopened();
    assertEquals(List.of(), segments());
    append(36, 36);
    assertEquals(List.of(36L), segments());
    assertEquals(36, reopened().lastIndex());
  }

  /** Otherwise the next process would see files vanish that it has just found. */
  @Test
  void theFolderIsUnlockedOnceTheLastFileIsRemoved() throws Exception {
    await(log.close());
    Promise<Boolean> removal = Promise.promise();
    log = FileLog.create(new ForwardingDisk(FolderDisk.of(folder)) {
      @Override
      public <T> Future<T> submitAside(Callable<T> work) {
        return removal.future().compose(ready -> super.submitAside(work));
      }
    }, SEGMENT_BYTES);
    await(log.open());
    await(log.append(STATE, LongStream.rangeClosed(1, 300).mapToObj(FileLogCompactionTest::entry).toList()));
    assertFalse(log.compact(300, 1).isComplete(), "there are more files than are kept for reuse");
    Future<Void> closed = log.close();
    assertFalse(closed.isComplete(), "files are still being removed");
    removal.complete(true);
    await(closed);
    assertEquals(300, open().lastIndex());
  }

  @Test
  void segmentsThatACrashLeftBelowTheBaseAreRemoved() throws Exception {
    append(1, 35);
    List<byte[]> files = new ArrayList<>();
    for (long segment : List.of(1L, 11L, 21L)) {
      files.add(Files.readAllBytes(folder.resolve(SegmentHeader.name(segment))));
    }
    await(log.compact(30, 1));
    await(log.close());
    Files.write(folder.resolve(SegmentHeader.name(1)), files.get(0));
    Files.write(folder.resolve(SegmentHeader.name(21)), files.get(2));
    RecoveredLog found = open();
    assertEquals(30, found.baseIndex());
    assertEquals(35, found.lastIndex());
    assertEquals(List.of(31L), segments());
    await(log.compact(40, 2));
    await(log.close());
    Files.write(folder.resolve(SegmentHeader.name(11)), files.get(1));
    assertEquals(40, open().lastIndex());
    assertEquals(List.of(), segments());
  }

  @Test
  void entriesOfAReplacedLogDoNotComeBack() throws Exception {
    append(1, 35);
    Path old = folder.resolve(SegmentHeader.name(21));
    byte[] content = Files.readAllBytes(old);
    await(log.compact(20, 7));
    assertEquals(List.of(), segments());
    await(log.close());
    Files.write(old, content);
    assertEquals(20, open().lastIndex());
    assertEquals(List.of(), segments());
  }

  @Test
  @Tag("full")
  void damageBelowTheBaseDoesNotMatter() throws Exception {
    append(1, 28);
    await(log.compact(15, 1));
    await(log.close());
    for (int number = 0; number < 5; number++) {
      flipBit(11, offsetOf(number) + Frame.HEADER);
      assertEquals(28, open().lastIndex());
      assertEquals(List.of(entry(16), entry(17)), await(log.read(16, 2, 1000)));
      await(log.close());
    }
    open();
    await(log.append(STATE, List.of(entry(16))));
    assertEquals(16, reopened().lastIndex());
    append(17, 30);
    assertEquals(30, reopened().lastIndex());
    assertEquals(List.of(entry(16)), await(log.read(16, 1, 1000)));
  }

  @Test
  void damageAboveTheBaseIsRefused() throws Exception {
    append(1, 28);
    await(log.compact(15, 1));
    await(log.close());
    flipBit(11, offsetOf(5) + Frame.HEADER);
    String message = assertThrows(CorruptLogException.class, this::open).getMessage();
    assertTrue(message.contains("entry 16 is damaged or missing"), message);
    flipBit(11, offsetOf(5) + Frame.HEADER);
    assertEquals(28, open().lastIndex());
    await(log.close());
    Files.delete(folder.resolve(SegmentHeader.name(11)));
    message = assertThrows(CorruptLogException.class, this::open).getMessage();
    assertTrue(message.contains("entry 16 is damaged or missing"), message);
  }

  /** It would record that everything up to the last entry is durable. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCompactionThatWaitedBehindAFailedAppendChangesNothing(boolean memoryIsUsedUp) throws Exception {
    append(1, 25);
    await(log.close());
    CountingDisk disk = new CountingDisk(new SharedDisk(vertx, folder.toString()));
    log = FileLog.create(disk, SEGMENT_BYTES);
    await(log.open());
    disk.forcesFail = true;
    disk.memoryIsUsedUp = memoryIsUsedUp;
    Future<Void> append = log.append(STATE, List.of(entry(26)));
    Future<Void> compaction = log.compact(25, 1);
    Throwable cause = assertThrows(Throwable.class, () -> await(append));
    assertSame(cause, assertThrows(Throwable.class, () -> await(compaction)));
    assertEquals(List.of(1L, 11L, 21L), segments());
    assertEquals(0, reopened().baseIndex());
  }
}
