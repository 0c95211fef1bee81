package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.Scan;
import io.rafty.vertx.internal.storage.segments.SegmentHeader;
import io.rafty.vertx.log.LogModel.Image;
import io.rafty.vertx.log.LogStates.State;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Like {@link CrashHistory}, but with conditions that coincide: operations overlap, a fault hits any of their steps or
 * those of a recovery, and files are damaged while the log is open. Each seed draws the sizes of files and entries.
 */
final class VariedLogHistory {

  private static final int ROUNDS = 30;
  /** From this size on, the hard state records each new file. */
  private static final int SEALED_BYTES = 1 << 20;
  /** In a larger entry of the last write, the log cannot tell a flipped bit from a torn write, as it documents. */
  private static final int MOST_CHECKED_BYTES = 64 << 10;

  private final SplittableRandom random;
  private final StatePairs<Set<State>> pairs;
  private final VirtualTime time = new VirtualTime();
  private final List<String> story = new ArrayList<>();
  private final int segmentBytes;
  private final int firstSegmentBytes;
  private final int roundsPerFault;
  private final LogWorkload workload;
  private Set<State> states = EnumSet.noneOf(State.class);
  private Runnable undoDamage = () -> { };
  private SimDisk disk;
  private CountdownDisk faults;
  private FileLog log;

  private VariedLogHistory(long seed, StatePairs<Set<State>> pairs) {
    this.pairs = pairs;
    random = new SplittableRandom(seed);
    disk = new SimDisk(random, time);
    segmentBytes = oneIn(40) ? SEALED_BYTES : anyOf(512, 1024, 2048, 6144, 6144);
    firstSegmentBytes = oneIn(3) ? Math.max(FileLog.MIN_SEGMENT_BYTES, segmentBytes / anyOf(2, 4)) : segmentBytes;
    roundsPerFault = anyOf(2, 4, 12);
    boolean isDense = segmentBytes > 2048;
    boolean isSealed = segmentBytes == SEALED_BYTES;
    LogWorkload.Shape shape = new LogWorkload.Shape(anyOf(3, 6), isDense ? 100 : 20,
      isDense ? anyOf(16, 40) : anyOf(16, 120, 300), isSealed ? segmentBytes * 2 / 3 : segmentBytes - 50,
      isSealed ? 5 : 15);
    workload = new LogWorkload("log", random, shape, story::add);
  }

