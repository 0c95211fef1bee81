package io.rafty.vertx.log;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.internal.storage.snapshots.SnapshotFile;
import io.rafty.vertx.log.SnapshotStates.State;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One random history of snapshots on a simulated disk: commits, aborts, readers, and at any step failing syncs, full
 * disks, power cuts and killed processes. After every opening, the newest snapshot must be a possible one.
 */
final class SnapshotHistory {

  private static final Snapshot NONE = new Snapshot(Optional.empty(), Buffer.buffer());

  private final SplittableRandom random;
  /** Separate, so that the histories without readers, replacements and late faults stay as they are. */
  private final SplittableRandom variety;
  private final SplittableRandom leftovers;
  private final boolean isVaried;
  private final Set<State> states = EnumSet.noneOf(State.class);
  /** Readers that stay open while later snapshots are written. */
  private final List<OpenReader> readers = new ArrayList<>();
  private final VirtualTime time = new VirtualTime();
  private final UnaryOperator<Disk> bug;
  private final Map<String, Integer> counts;
  private final StringBuilder story = new StringBuilder();
  private SimDisk disk;
  private FaultyDisk faulty;
  private CountdownDisk lateFaults;
  private SnapshotStore store;
  /** The newest snapshot that was reported durable, and later ones that may be durable. */
  private final List<Snapshot> possible = new ArrayList<>(List.of(NONE));

  private record Snapshot(Optional<SnapshotMeta> meta, Buffer data) {

    long index() {
      return meta.map(SnapshotMeta::lastIncludedIndex).orElse(0L);
    }
  }

  private record OpenReader(SnapshotStore.Reader reader, Snapshot snapshot) {
  }

  /** Adds faults that the simulated disk does not have. */
  private static final class FaultyDisk extends ForwardingDisk {

    private boolean renamesFail;
    private boolean folderSyncsFail;

    FaultyDisk(Disk disk) {
      super(disk);
    }

    @Override
    public void rename(String from, String to) throws IOException {
      if (renamesFail) {
        throw new IOException("Input/output error (simulated)");
      }
      super.rename(from, to);
    }

    @Override
    public void syncFolder() throws IOException {
      if (folderSyncsFail) {
        throw new IOException("Input/output error (simulated)");
      }
      super.syncFolder();
    }
  }

  SnapshotHistory(long seed, UnaryOperator<Disk> bug, Map<String, Integer> counts) {
    random = new SplittableRandom(seed);
    variety = new SplittableRandom(~seed);
    leftovers = new SplittableRandom(seed).split();
    isVaried = variety.nextBoolean();
    this.bug = bug;
    this.counts = counts;
    disk = new SimDisk(random, time);
  }

  String story() {
    return story.toString();
  }

  private void report(String event) {
    counts.merge(event.replaceAll("[0-9]+", "n"), 1, Integer::sum);
    story.append(event).append('\n');
  }

  void run(int steps, StatePairs<Set<State>> pairs) {
    reopen();
    for (int step = 0; step < steps; step++) {
      states.clear();
      if (isVaried) {
        useReaders();
      }
      switch (random.nextInt(10)) {
        case 0 -> {
          endProcess();
          reopen();
        }
        case 1 -> {
          run(store.close());
          report("closed");
          reopen();
        }
        case 2, 3 -> writeWithFault();
        case 4 -> run(store.newest()).ifPresent(reader -> readers.add(new OpenReader(reader, possible.get(0))));
        default -> write();
      }
      pairs.observe(states);
    }
  }

  /** Each reader keeps its snapshot, whatever has happened since. Only needed snapshots keep their files. */
  private void useReaders() {
    if (!readers.isEmpty() && variety.nextInt(3) == 0) {
      OpenReader open = readers.remove(variety.nextInt(readers.size()));
      if (!open.snapshot.data.equals(readAndClose(open.reader))) {
        throw new AssertionError("the reader of snapshot " + open.snapshot.index() + " has returned other data");
      }
    }
    if (variety.nextInt(3) == 0) {
      run(store.newest()).ifPresent(reader -> readers.add(new OpenReader(reader, possible.get(0))));
    }
    long needed = Stream.concat(Stream.of(possible.get(0)), readers.stream().map(OpenReader::snapshot))
      .mapToLong(Snapshot::index).filter(index -> index > 0).distinct().count();
    if (lateFaults.occurred().isEmpty() && disk.list().size() > needed) {
      throw new AssertionError(needed + " snapshots are needed, but the folder has " + disk.list());
    }
    readers.forEach(open -> states.add(open.snapshot.equals(possible.get(0)) ? State.READER_OF_THE_NEWEST
      : State.READER_OF_AN_OLDER));
  }

  private boolean sometimes(int times) {
    return isVaried && variety.nextInt(times) == 0;
  }

  private void endProcess() {
    boolean killed = random.nextInt(3) == 0;
    report(killed ? "killed" : "power cut");
    states.add(killed ? State.KILL : State.POWER_CUT);
    disk = killed ? disk.kill() : disk.crash();
  }

  private void write() {
    boolean abort = random.nextInt(6) == 0;
    Future<Void> done = startWriting(abort);
    if (random.nextInt(3) == 0) {
      for (int i = random.nextInt(8); i > 0 && !done.isComplete(); i--) {
        time.step();
      }
      if (!done.isComplete()) {
        endProcess();
        reopen();
        return;
      }
    }
    run(done);
    if (!abort) {
      report("committed");
      possible.subList(0, possible.size() - 1).clear();
    }
  }

