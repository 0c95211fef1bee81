package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Three groups use one journal at the same time, each on a simulated disk of its own. A model knows what each log has
 * promised, and nothing about journals.
 */
public final class JournalHistory implements Runnable {

  private static final int LIVES = 6;
  /** After so many steps, groups usually write through the journal. */
  private static final int BUSY_STEPS = 100;

  private record Content(HardState state, long base, List<LogEntry> entries) {

    static final Content EMPTY = new Content(HardState.EMPTY, 0, List.of());

    long last() {
      return base + entries.size();
    }

    List<LogEntry> between(long after, long last) {
      return entries.subList((int) (after - base), (int) (last - base));
    }
  }

  final Set<String> events = new TreeSet<>();
  private final long seed;
  private final SplittableRandom random;
  /** Separate, so that the histories without erasure stay as they are. */
  private final SplittableRandom erasure;
  private final boolean erases;
  private final VirtualTime time = new VirtualTime();
  private final List<Group> groups = new ArrayList<>();
  /** How the parked files of deleted folders begin. */
  private final List<String> deleted = new ArrayList<>();
  private SimDisk shared;
  private Journal journal;

  public JournalHistory(long seed) {
    this.seed = seed;
    random = new SplittableRandom(seed);
    erasure = new SplittableRandom(~seed);
    erases = erasure.nextInt(3) == 0;
    shared = emptyDisk();
    Stream.of("a", "a.b", "c").forEach(name -> groups.add(new Group(name)));
  }

  private SimDisk emptyDisk() {
    return new SimDisk(random, time).latency(() -> random.nextInt(oneIn(20) ? 3000 : 100));
  }

