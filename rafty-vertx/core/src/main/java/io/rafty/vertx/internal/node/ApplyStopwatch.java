package io.rafty.vertx.internal.node;

import io.rafty.vertx.RaftOptions;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.Consumer;

/**
 * Measures how long the state machine takes for an entry, and warns if it blocks the node's thread. Only the time in
 * which the state machine has work counts. Reading the clock for each command would slow down a busy server, so
 * commands that complete at once are timed together.
 */
public final class ApplyStopwatch {

  private static final int RECENT_SAMPLES = 16;
  private static final int OUTLIERS = 2;
  /** A state machine that takes batches gets enough entries for this many calls, so that it never idles. */
  private static final int BATCHES_AHEAD = 2;
  /**
   * The minimum number of samples for an estimate. The first commands of a process are slow because their code is being
   * loaded.
   */
  private static final int MIN_SAMPLES = 6;
  private static final long SAMPLE_NANOS = 10_000_000;
  private static final int SAMPLE_ENTRIES = 1024;
  /**
   * For a state machine that takes batches, the estimate is capped at the time of this many calls, or of more calls if
   * the backlog fills more batches. A large batch may take no longer than a small batch.
   */
  private static final int CALLS_FOR_ANY_BACKLOG = 8;
  /**
   * The thread must be blocked for at least this long to cause a warning, however short the election timeout is. A
   * shorter block may be a garbage collection.
   */
  private static final long MIN_BLOCK_MILLIS = 250;
  /** The milliseconds between two warnings, so that a state machine that always blocks does not flood the log. */
  private static final long WARNING_INTERVAL_MILLIS = 10_000;
  private static final double NANOS_PER_MILLI = 1e6;

  private record Sample(long nanos, long entries, long calls) {
    static final Sample NONE = new Sample(0, 0, 0);

    Sample plus(Sample other) {
      return new Sample(nanos + other.nanos, entries + other.entries, calls + other.calls);
    }

    double each() {
      return (double) nanos / entries;
    }
  }

  private final Env env;
  private final int largestBatch;
  private final long blockMillis;
  private final Consumer<String> warn;
  private final String advice;
  private final Sample[] samples = new Sample[RECENT_SAMPLES];
  private long taken;
  private boolean working;
  private long since;
  private long applied;
  private long nanos;
  private long entries;
  private long calls;
  private Sample usual = Sample.NONE;
  private long callMillis;
  private double millisPerEntry;
  private double millisPerCall;
  private long nextWarning = Long.MIN_VALUE;

  /** Creates the stopwatch. {@code canOffload} is false for a service, whose handlers must run on the node's thread. */
  public ApplyStopwatch(Env env, RaftOptions options, boolean canOffload, Consumer<String> warn) {
    this.advice = canOffload ? "move slow work to executeBlocking, unless the whole process was paused"
      : "look for long pauses of the garbage collector, and otherwise split large commands into several";
    this.env = env;
    this.warn = warn;
    this.blockMillis = Math.max(MIN_BLOCK_MILLIS, options.getMinElectionTimeout() / 2);
    this.largestBatch = options.getMaxEntriesPerAppend();
  }

  /** Called when the state machine gets work. */
  public void begin() {
    working = true;
    since = env.nanos();
  }

  /** Called when the state machine gets several commands in one call. */
  public void batchCalled() {
    calls++;
  }

  /** Records progress. {@code total} is the number of commands that have been applied since the node started. */
  public void reached(long total) {
    if (!working || total == applied) {
      return;
    }
    long now = env.nanos();
    nanos += now - since;
    entries += total - applied;
    since = now;
    applied = total;
    if (nanos >= SAMPLE_NANOS || entries >= SAMPLE_ENTRIES) {
      samples[(int) (taken++ % RECENT_SAMPLES)] = new Sample(nanos, entries, calls);
      nanos = 0;
      entries = 0;
      calls = 0;
      usual = sumWithoutOutliers();
    }
    if (taken >= MIN_SAMPLES) {
      millisPerEntry = (usual.nanos() + nanos) / NANOS_PER_MILLI / (usual.entries() + entries);
      millisPerCall = usual.calls() == 0 ? 0 : (usual.nanos() + nanos) / NANOS_PER_MILLI / (usual.calls() + calls);
    }
  }

  /**
   * Records that applying these entries has held the node's thread from {@code began} until now, and warns if that was
   * too long.
   */
  public void threadHeld(long began, long first, long last) {
    long now = env.now();
    env.held(now - began);
    if (now - began >= blockMillis && now >= nextWarning) {
      nextWarning = now + WARNING_INTERVAL_MILLIS;
      warn.accept("apply of " + (first >= last ? "entry " + first : "entries " + first + " to " + last)
        + " blocked the event loop for " + (now - began) + " ms, which delays heartbeats and can cause elections: "
        + advice);
    }
  }

  /** Called when the state machine has no more work. */
  public void end(long total) {
    reached(total);
    working = false;
  }

  /**
   * Adds up all samples except the slowest. A single long command, or a pause of the process, does not predict the time
   * of the next command.
   */
  private Sample sumWithoutOutliers() {
    Sample[] sorted = Arrays.copyOf(samples, (int) Math.min(taken, RECENT_SAMPLES));
    Arrays.sort(sorted, Comparator.comparingDouble(Sample::each));
    Sample sum = Sample.NONE;
    for (int i = 0; i < sorted.length - OUTLIERS; i++) {
      sum = sum.plus(sorted[i]);
    }
    return sum;
  }

  /** True if the state machine takes batches, and its next call has room for more than {@code backlog} entries. */
  public boolean hasRoomInBatch(long backlog) {
    return millisPerCall > 0 && backlog < largestBatch;
  }

  /**
   * True if {@code backlog} entries keep the state machine busy for more than {@code millis}, and also fill its next
   * batches.
   */
  public boolean lastsFor(long backlog, long millis) {
    return waitBehind(backlog) > Math.max(millis, (long) (BATCHES_AHEAD * millisPerCall));
  }

  /** Estimates how many milliseconds it will take to apply the waiting committed entries. Called once per turn. */
  public long delay(long backlog) {
    callMillis = backlog <= 0 || !working ? 0 : (long) ((env.nanos() - since) / NANOS_PER_MILLI);
    return waitBehind(Math.max(0, backlog));
  }

  /**
   * How many milliseconds a command would wait behind {@code backlog} entries. This is the estimate from the samples,
   * or the time that the current call has already taken if that is longer.
   */
  public long waitBehind(long backlog) {
    return Math.max(millisFor(backlog), callMillis);
  }

  /** Estimates how many milliseconds {@code backlog} entries will take. Returns 0 while there is no estimate yet. */
  long millisFor(long backlog) {
    double singly = backlog * millisPerEntry;
    return (long) (millisPerCall == 0 ? singly
      : Math.min(singly, millisPerCall * Math.max(CALLS_FOR_ANY_BACKLOG, backlog / largestBatch)));
  }
}
