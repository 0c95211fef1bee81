package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.conditions.DiskFullException;
import io.rafty.vertx.log.segments.SegmentHeader;
import io.rafty.vertx.sim.SimDisk;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log prepares its next segment away from the appends. */
class FileLogPreparationTest {

  private static final HardState STATE = new HardState(new ServerId("a", 1), "c", 5, new ServerId("b", 1));
  private static final String NEW_FILE = "next-segment";
  private static final int LARGE = 2 << 20;
  private static final int SMALL = 8 << 10;
  /** A segment has room for about 128 entries. */
  private static final int ENTRY_DIVISOR = 128;
  private static final int FRAME_OVERHEAD = 40;
  private static final int BATCH = 5;
  /** Numbers of entries in a segment, before and after the log has planned the next segment. */
  private static final int NOT_YET_PLANNED = 100;
  private static final int PLANNED = 115;
  /** How many random selections of the unsynced changes are tried at each step. */
  private static final int CRASHES = 8;
  private static final String BOTH_SEGMENTS = "sync segment and segment";
  private static final String SEAL = "sync hard state and hard state";

  private final VirtualTime time = new VirtualTime();
  private SimDisk files = new SimDisk(new SplittableRandom(1), time);
  private SteppedDisk disk = new SteppedDisk(files);
  private FileLog log;
  private int entryBytes;
  private long lastIndex;

  private void open(int segmentBytes, FileLog.Prepares prepares) {
    open(new FileLog(disk, segmentBytes, segmentBytes, prepares), segmentBytes);
  }

  private void open(FileLog created, int segmentBytes) {
    log = created;
    entryBytes = segmentBytes / ENTRY_DIVISOR - FRAME_OVERHEAD;
    lastIndex = await(log.open()).lastIndex();
  }

  private <T> Future<T> finished(Future<T> future) {
    while (!future.isComplete() && time.step()) {
      continue;
    }
    return future;
  }

  private <T> T await(Future<T> future) {
    assertTrue(finished(future).succeeded(), future::toString);
    return future.result();
  }