  private Future<Void> startWriting(boolean abort) {
    long later = possible.get(0).index() + 1 + random.nextInt(3);
    boolean replaces = possible.get(0).index() > 0 && sometimes(3);
    long index = replaces ? possible.get(0).index() : later;
    byte[] data = new byte[random.nextInt(random.nextInt(8) == 0 ? 150_000 : 2000)];
    random.nextBytes(data);
    SnapshotMeta meta = new SnapshotMeta(index, 1, Configuration.NONE, 1);
    report("snapshot of entry " + index + ", " + data.length + " bytes");
    if (isVaried && leftovers.nextInt(4) == 0) {
      report("an earlier attempt could not delete its file");
      Leftovers.put(disk, SnapshotFile.of(meta).name() + ".part", leftovers);
    }
    int cut = random.nextInt(data.length + 1);
    Buffer all = Buffer.buffer(data);
    states.add(replaces ? State.REPLACEMENT : State.LATER_SNAPSHOT);
    if (data.length > SnapshotStates.BLOCK_BYTES) {
      states.add(State.SEVERAL_BLOCKS);
    }
    return (replaces ? store.replace(meta) : store.create(meta)).compose(writer -> writer.write(all.getBuffer(0, cut))
      .compose(done -> writer.write(all.getBuffer(cut, data.length)))
      .compose(done -> {
        if (abort) {
          states.add(State.ABORT);
          return writer.abort();
        }
        possible.add(new Snapshot(Optional.of(meta), all));
        return writer.commit();
      }));
  }

  private void writeWithFault() {
    if (sometimes(2)) {
      writeWithLateFault();
      return;
    }
    int fault = random.nextInt(4);
    disk.failWrites(fault == 0);
    disk.failNextForce(fault == 1);
    faulty.renamesFail = fault == 2;
    faulty.folderSyncsFail = fault == 3;
    Future<Void> failed = startWriting(false);
    while (!failed.isComplete() && time.step()) {
      continue;
    }
    disk.failWrites(false);
    disk.failNextForce(false);
    faulty.renamesFail = false;
    faulty.folderSyncsFail = false;
    if (failed.succeeded()) {
      report("committed in spite of a fault");
      possible.subList(0, possible.size() - 1).clear();
      return;
    }
    report(List.of("disk full", "sync failed", "rename failed", "sync of folder failed").get(fault));
    states.add(fault == 0 ? State.FULL : State.IO_ERROR);
    checkFailedCommit();
    boolean namesInDoubt = fault == 3;
    if (namesInDoubt || random.nextBoolean()) {
      endProcess();
      reopen();
    }
  }

  /** A replacement may already have overwritten the file of the newest snapshot. */
  private void checkFailedCommit() {
    Snapshot newest = newest();
    if (newest.index() != possible.get(0).index() || !possible.contains(newest)) {
      throw new AssertionError("a failed commit has changed the newest snapshot");
    }
  }

  private void writeWithLateFault() {
    lateFaults.arm(variety, 5);
    boolean abort = sometimes(4);
    Future<Void> done = startWriting(abort);
    while (!done.isComplete() && time.step()) {
      continue;
    }
    lateFaults.disarm();
    lateFaults.occurred().ifPresent(fault -> states.add(State.valueOf(fault.name())));
    if (done.failed()) {
      if (!CountdownDisk.isInjected(done.cause())) {
        throw new AssertionError("failed without a fault", done.cause());
      }
      checkFailedCommit();
    } else if (!abort) {
      possible.subList(0, possible.size() - 1).clear();
    }
    if (lateFaults.occurred().isPresent()) {
      endProcess();
      reopen();
    }
  }

  private void reopen() {
    while (true) {
      readers.clear();
      if (disk.list().size() > 1) {
        states.add(State.LEFTOVER_FILES);
      }
      lateFaults = new CountdownDisk(disk);
      faulty = new FaultyDisk(lateFaults);
      store = FileSnapshots.create(bug.apply(faulty));
      if (sometimes(3)) {
        lateFaults.arm(variety, 3);
      }
      Future<Optional<SnapshotMeta>> opened = store.open();
      lateFaults.disarm();
      if (random.nextInt(8) == 0) {
        states.add(State.CRASH_IN_RECOVERY);
        endProcess();
        continue;
      }
      if (lateFaults.occurred().isPresent()) {
        states.add(State.FAULT_IN_RECOVERY);
        if (!run(opened.map(false).otherwise(LogUnavailableException.class::isInstance))) {
          throw new AssertionError("a fault while opening was not reported", opened.cause());
        }
        continue;
      }
      check(run(opened));
      return;
    }
  }

  private void check(Optional<SnapshotMeta> found) {
    Snapshot newest = newest();
    int place = possible.indexOf(newest);
    if (place < 0 || !found.equals(newest.meta)) {
      throw new AssertionError("found " + found + " of " + newest.data.length() + " bytes, but there may be "
        + possible.stream().map(snapshot -> snapshot.index() + " of " + snapshot.data.length() + " bytes").toList());
    }
    if (possible.size() > 1) {
      report(place == 0 ? "commit was lost" : "commit was kept");
    }
    possible.clear();
    possible.add(newest);
  }

  private Snapshot newest() {
    Optional<SnapshotStore.Reader> reader = run(store.newest());
    return reader.map(open -> new Snapshot(Optional.of(open.meta()), readAndClose(open))).orElse(NONE);
  }

  private Buffer readAndClose(SnapshotStore.Reader reader) {
    Buffer data = Buffer.buffer();
    while (data.length() < reader.size()) {
      data.appendBuffer(run(reader.read(data.length(), 1 + random.nextInt(100_000))));
    }
    run(reader.close());
    return data;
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
}
