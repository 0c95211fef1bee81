package io.rafty.vertx.testkit.internal;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.internal.health.conditions.DiskFullException;
import io.rafty.vertx.log.Disk;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * A disk in memory that simulates the faults of real disks. A random generator determines all of them.
 *
 * <p><b>Time.</b> Submitted work runs at once, but its Future completes only after the latency, in the order of
 * submission. Until then the work is in flight: a crash keeps any prefix of its changes.
 *
 * <p><b>Durability.</b> Only {@code force} makes the content of a file durable, and only {@code syncFolder} its name.
 *
 * <p><b>Crash.</b> {@link #crash()} and {@link #kill()} end the process that uses this disk. Its pending Futures never
 * complete, and later submissions are ignored. Both return the disk for the next process.
 *
 * <p>Everything runs in one thread, without a Vert.x context and without real time.
 */
public final class SimDisk implements Disk {

  /** Virtual time. */
  public interface Scheduler {

    /** Runs a task after a delay. Tasks for the same time run in the order of these calls. */
    void after(long micros, Runnable task);
  }

  private final RandomGenerator random;
  private final Scheduler scheduler;
  /** The folder as seen by the process. */
  private final Map<String, SimFile> live = new TreeMap<>();
  /** The durable folder, as of the last completed work. */
  private final Map<String, SimFile> synced = new TreeMap<>();
  /** Created, deleted and renamed files that are not yet durable, as of the last completed work. */
  private final List<FolderChange> pending = new ArrayList<>();
  private final Deque<Work<?>> inFlight = new ArrayDeque<>();
  private List<Runnable> journal = new ArrayList<>();
  private LongSupplier latencyMicros = () -> 100;
  private boolean dead;
  private boolean locked;
  private boolean scheduled;
  private boolean stalled;
  private boolean due;
  private boolean writesFail;
  private boolean nextForceFails;
  private boolean failed;

  /** Removes a file's old name, adds a new one, or both in one step. An empty name stands for none. */
  private record FolderChange(SimFile file, String lost, String gained) {

    void applyTo(Map<String, SimFile> folder) {
      folder.remove(lost, file);
      if (!gained.isEmpty()) {
        folder.put(gained, file);
      }
    }
  }

  private record Work<T>(Promise<T> promise, T result, Throwable failure, List<Runnable> journal) {

    void complete() {
      if (failure == null) {
        promise.complete(result);
      } else {
        promise.fail(failure);
      }
    }
  }

  /** An empty disk. */
  public SimDisk(RandomGenerator random, Scheduler scheduler) {
    this.random = Objects.requireNonNull(random, "random");
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
  }

  /** Sets the latency in microseconds; the supplier is called for each submission. The default is 100. */
  public SimDisk latency(LongSupplier micros) {
    latencyMicros = micros;
    return this;
  }

  /** While on, the next {@code force} fails and turns this off; what it should have made durable may be lost. */
  public void failNextForce(boolean on) {
    nextForceFails = on;
  }

  /** While on, writes fail as on a full disk, after having written a random part. */
  public void failWrites(boolean on) {
    writesFail = on;
  }

  /** While on, no Future completes. */
  public void stall(boolean on) {
    stalled = on;
    if (!on && due) {
      due = false;
      scheduler.after(0, this::completeNext);
    }
  }

  /** True if a simulated fault has occurred since the process began. */
  public boolean hasFailed() {
    return failed;
  }

  /** True while submitted work has not completed. */
  public boolean busy() {
    return !inFlight.isEmpty();
  }

  @Override
  public <T> Future<T> submit(Callable<T> work) {
    Promise<T> promise = Promise.promise();
    if (dead) {
      return promise.future();
    }
    journal = new ArrayList<>();
    T result = null;
    Throwable failure = null;
    try {
      result = work.call();
    } catch (Throwable e) {
      failure = e;
    }
    inFlight.add(new Work<>(promise, result, failure, journal));
    scheduleNext();
    return promise.future();
  }

  /** Submits the work after a random delay, behind all work submitted until then. */
  @Override
  public <T> Future<T> submitAside(Callable<T> work) {
    Promise<T> promise = Promise.promise();
    scheduler.after(latencyMicros.getAsLong() * random.nextInt(8), () -> submit(work).onComplete(promise));
    return promise.future();
  }

  private void scheduleNext() {
    if (!scheduled && !inFlight.isEmpty()) {
      scheduled = true;
      scheduler.after(latencyMicros.getAsLong(), this::completeNext);
    }
  }

  private void completeNext() {
    if (dead) {
      return;
    }
    if (stalled) {
      due = true;
      return;
    }
    Work<?> work = inFlight.remove();
    work.journal.forEach(Runnable::run);
    scheduled = false;
    scheduleNext();
    work.complete();
  }

  /** Cuts the power: keeps a prefix of the changes in flight, and loses any part of the changes not yet synced. */
  public SimDisk crash() {
    SimDisk next = end();
    next.synced.putAll(synced);
    for (FolderChange change : pending) {
      if (random.nextBoolean()) {
        change.applyTo(next.synced);
      }
    }
    next.live.putAll(next.synced);
    for (SimFile file : next.live.values()) {
      file.settle(random);
      file.recomputeLive();
    }
    return next;
  }

  /**
   * Ends only the process: keeps a prefix of the changes in flight. Completed changes are kept, but not yet durable.
   */
  public SimDisk kill() {
    SimDisk next = end();
    next.synced.putAll(synced);
    next.pending.addAll(pending);
    next.live.putAll(synced);
    pending.forEach(change -> change.applyTo(next.live));
    next.live.values().forEach(SimFile::recomputeLive);
    return next;
  }

  private SimDisk end() {
    dead = true;
    List<Runnable> operations = new ArrayList<>();
    inFlight.forEach(work -> operations.addAll(work.journal));
    int applied = operations.isEmpty() ? 0 : random.nextInt(operations.size() + 1);
    operations.subList(0, applied).forEach(Runnable::run);
    inFlight.clear();
    SimDisk next = new SimDisk(random, scheduler).latency(latencyMicros);
    next.writesFail = writesFail;
    next.stalled = stalled;
    return next;
  }

  /** Copies the current files of another disk. */
  public void copy(SimDisk other) {
    other.live.forEach((name, file) -> {
      SimFile copy = file.copy();
      live.put(name, copy);
      synced.put(name, copy);
    });
  }

  /** Flips a random bit of the content of a random file. */
  public String flipBit() {
    List<String> names = synced.entrySet().stream().filter(file -> file.getValue().synced().length > 0)
      .map(Map.Entry::getKey).toList();
    if (names.isEmpty()) {
      return "nothing: the disk is empty";
    }
    String name = names.get(random.nextInt(names.size()));
    return flipBit(name, random.nextInt(synced.get(name).synced().length), random.nextInt(8));
  }

  /** Flips one bit of the durable content. */
  public String flipBit(String name, long offset, int bit) {
    synced.get(name).flip(offset, bit);
    return "bit " + bit + " of byte " + offset + " of " + name;
  }

  /** Overwrites a part of a file with zeros or random bytes. */
  public void destroy(String name, int offset, int length) {
    byte[] anything = new byte[Math.min(length, synced.get(name).synced().length - offset)];
    if (random.nextBoolean()) {
      random.nextBytes(anything);
    }
    synced.get(name).overwrite(offset, anything);
  }

  /** Cuts a file off after that many bytes. */
  public void cut(String name, int length) {
    synced.get(name).cut(length);
  }

  /** Removes a file. */
  public void lose(String name) {
    synced.remove(name);
    live.remove(name);
  }

  /** The durable length of a file; 0 if its name is not durable. */
  public int durableLength(String name) {
    return synced.containsKey(name) ? synced.get(name).synced().length : 0;
  }

  /** A copy of the durable bytes of a file. */
  public byte[] durable(String name) {
    return synced.get(name).synced().clone();
  }

  @Override
  public void lock() {
    if (locked) {
      throw new LogUnavailableException("The simulated disk is locked by another log");
    }
    locked = true;
  }

  @Override
  public List<String> list() {
    return List.copyOf(live.keySet());
  }

  @Override
  public DiskFile open(String name) {
    SimFile file = live.get(name);
    if (file == null) {
      file = new SimFile();
      record(new FolderChange(file, "", name));
    }
    return new OpenFile(file);
  }

  @Override
  public void delete(String name) throws IOException {
    record(new FolderChange(existing(name), name, ""));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    record(new FolderChange(existing(from), from, to));
  }

  private SimFile existing(String name) throws IOException {
    SimFile file = live.get(name);
    if (file == null) {
      throw new IOException("no file " + name);
    }
    return file;
  }

  private void record(FolderChange change) {
    change.applyTo(live);
    journal.add(() -> pending.add(change));
  }

  @Override
  public void syncFolder() {
    journal.add(() -> {
      pending.forEach(change -> change.applyTo(synced));
      pending.clear();
    });
  }

  @Override
  public Future<Void> close() {
    return submit(() -> {
      locked = false;
      return null;
    });
  }

  @Override
  public String describe() {
    return "the simulated disk";
  }

  private final class OpenFile implements DiskFile {

    private final SimFile file;

    OpenFile(SimFile file) {
      this.file = file;
    }

    @Override
    public long size() {
      return file.live().length;
    }

    @Override
    public void read(long position, ByteBuffer into) {
      file.read(position, into);
    }

    @Override
    public void write(long position, ByteBuffer from) throws IOException {
      byte[] bytes = new byte[writesFail ? random.nextInt(from.remaining() + 1) : from.remaining()];
      from.get(bytes);
      if (bytes.length > 0) {
        record(new SimFile.Change(position, bytes));
      }
      if (writesFail) {
        failed = true;
        throw new DiskFullException("No space left on device (simulated)", null);
      }
    }

    @Override
    public void truncate(long size) {
      record(new SimFile.Change(size, new byte[0]));
    }

    private void record(SimFile.Change change) {
      file.changeLive(change);
      journal.add(() -> file.addPending(change));
    }

    @Override
    public void force() throws IOException {
      if (nextForceFails) {
        nextForceFails = false;
        failed = true;
        journal.add(() -> file.settle(random));
        throw new IOException("Input/output error (simulated)");
      }
      journal.add(file::sync);
    }

    @Override
    public void close() {
    }
  }
}