  private LogEntry entry(long index) {
    return new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer("x".repeat(entryBytes)).setLong(0, index));
  }

  private List<LogEntry> entries(long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(this::entry).toList();
  }

  private boolean tryAppend() {
    boolean durable = finished(log.append(STATE, entries(lastIndex + 1, lastIndex + BATCH))).succeeded();
    lastIndex += durable ? BATCH : 0;
    return durable;
  }

  private long newestSegment() throws IOException {
    List<String> names = SegmentHeader.names(disk);
    return names.isEmpty() ? 1 : SegmentHeader.first(names.get(names.size() - 1));
  }

  /** Appends until a segment begins, and returns the syncs for which the last append has waited, one after another. */
  private List<String> fillSegment(boolean runsAside) throws IOException {
    for (long before = newestSegment(); newestSegment() == before; ) {
      if (runsAside) {
        disk.runAside();
      }
      disk.steps.clear();
      assertTrue(tryAppend());
    }
    return syncs();
  }

  private List<String> syncs() {
    return disk.steps.stream().filter(step -> step.startsWith("sync")).toList();
  }

  /** Stops shortly before the log plans its next segment. */
  private void nearlyFillSegment(boolean withFreedFile) throws IOException {
    if (withFreedFile) {
      fillSegment(true);
      await(log.compact(newestSegment() - 1, 1));
    }
    fillUpTo(NOT_YET_PLANNED);
  }

  private void fillUpTo(int entries) throws IOException {
    for (long end = newestSegment() + entries; lastIndex < end; ) {
      assertTrue(tryAppend());
    }
  }

  private void assertSurvivesPowerCut() {
    files = files.crash();
    assertRecovers(lastIndex);
  }

  private void assertRecovers(long mostEntries) {
    FileLog next = FileLog.create(files, SMALL);
    RecoveredLog found = await(next.open());
    assertTrue(found.lastIndex() == lastIndex || found.lastIndex() == mostEntries, found + ", durable: " + lastIndex);
    assertEquals(entries(found.baseIndex() + 1, found.lastIndex()),
      await(next.read(found.baseIndex() + 1, Integer.MAX_VALUE, Integer.MAX_VALUE)));
    assertFalse(files.list().contains(NEW_FILE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutPreparationAnAppendWaitsForTheHeader(boolean withFreedFile) throws IOException {
    open(LARGE, FileLog.Prepares.NOTHING);
    nearlyFillSegment(withFreedFile);
    assertEquals(List.of("sync segment", "sync folder", BOTH_SEGMENTS, SEAL), fillSegment(true));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withPreparationAnAppendWaitsForThreeSyncs(boolean withFreedFile) throws IOException {
    open(FileLog.create(disk, LARGE), LARGE);
    nearlyFillSegment(withFreedFile);
    fillUpTo(PLANNED);
    disk.steps.clear();
    int openFiles = disk.openFiles;
    disk.runAside();
    assertEquals(List.of("sync segment"), syncs());
    assertEquals(openFiles, disk.openFiles);
    assertEquals(!withFreedFile, files.list().contains(NEW_FILE));
    assertEquals(List.of("sync folder", BOTH_SEGMENTS, SEAL), fillSegment(false));
    assertEquals(List.of("write segment", "rename", "sync folder", "open", "write segment"), disk.steps.subList(0, 5));
    assertSurvivesPowerCut();
  }

  @Test
  void aCompactionDelaysAppendsOnlyByTheHardState() throws IOException {
    open(FileLog.create(disk, LARGE), LARGE);
    fillSegment(true);
    disk.steps.clear();
    await(log.compact(lastIndex, 1));
    assertEquals(List.of("write hard state", "write hard state", SEAL), disk.steps);
  }

  /** From one step on nothing reaches the disk, in turn for each step of a preparation and of the use of its file. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrashAtAnyStepLosesNothing(boolean withFreedFile) throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    boolean interrupted = true;
    for (int step = 0; interrupted; step++) {
      for (int crash = 0; crash < CRASHES; crash++) {
        files = new SimDisk(random.split(), time);
        disk = new SteppedDisk(files);
        open(SMALL, FileLog.Prepares.ANY_FILE);
        nearlyFillSegment(withFreedFile);
        AtomicInteger left = new AtomicInteger(step);
        disk.hook = ignored -> {
          if (left.getAndDecrement() <= 0) {
            throw new IOException("the process has ended");
          }
        };
        disk.steps.clear();
        for (long before = newestSegment(); newestSegment() == before && tryAppend(); ) {
          disk.runAside();
        }
        interrupted = left.get() < 0;
        assertTrue(interrupted || disk.steps.stream().filter("write header"::equals).count() == 1
          && disk.steps.contains("rename"), disk.steps::toString);
        files = crash == 0 ? files.kill() : files.crash();
        assertNoDamage();
        assertRecovers(lastIndex + BATCH);
      }
    }
  }

  private void assertNoDamage() throws IOException {
    // There is no snapshot, which is reported for the hard state of a compacted log.
    assertEquals(List.of(), Verifier.verify(files, Optional.empty(), "").findings().stream()
      .filter(finding -> finding.severity() == Finding.Severity.DAMAGE && !finding.file().equals("hard-state"))
      .toList());
  }

  private void prepare(boolean withFreedFile) throws IOException {
    planPreparation(withFreedFile);
    disk.runAside();
    assertTrue(disk.steps.contains("write header"));
  }

  private void planPreparation(boolean withFreedFile) throws IOException {
    open(SMALL, FileLog.Prepares.ANY_FILE);
    nearlyFillSegment(withFreedFile);
    fillUpTo(PLANNED);
    disk.steps.clear();
  }

  @Test
  void checksIgnoreThePreparedFile() throws IOException {
    prepare(false);
    assertEquals(lastIndex + 1, await(log.check(1, SMALL)));
    assertEquals(List.of(), Verifier.verify(files, Optional.empty(), "").findings());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLatePreparationDoesNothing(boolean withFreedFile) throws IOException {
    planPreparation(withFreedFile);
    fillSegment(false);
    disk.steps.clear();
    disk.runAside();
    assertEquals(List.of(), disk.steps);
    assertSurvivesPowerCut();
  }

  @ParameterizedTest
  @ValueSource(strings = {"open", "write header", "write segment", "sync segment"})
  void aFailedPreparationLeavesNoFileAndTheLogContinues(String failing) throws IOException {
    planPreparation(false);
    disk.hook = step -> {
      if (step.equals(failing)) {
        throw new DiskFullException("No space left on device", null);
      }
    };
    disk.runAside();
    assertFalse(files.list().contains(NEW_FILE));
    disk.hook = step -> { };
    fillSegment(true);
    assertTrue(disk.steps.contains("write header"));
    assertSurvivesPowerCut();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theHeaderIsWrittenAgainIfTheSegmentEndsElsewhere(boolean withFreedFile) throws IOException {
    prepare(withFreedFile);
    LogEntry large = new LogEntry(lastIndex + 1, 1, EntryType.COMMAND, Buffer.buffer(new byte[SMALL / 2]));
    disk.steps.clear();
    await(log.append(STATE, List.of(large)));
    assertEquals(List.of("open", "write header", "sync segment", "rename"), disk.steps.subList(0, 4));
    open(FileLog.create(files.crash(), SMALL), SMALL);
    assertEquals(List.of(large), await(log.read(large.index(), 1, SMALL)));
  }

  @Test
  void aReplacedTailDoesNotEndItsSegmentAtThePlannedIndex() throws IOException {
    prepare(false);
    entryBytes = Long.BYTES;
    await(log.append(STATE, entries(2, 140)));
    assertEquals(1, newestSegment());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void erasureRemovesAFreedFileDuringItsPreparation(boolean prepared) throws IOException {
    planPreparation(true);
    if (prepared) {
      disk.runAside();
    }
    Future<Void> erased = log.eraseOnCompaction();
    disk.runAside();
    await(erased);
    assertEquals(List.of(SegmentHeader.name(newestSegment()), "hard-state", "hard-state-copy"), files.list());
  }

  @Test
  void aGroupPreparesOnlyFreedFiles() throws IOException {
    open(FileLog.ofMany(disk, LARGE), LARGE);
    for (int segment = 0; segment < 6; segment++) {
      fillSegment(true);
      assertFalse(disk.steps.contains("rename"));
    }
    Future<Void> compacted = log.compact(newestSegment() - 1, 1);
    disk.runAside();
    await(compacted);
    fillSegment(true);
    assertTrue(disk.steps.contains("rename"));
    assertFalse(disk.steps.contains("write header"));
  }

  /** Otherwise the preparation could write to a folder that the next log has opened. */
  @Test
  void closingWaitsForARunningPreparation(@TempDir Path folder) throws Exception {
    disk = new SteppedDisk(FolderDisk.of(folder));
    planPreparation(false);
    Thread closer = new Thread(log::close);
    CompletableFuture<Thread.State> closerState = new CompletableFuture<>();
    disk.hook = step -> {
      if (step.equals("write header")) {
        closer.start();
        while (closer.isAlive() && closer.getState() != Thread.State.WAITING) {
          Thread.yield();
        }
        closerState.complete(closer.getState());
      }
    };
    disk.runAside();
    closer.join();
    assertNotEquals(Thread.State.TERMINATED, closerState.getNow(Thread.State.TERMINATED));
    assertFalse(disk.list().contains(NEW_FILE));
  }
}
