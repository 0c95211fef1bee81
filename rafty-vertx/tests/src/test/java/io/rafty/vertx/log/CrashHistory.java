package io.rafty.vertx.log;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.StateRecord;
import io.rafty.vertx.log.LogModel.Image;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * One random history of a log on a simulated disk: appends, replaced tails, hard states, compactions, failing syncs,
 * full disks, power cuts and killed processes, compared with a list after every opening.
 */
final class CrashHistory {

  private final SplittableRandom random;
  /** Separate, so that the histories without erasure stay as they are. */
  private final SplittableRandom erasure;
  private final boolean erases;
  private final VirtualTime time = new VirtualTime();
  private final UnaryOperator<Disk> bug;
  private final Map<String, Integer> counts;
  private final int segmentBytes;
  private final Payloads payloads;
  private final StringBuilder story = new StringBuilder();
  private SimDisk disk;
  private FileLog log;
  private final LogModel model = new LogModel();
  private long term = 1;
  /** True if the log has not been opened since the last damage: it need not survive two at a time. */
  private boolean damaged = true;

  /**
   * The contents of commands. If all are alike, the end of one may complete another one, depending on which sectors
   * reach the disk.
   */
  private enum Payloads {
    ANY, EQUAL_SIZES, ALL_ALIKE
  }

  /** So large that the header and the end of an entry are usually in different sectors. */
  private static final int ALIKE = 300;

  CrashHistory(long seed, UnaryOperator<Disk> bug, Map<String, Integer> counts) {
    random = new SplittableRandom(seed);
    erasure = new SplittableRandom(~seed);
    erases = erasure.nextInt(4) == 0;
    this.bug = bug;
    this.counts = counts;
    segmentBytes = 512 + random.nextInt(3) * 512;
    payloads = Payloads.values()[random.nextInt(Payloads.values().length)];
    disk = new SimDisk(random, time);
  }

  /** All events, for readers and to compare runs. */
  String story() {
    return story.toString();
  }

  private void report(String event) {
    counts.merge(event.replaceAll("[0-9]+", "n"), 1, Integer::sum);
    story.append(event).append('\n');
  }

  void run(int steps) {
    reopen();
    for (int step = 0; step < steps; step++) {
      switch (random.nextInt(12)) {
        case 0 -> {
          endProcess();
          reopen();
        }
        case 1 -> {
          run(log.close());
          report("closed");
          reopen();
        }
        case 2 -> changeWithFault();
        default -> change();
      }
    }
  }

  private void endProcess() {
    if (random.nextInt(3) == 0) {
      report("killed");
      disk = disk.kill();
    } else {
      report("power cut");
      disk = disk.crash();
      if (random.nextInt(3) == 0) {
        damageEntry();
      }
      if (!damaged && !hasTornHardState() && random.nextInt(3) == 0) {
        damageHardState();
      }
    }
  }

  /** Flips one bit of an entry, and flips it back once the log has detected the damage. */
  private void damageEntry() {
    DurableFrames.any(disk, random).ifPresent(place -> {
      int bit = random.nextInt(8);
      String what = disk.flipBit(place.file(), place.offset(), bit);
      Throwable failure = failure(FileLog.create(disk, segmentBytes).open());
      if (!(failure instanceof CorruptLogException)) {
        throw new AssertionError("the log has not detected a changed bit: " + what, failure);
      }
      disk.flipBit(place.file(), place.offset(), bit);
      report("noticed a changed bit");
    });
  }

  /** Then damage to one file looks like a torn write, and the log refuses to guess. */
  private boolean hasTornHardState() {
    return HardStateFile.NAMES.stream().map(disk::durable).anyMatch(content -> IntStream.of(0, HardStateFile.SLOT)
      .anyMatch(at -> StateRecord.decode(Arrays.copyOfRange(content, at, at + StateRecord.SIZE), "").isEmpty()));
  }

  /** Damages one place of the hard state, or loses one of its files: the log must survive that. */
  private void damageHardState() {
    damaged = true;
    String name = HardStateFile.NAMES.get(random.nextInt(2));
    if (random.nextInt(3) == 0) {
      disk.lose(name);
      report("lost a file of the hard state");
    } else {
      int length = disk.durable(name).length;
      disk.destroy(name, random.nextInt(length), random.nextInt(length + 1));
      report("damaged the hard state");
    }
  }

  private void change() {
    Future<Void> done = startChange();
    if (random.nextInt(payloads == Payloads.ALL_ALIKE ? 2 : 4) == 0) {
      endProcess();
      reopen();
      return;
    }
    run(done);
  }

  private Future<Void> startChange() {
    if (erases && erasure.nextInt(4) == 0) {
      report("ended a segment early");
      // it changes no entry, and its failure also fails the change after it
      log.eraseOnCompaction();
    }
    return switch (random.nextInt(8)) {
      case 0 -> startCompaction();
      case 1 -> Future.join(startAppend(), startCompaction()).mapEmpty();
      default -> startAppend();
    };
  }