  static void run(long seed, StatePairs<Set<State>> pairs) {
    VariedLogHistory history = new VariedLogHistory(seed, pairs);
    try {
      history.run();
    } catch (AssertionError | RuntimeException | IOException e) {
      throw new AssertionError("seed " + seed + ", with files of " + history.firstSegmentBytes + " to "
        + history.segmentBytes + " bytes, in a round with " + history.states + ": " + e + "\n"
        + String.join("\n", history.story), e);
    }
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private int anyOf(int... values) {
    return values[random.nextInt(values.length)];
  }

  private Image durable() {
    return workload.model.durable();
  }

  private void run() throws IOException {
    recover();
    for (int round = 0; round < ROUNDS; round++) {
      if (workload.damageIn(durable()).isEmpty()) {
        workload.damaged(Optional.empty());
        switch (random.nextInt(25)) {
          case 0, 1 -> damageEntry();
          case 2 -> damageHardState();
          case 3 -> closeAndOpen();
          case 4, 5, 6, 7 -> prepareReuse();
          default -> { }
        }
      }
      round();
      pairs.observe(states);
    }
  }

  /** Fills files and frees them. Few rounds would otherwise find a spare file, because each start deletes them. */
  private void prepareReuse() {
    int renamings = faults.renamings();
    for (int i = 0; i < 25 && segmentBytes < SEALED_BYTES && faults.renamings() == renamings; i++) {
      await(workload.beginPlainAppend(log));
      if (durable().entries().size() > 1 && oneIn(3)) {
        await(workload.compact(log, durable().last() - 1, false));
      }
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      await(workload.beginPlainAppend(log));
    }
  }

  private void round() throws IOException {
    states = LogStates.ofFiles(log);
    List<String> files = disk.list();
    int renamings = faults.renamings();
    if (oneIn(roundsPerFault)) {
      faults.arm(random, 10);
    }
    Future<?> round = workload.beginRound(log);
    workload.operations.forEach(operation -> states.add(State.valueOf(operation.name())));
    LogStates.addIf(states, State.NEW_FILE, !files.containsAll(disk.list()));
    LogStates.addIf(states, State.REUSES_A_FILE, faults.renamings() > renamings);
    boolean crashes = oneIn(roundsPerFault + 1);
    for (int steps = crashes ? random.nextInt(4) : Integer.MAX_VALUE; steps > 0 && !round.isComplete(); steps--) {
      assertTrue(time.step(), "an operation never ends");
    }
    faults.disarm();
    faults.occurred().ifPresent(fault -> note(State.valueOf(fault.name())));
    if (round.isComplete() && faults.occurred().isPresent()) {
      checkFailure(round);
      finish(log.append(durable().state(), List.of()));
      assertEquals(0, faults.changesAfterFault(), "changes to the files after a failure");
    } else if (round.isComplete()) {
      await(round);
      workload.checkErasure(List.of(disk));
    }
    if (crashes) {
      endProcess();
      recover();
    } else if (faults.occurred().isPresent()) {
      await(log.close());
      assertEquals(0, faults.changesAfterFault(), "changes to the files by the close after a failure");
      recover();
    } else if (firstSegmentBytes == SEALED_BYTES && states.contains(State.NEW_FILE)) {
      checkThatTheNewestFileWouldBeMissed();
    } else if ((states.contains(State.TRUNCATION) || states.contains(State.RESET)) && oneIn(2)) {
      useRemovedIndexesAgain();
    }
  }

  /** What the log still knows of removed entries does harm only when other entries have taken their indexes. */
  private void useRemovedIndexesAgain() {
    long first = durable().last() + 1;
    for (int i = random.nextInt(8); i > 0; i--) {
      await(workload.beginPlainAppend(log));
    }
    for (long index = first; index <= durable().last(); index++) {
      await(workload.read(log, index, 1, Long.MAX_VALUE));
    }
    if (first <= durable().last() && oneIn(2)) {
      await(workload.compact(log, random.nextLong(first, durable().last() + 1), false));
    }
  }

  private static void checkFailure(Future<?> operation) {
    if (operation.succeeded() || !CountdownDisk.isInjected(operation.cause())) {
      throw new AssertionError("a fault was not reported: " + operation, operation.cause());
    }
  }

  private void note(State state) {
    states.add(state);
    story.add(state.name());
  }

  private void endProcess() {
    boolean isKilled = oneIn(3);
    note(isKilled ? State.KILL : State.POWER_CUT);
    disk = isKilled ? disk.kill() : disk.crash();
  }

  /** Opens the log until that succeeds. Any number of attempts may crash or fail before. */
  private void recover() throws IOException {
    while (true) {
      LogStates.addIf(states, State.TORN_TAIL, !Scan.of(disk, HardStateFile.find(disk)).clean());
      faults = new CountdownDisk(disk);
      log = new FileLog(faults, segmentBytes, firstSegmentBytes);
      if (oneIn(4)) {
        faults.arm(random, 12);
      }
      Future<?> opened = workload.open(log);
      faults.disarm();
      if (oneIn(5)) {
        note(State.CRASH_IN_RECOVERY);
        endProcess();
      } else if (faults.occurred().isPresent()) {
        note(State.FAULT_IN_RECOVERY);
        note(State.valueOf(faults.occurred().get().name()));
        checkFailure(finish(opened));
        assertInstanceOf(LogUnavailableException.class, opened.cause());
      } else if (finish(opened).cause() instanceof CorruptLogException && workload.damageIn(durable()).isPresent()) {
        story.add("the damage was refused, and is undone");
        undoDamage.run();
        workload.damaged(Optional.empty());
      } else {
        await(opened);
        return;
      }
    }
  }

  private void closeAndOpen() throws IOException {
    story.add("closed");
    await(log.close());
    List<String> files = SegmentHeader.names(disk);
    // a truncation down to the base leaves one covered file until the next compaction or start
    assertTrue(durable().entries().isEmpty() ? files.isEmpty()
      : files.size() == 1 || SegmentHeader.first(files.get(1)) > durable().base(),
      () -> "the log begins after entry " + durable().base() + ", but keeps " + files);
    checkThatTheNewestFileWouldBeMissed();
    recover();
  }

  private void checkThatTheNewestFileWouldBeMissed() throws IOException {
    if (!durable().entries().isEmpty()) {
      SimDisk copy = new SimDisk(random, time);
      copy.copy(disk);
      List<String> files = SegmentHeader.names(copy);
      copy.lose(files.get(files.size() - 1));
      assertInstanceOf(CorruptLogException.class, finish(FileLog.create(copy, segmentBytes).open()).cause(),
        "the log without its newest file");
    }
  }

  /** Flips a bit of an entry. The check must find it, and the log must work until the entry is no longer needed. */
  private void damageEntry() {
    if (durable().entries().stream().anyMatch(entry -> entry.size() > MOST_CHECKED_BYTES)) {
      return;
    }
    DurableFrames.any(disk, random).ifPresent(place -> {
      int bit = random.nextInt(8);
      story.add("flipped " + disk.flipBit(place.file(), place.offset(), bit));
      undoDamage = () -> disk.flipBit(place.file(), place.offset(), bit);
      long next = durable().base() + 1;
      Future<Long> check = finish(log.check(next, 2000));
      while (check.succeeded()) {
        assertTrue(check.result() > next, "the check has not found the damage");
        next = check.result();
        check = finish(log.check(next, 2000));
      }
      // a read also looks at the entry after its last one, so the later of two failed reads is the damaged entry
      while (!isUnreadable(next) || isUnreadable(next + 1)) {
        assertTrue(++next <= durable().last(), "no read has found the damage");
      }
      workload.damaged(Optional.of(durable().entry(next)));
    });
  }

  private boolean isUnreadable(long index) {
    return finish(log.read(index, 1, 1)).cause() instanceof CorruptLogException;
  }

  /** The check repairs one file of the hard state, so the log then survives the loss of the other file. */
  private void damageHardState() throws IOException {
    if (durable().state().fresh()) {
      // a new log has only one record, and the check ignores the unused slot
      return;
    }
    int first = random.nextInt(2);
    String name = HardStateFile.NAMES.get(first);
    story.add("damaged " + name);
    if (oneIn(2)) {
      disk.lose(name);
    } else {
      disk.destroy(name, random.nextInt(HardStateFile.SIZE), random.nextInt(HardStateFile.SIZE));
    }
    finish(log.check(durable().base() + 1, 1));
    await(log.check(durable().base() + 1, 1));
    if (oneIn(2)) {
      story.add("power cut, and the other file is lost");
      disk = disk.crash();
      disk.lose(HardStateFile.NAMES.get(1 - first));
      faults = new CountdownDisk(disk);
      log = new FileLog(faults, segmentBytes, firstSegmentBytes);
      await(workload.open(log));
    }
  }

  private <T> Future<T> finish(Future<T> future) {
    while (!future.isComplete()) {
      assertTrue(time.step(), "an operation never ends");
    }
    return future;
  }

  private void await(Future<?> future) {
    if (finish(future).failed()) {
      throw new AssertionError("failed without a fault: " + future.cause(), future.cause());
    }
  }
}
