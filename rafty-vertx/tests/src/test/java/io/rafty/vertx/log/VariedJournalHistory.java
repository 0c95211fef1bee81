package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.internal.storage.journal.JournalFolder;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.StateRecord;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Like {@link JournalHistory}, but with conditions that coincide: up to six groups overlap their operations, a fault
 * hits any step, and a start may find the journal damaged, or the leftover of an earlier start. In the end, an erasure
 * must leave no entry in any file.
 */
final class VariedJournalHistory {

  private static final String UNFINISHED = "parked.part";
  private static final int LIVES = 6;
  /** Every second life ends during its recovery, or soon after it. */
  private static final int SHORT_LIFE_STEPS = 40;

  private final SplittableRandom random;
  private final SplittableRandom leftovers;
  private final StatePairs<JournalStates.Moment> pairs;
  private final VirtualTime time = new VirtualTime();
  private final List<String> story = new ArrayList<>();
  private final List<Group> groups = new ArrayList<>();
  private SimDisk shared;
  private CountdownDisk sharedFaults;
  private Journal journal;
  /** A group gets a ticket only after several plain appends, so calm phases alternate with eventful ones. */
  private boolean isCalm;

  private VariedJournalHistory(long seed, StatePairs<JournalStates.Moment> pairs) {
    this.pairs = pairs;
    random = new SplittableRandom(seed);
    leftovers = new SplittableRandom(~seed);
    shared = emptyDisk();
    Stream.of("a", "a.1", "b", "c", "d", "e").limit(oneIn(2) ? 6 : 2 + random.nextInt(2))
      .forEach(name -> groups.add(new Group(name)));
  }