  private Journal newJournal() {
    return new Journal(shared, 2048 << random.nextInt(5), random.nextLong());
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  @Override
  public void run() {
    for (int life = 0; life < LIVES; life++) {
      live(random.nextInt(oneIn(3) ? 25 : 400), oneIn(2));
      die(!oneIn(3));
    }
    openAll();
  }

  /** Cuts the power after that many steps, and again while the server starts. */
  void cutPowerAfter(int steps) {
    live(steps, false);
    die(true);
    live(steps % 20, false);
    die(true);
    openAll();
  }

  /** Lets the disk of a busy group fail at a checkpoint, and cuts the power that many steps later. */
  void cutPowerAfterAFailure(int steps) {
    journal = newJournal();
    work(BUSY_STEPS);
    SimDisk failing = groups.get(random.nextInt(groups.size())).disk;
    failing.failWrites(oneIn(2));
    failing.failNextForce(true);
    journal.checkpoint();
    work(steps);
    die(true);
    openAll();
  }

  private void work(int steps) {
    for (int step = 0; step < steps; step++) {
      groups.forEach(Group::act);
      time.step();
    }
  }

  private void live(int steps, boolean faults) {
    journal = newJournal();
    List<Group> deployed = groups.stream().filter(group -> !oneIn(8)).toList();
    for (int step = 0; step < steps; step++) {
      if (faults && oneIn(40)) {
        SimDisk disk = oneIn(8) ? shared : groups.get(random.nextInt(groups.size())).disk;
        disk.failWrites(oneIn(3));
        disk.failNextForce(oneIn(2));
        disk.stall(oneIn(5));
      }
      if (oneIn(100)) {
        journal.checkpoint();
      }
      deployed.forEach(Group::act);
      time.step();
      if (!journal.hasRoom()) {
        events.add("the journal was full");
      }
    }
    if (oneIn(10)) {
      journal.close();
    }
  }

  private void die(boolean powerCut) {
    groups.forEach(Group::settle);
    shared = after(shared, powerCut);
    for (Group group : groups) {
      group.disk = after(group.disk, powerCut);
      group.log = Optional.empty();
      group.await(Future.succeededFuture(), nothing -> { });
      if (oneIn(30)) {
        events.add("a group was made anew");
        deleted.add(group.name + "." + group.incarnation++ + ".");
        group.disk = emptyDisk();
        group.possible = List.of(Content.EMPTY);
      }
    }
  }

  private static SimDisk after(SimDisk disk, boolean powerCut) {
    disk.failWrites(false);
    disk.stall(false);
    return powerCut ? disk.crash() : disk.kill();
  }

  private void openAll() {
    journal = newJournal();
    for (Group group : groups) {
      group.open();
      finish(group.operation);
      group.settle();
      finish(group.log.orElseThrow().close());
    }
    finish(journal.close());
    assertEquals(HardStateFile.NAMES, shared.list().stream().filter(name -> !name.endsWith(".part"))
      .filter(name -> deleted.stream().noneMatch(name::startsWith)).toList(),
      "seed " + seed + ": the journal is empty after a clean stop");
  }

  private void finish(Future<?> operation) {
    while (!operation.isComplete()) {
      assertTrue(time.step(), "seed " + seed + ": an operation never ends");
    }
  }

  private final class Group {

    private final String name;
    private int incarnation = 1;
    private SimDisk disk = emptyDisk();
    private Optional<Log> log = Optional.empty();
    /** What the log may contain: one content, except during an operation and after its failure. */
    private List<Content> possible = List.of(Content.EMPTY);
    private Future<?> operation = Future.succeededFuture();
    private Runnable success = () -> { };

    Group(String name) {
      this.name = name;
    }

    private <T> void await(Future<T> next, Consumer<T> then) {
      operation = next;
      success = () -> then.accept(next.result());
    }

    private void settle() {
      if (operation.succeeded()) {
        success.run();
      } else if (operation.failed()) {
        if (!(disk.hasFailed() || shared.hasFailed()) || !operation.cause().toString().contains("(simulated)")) {
          throw new AssertionError("seed " + seed + ": " + operation.cause(), operation.cause());
        }
        events.add(shared.hasFailed() ? "the journal failed" : "a group failed");
        disk.failWrites(false);
      }
    }

    void act() {
      if (!operation.isComplete()) {
        return;
      }
      settle();
      if (log.isEmpty()) {
        open();
      } else if (operation.failed() || oneIn(150)) {
        await(log.get().close(), closed -> log = Optional.empty());
      } else if (erases && erasure.nextInt(40) == 0) {
        await(log.get().eraseOnCompaction(), done -> events.add("a segment was ended early"));
      } else if (oneIn(60)) {
        compact(possible.get(0));
      } else if (oneIn(10)) {
        read(possible.get(0));
      } else {
        append(possible.get(0));
      }
    }

    private void open() {
      Log next = new JournaledLog(journal, name, disk, 4096);
      log = Optional.of(next);
      if (shared.list().stream().anyMatch(file -> file.endsWith(".parked"))) {
        events.add("entries were parked");
      }
      Future<RecoveredLog> opened = next.open();
      await(opened.compose(found -> next.read(found.baseIndex() + 1, Integer.MAX_VALUE, Long.MAX_VALUE)), entries -> {
        RecoveredLog found = opened.result();
        Content content = new Content(found.hardState(), found.baseIndex(), entries);
        assertTrue(possible.contains(content), () -> "seed " + seed + ": " + name + " has other contents than it"
          + " promised, up to " + content.last() + " instead of " + possible.stream().map(Content::last).toList());
        assertEquals(content.last(), found.lastIndex());
        entries.forEach(entry -> assertEquals(entry.term(), TermRun.termAt(entry.index(), found.termRuns(), 0)));
        assertEquals(lastTwo(entries.stream().filter(entry -> entry.type() == EntryType.CONFIGURATION).toList()),
          lastTwo(found.configurations()));
        possible = List.of(content);
      });
    }

    private static List<LogEntry> lastTwo(List<LogEntry> all) {
      return all.subList(Math.max(0, all.size() - 2), all.size());
    }

    private void read(Content now) {
      long after = Math.max(now.base, now.last() - random.nextInt(40));
      int count = 1 + random.nextInt(30);
      await(log.orElseThrow().read(after + 1, count, Long.MAX_VALUE),
        found -> assertEquals(now.between(after, Math.min(now.last(), after + count)), found, "seed " + seed));
    }

    private void append(Content now) {
      HardState state = !now.state.fresh() && !oneIn(25) ? now.state
        : new HardState(new ServerId(name, incarnation), "c", now.state.term() + 1,
          new ServerId("v", 1 + random.nextInt(9)));
      int count = random.nextInt(5);
      long kept = count > 0 && oneIn(40) ? Math.max(now.base, now.last() - random.nextInt(20)) : now.last();
      List<LogEntry> entries = new ArrayList<>(now.between(now.base, kept));
      for (int i = 1; i <= count; i++) {
        byte[] data = new byte[random.nextInt(oneIn(30) ? 2000 : 60)];
        random.nextBytes(data);
        entries.add(new LogEntry(kept + i, 1 + (kept + i) / 16 + state.term(),
          oneIn(20) ? EntryType.CONFIGURATION : EntryType.COMMAND, Buffer.buffer(data)));
      }
      Content next = new Content(state, now.base, entries);
      possible = List.of(now, new Content(state, now.base, now.between(now.base, kept)), next);
      await(log.orElseThrow().append(state, next.between(kept, next.last())), durable -> possible = List.of(next));
    }

    /** To an entry of the log, to one of another term, or beyond its end. */
    private void compact(Content now) {
      long index = now.base + 1 + random.nextInt(now.entries.size() + 3);
      boolean own = index <= now.last() && !oneIn(3);
      Content next = new Content(now.state, index, own ? now.between(index, now.last()) : List.of());
      possible = List.of(now, next);
      await(log.orElseThrow().compact(index, own ? now.between(index - 1, index).get(0).term() : Long.MAX_VALUE),
        durable -> possible = List.of(next));
    }
  }
}