  private Future<Void> startCompaction() {
    Image before = model.expected();
    long index = Math.max(1, before.base() + random.nextInt(-1, before.entries().size() + 4));
    boolean other = random.nextInt(4) == 0 || index <= before.base() || index > before.last();
    long at = other ? ++term : before.entry(index).term();
    String kind = index <= before.base() ? "vain compaction" : before.holds(index, at) ? "compaction" : "reset";
    report(kind + " at " + index + " of a log from " + before.base() + " to " + before.last());
    Image after = model.compact(kind, index, at);
    return log.compact(index, at).onSuccess(done -> model.acknowledge(after));
  }

  private void changeWithFault() {
    boolean full = random.nextBoolean();
    if (full) {
      disk.failWrites(true);
    } else {
      disk.failNextForce(true);
    }
    Future<Void> failed = startChange();
    disk.failWrites(false);
    disk.failNextForce(false);
    while (!failed.isComplete() && time.step()) {
      continue;
    }
    if (failed.succeeded()) {
      return;
    }
    report(full ? "disk full" : "sync failed");
    Future<Void> again = log.append(model.durable().state(), List.of());
    if (again.cause() != failed.cause()) {
      throw new AssertionError("a log accepts changes after a failure: " + again);
    }
    if (random.nextBoolean()) {
      run(log.close());
    } else {
      endProcess();
    }
    reopen();
  }

  private Future<Void> startAppend() {
    Image durable = model.durable();
    int size = durable.entries().size();
    boolean replace = size > 0 && random.nextInt(4) == 0;
    long first = durable.last() + 1;
    if (replace) {
      first = random.nextBoolean() ? Math.max(durable.base() + 1, first - 1 - random.nextInt(5))
        : durable.base() + 1 + random.nextInt(size);
      term++;
    }
    List<LogEntry> entries = new ArrayList<>();
    for (int i = random.nextInt(replace ? 1 : 0, random.nextInt(8) == 0 ? 30 : 5); i > 0; i--) {
      byte[] data = payload();
      EntryType type = random.nextInt(8) == 0 ? EntryType.CONFIGURATION : EntryType.COMMAND;
      entries.add(new LogEntry(first + entries.size(), term, type, Buffer.buffer(data)));
    }
    boolean newTerm = payloads == Payloads.ALL_ALIKE || random.nextInt(3) == 0;
    HardState next = newTerm
      ? new HardState(new ServerId("node", 1), "cluster", term++, new ServerId("v" + term, 1)) : durable.state();
    report("append of " + entries.size() + " at " + first + " after " + durable.last()
      + (next.equals(durable.state()) ? "" : " with hard state"));
    Image after = model.append(next, entries);
    return log.append(next, entries).onSuccess(done -> model.acknowledge(after));
  }

  private Disk watched() {
    return new ForwardingDisk(disk) {
      @Override
      public void rename(String from, String to) throws IOException {
        report("used a file again");
        super.rename(from, to);
      }
    };
  }

  private byte[] payload() {
    byte[] data = new byte[switch (payloads) {
      case ANY -> random.nextInt(random.nextInt(20) == 0 ? 2500 : 120);
      case EQUAL_SIZES -> 24;
      case ALL_ALIKE -> ALIKE;
    }];
    if (payloads == Payloads.ALL_ALIKE) {
      Arrays.fill(data, (byte) 7);
    } else {
      random.nextBytes(data);
    }
    return data;
  }

  private void reopen() {
    while (true) {
      log = FileLog.create(bug.apply(watched()), segmentBytes);
      Future<RecoveredLog> opened = log.open();
      int chance = random.nextInt(10);
      if (chance == 0) {
        endProcess();
        continue;
      }
      if (chance == 1) {
        run(opened);
        disk.failNextForce(true);
        run(log.close());
        log = FileLog.create(bug.apply(watched()), segmentBytes);
        Throwable failure = failure(log.open());
        if (!(failure instanceof LogUnavailableException)) {
          throw new AssertionError("a failed sync while opening was not reported", failure);
        }
        report("failed to open");
        continue;
      }
      check(run(opened));
      return;
    }
  }

  private void check(RecoveredLog found) {
    model.recovered(found, readAll(found.baseIndex(), found.lastIndex())).ifPresent(this::report);
    damaged = false;
  }

  private List<LogEntry> readAll(long baseIndex, long lastIndex) {
    if (baseIndex > 0 && !run(log.read(baseIndex, 1, 1)).isEmpty()) {
      throw new AssertionError("the entry at the base " + baseIndex + " can be read");
    }
    List<LogEntry> entries = new ArrayList<>();
    while (baseIndex + entries.size() < lastIndex) {
      long next = baseIndex + entries.size() + 1;
      List<LogEntry> more = run(log.read(next, 1 + random.nextInt(50), random.nextInt(5000)));
      if (more.isEmpty()) {
        throw new AssertionError("no entry at " + next + " of " + lastIndex);
      }
      entries.addAll(more);
    }
    return entries;
  }

  private Throwable failure(Future<?> future) {
    while (!future.isComplete() && time.step()) {
      continue;
    }
    return future.failed() ? future.cause() : new AssertionError("did not fail");
  }

  private <T> T run(Future<T> future) {
    while (!future.isComplete() && time.step()) {
      continue;
    }
    if (!future.succeeded()) {
      throw new AssertionError("failed without a fault", future.cause());
    }
    return future.result();
  }

  /** A map to count events. */
  static Map<String, Integer> counts() {
    return new TreeMap<>();
  }
}