  static void run(long seed, StatePairs<JournalStates.Moment> pairs) {
    VariedJournalHistory history = new VariedJournalHistory(seed, pairs);
    try {
      history.run();
    } catch (AssertionError | RuntimeException | IOException e) {
      List<String> story = history.story;
      throw new AssertionError("seed " + seed + ": " + e + "\n"
        + String.join("\n", story.subList(Math.max(0, story.size() - 200), story.size())), e);
    }
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private SimDisk emptyDisk() {
    return new SimDisk(random, time).latency(() -> random.nextInt(oneIn(30) ? 3000 : 100));
  }

  private void run() throws IOException {
    boolean isPowerCut = false;
    for (int life = 0; life < LIVES; life++) {
      Optional<DurableFrames.Place> damage = isPowerCut && oneIn(4) ? DurableFrames.any(shared, random)
        : Optional.empty();
      damage.ifPresent(place -> story.add("flipped " + shared.flipBit(place.file(), place.offset(), 0)));
      int steps = random.nextInt(life % 2 == 0 ? 500 : 1 + random.nextInt(SHORT_LIFE_STEPS));
      live(steps, groups.stream().filter(group -> !oneIn(8)).toList(), !oneIn(4));
      isPowerCut = !oneIn(3);
      crash(isPowerCut);
      // a damaged journal is left as it is, so nothing is lost if the operator can repair it
      damage.ifPresent(place -> shared.flipBit(place.file(), place.offset(), 0));
      if (isPowerCut && leftovers.nextBoolean()) {
        leaveUnfinishedFile();
      }
    }
    live(1 + random.nextInt(200), groups, false);
    eraseAndClose();
  }

  /** Adds what a start leaves if it is killed while it parks a backlog. */
  private void leaveUnfinishedFile() throws IOException {
    if (!new JournalFolder(shared).scan().isEmpty()) {
      Leftovers.put(shared, UNFINISHED, leftovers);
      story.add(UNFINISHED + " is left with " + shared.durableLength(UNFINISHED) + " bytes");
    }
  }

  private void live(int steps, List<Group> deployed, boolean hasFaults) throws IOException {
    sharedFaults = new CountdownDisk(shared);
    journal = new Journal(sharedFaults, 1024 << random.nextInt(7), random.nextLong());
    if (hasFaults && oneIn(steps < SHORT_LIFE_STEPS ? 2 : 8)) {
      sharedFaults.arm(random, 25);
    }
    int lastCalmStep = steps - random.nextInt(40);
    for (int step = 0; step < steps; step++) {
      // the crash follows an eventful phase, before later writes can hide a missing one
      isCalm = step < lastCalmStep && (step == 0 || isCalm ^ oneIn(isCalm ? 30 * groups.size() : 30));
      if (hasFaults && oneIn(isCalm ? 100 : 8)) {
        disturb(groups.get(random.nextInt(groups.size())));
      }
      if (oneIn(isCalm ? 300 : 20)) {
        story.add("checkpoint");
        journal.checkpoint();
      }
      for (Group group : deployed) {
        group.act();
      }
      time.step();
    }
  }

  private void disturb(Group group) {
    if (oneIn(10)) {
      sharedFaults.arm(random, 10);
    } else if (oneIn(2)) {
      group.disk.stall(oneIn(2));
    } else {
      group.faults.arm(random, 10);
    }
  }

  private void crash(boolean isPowerCut) throws IOException {
    story.add(isPowerCut ? "power cut" : "killed");
    for (Group group : groups) {
      group.observe(true);
      group.checkOutcome();
      group.disk.stall(false);
      group.disk = isPowerCut ? group.disk.crash() : group.disk.kill();
      group.log = Optional.empty();
      group.operation = Future.succeededFuture();
    }
    shared = isPowerCut ? shared.crash() : shared.kill();
  }

  private void eraseAndClose() throws IOException {
    drain();
    for (Group group : groups) {
      if (group.isClosing) {
        group.act();
        drain();
      }
      Log log = group.log.orElseThrow();
      group.operation = Future.all(group.workload.erase(log),
        group.workload.compact(log, Math.max(1, group.workload.model.expected().last()), false));
    }
    for (int checkpoints = 0; checkpoints < 2; checkpoints++) {
      drain();
      journal.checkpoint();
    }
    drain();
    for (Group group : groups) {
      group.workload.checkErasure(List.of(shared, group.disk));
      group.operation = group.log.orElseThrow().close();
    }
    drain();
    journal.close();
    drain();
    assertEquals(HardStateFile.NAMES, shared.list(), "the files of the journal after a clean stop");
  }

  private void drain() throws IOException {
    while (time.step()) {
      continue;
    }
    for (Group group : groups) {
      assertTrue(group.operation.isComplete(), "an operation never ends");
      group.checkOutcome();
    }
  }

  private final class Group {

    private final String name;
    private final LogWorkload workload;
    private SimDisk disk = emptyDisk();
    private CountdownDisk faults = new CountdownDisk(disk);
    private Optional<Log> log = Optional.empty();
    private Future<?> operation = Future.succeededFuture();
    private boolean isOpening;
    private boolean isClosing;

    Group(String name) {
      this.name = name;
      workload = new LogWorkload(name, random, new LogWorkload.Shape(oneIn(2) ? 3 : 12, 8, 60,
        JournaledLog.LARGE_BYTES, oneIn(4) ? 8 : 1000), story::add);
    }

    void act() throws IOException {
      observe(false);
      if (!operation.isComplete()) {
        return;
      }
      checkOutcome();
      if (log.isPresent() && !isClosing && operation.succeeded()) {
        checkFiles();
      }
      isOpening = log.isEmpty() || isClosing;
      if (isOpening) {
        isClosing = false;
        faults = new CountdownDisk(disk);
        log = Optional.of(new JournaledLog(journal, name, faults, 4096));
        operation = workload.open(log.get());
      } else if (operation.failed()) {
        workload.operations.clear();
        close(Future.succeededFuture());
      } else if (isCalm) {
        operation = workload.beginPlainAppend(log.get());
      } else {
        operation = workload.beginRound(log.get());
        if (oneIn(20)) {
          close(operation);
        }
      }
      observe(false);
    }

    private void checkFiles() throws IOException {
      workload.checkErasure(List.of(disk));
      if (workload.operations.contains(LogWorkload.Operation.NEW_TERM)) {
        assertEquals(workload.model.durable().state(), HardStateFile.find(disk).hardState(),
          "term and vote are always in the files of the group");
      }
    }

    private void close(Future<?> before) {
      story.add(name + ": close");
      isClosing = true;
      operation = log.orElseThrow().close().compose(closed -> before);
    }

    /** A group may fail only at a fault, or if it needs entries from a damaged journal. */
    void checkOutcome() throws IOException {
      if (!operation.failed()) {
        return;
      }
      Throwable cause = operation.cause();
      story.add(name + ": " + cause);
      // a compaction removes files in the background, and reports a failure there only after a waiting close
      boolean isFault = CountdownDisk.isInjected(cause)
        || isClosing && faults.occurred().isPresent() && String.valueOf(cause.getMessage()).endsWith("is closed");
      boolean isExpected = cause instanceof CorruptLogException
        ? isOpening && journal.damage().isComplete() && HardStateFile.find(disk).ticket() != StateRecord.NO_TICKET
        : isFault && (faults.occurred().isPresent() || sharedFaults.occurred().isPresent());
      if (!isExpected) {
        throw new AssertionError(name + " has failed without a fault: " + cause, cause);
      }
    }

    void observe(boolean isCrash) {
      boolean isBusy = !operation.isComplete();
      log.ifPresent(current -> pairs.observe(new JournalStates.Moment(journal, shared.list(),
        sharedFaults.occurred().isPresent(), current, isBusy ? workload.operations : Set.of(), isBusy && isOpening,
        isBusy && isClosing, faults.occurred().isPresent(), isCrash)));
    }
  }
}
