package io.rafty.vertx.node;

import io.rafty.vertx.RaftOptions;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Measures how long the state machine takes for an entry, and warns if it blocks the node's thread. Only the time in
 * which it has work counts. Reading the clock for each command would slow down a busy server, so commands that complete
 * at once are timed together.
 */
public final class ApplyStopwatch {

  private static final int RECENT_SAMPLES = 16;
  /** So many samples show the mix of cheap and costly commands. */
  private static final int HISTORY_SAMPLES = 128;
  /** After so many request timeouts, a sample no longer says which commands are being sent. */
  private static final int HISTORY_IN_TIMEOUTS = 4;
  /** Standard deviations by which a backlog may take longer than the history suggests. */
  private static final int MARGIN_DEVIATIONS = 3;
  /** Fewer prove nothing: the first commands of a process are slow because their code is being loaded. */
  private static final int MIN_SAMPLES = 6;
  private static final long SAMPLE_NANOS = 10_000_000;
  private static final int SAMPLE_ENTRIES = 1024;
  /** A state machine that takes batches may need no longer for a large one than for a small one. */
  private static final int CALLS_FOR_ANY_BACKLOG = 8;
  /** Fewer entries in a slow sample may mean no more than that the process was paused. */
  private static final int MIN_SLOW_SAMPLE_ENTRIES = 64;
  /** In milliseconds. A shorter block may be a garbage collection, however short the election timeout is. */
  private static final long MIN_BLOCK_MILLIS = 250;
  /** The milliseconds between two warnings, so that a state machine that always blocks does not flood the log. */
  private static final long WARNING_INTERVAL_MILLIS = 10_000;
  private static final double NANOS_PER_MILLI = 1e6;

  private record Sample(long nanos, long entries, long calls, long endedAt) {

    double each() {
      return (double) nanos / entries;
    }
  }

  /** The milliseconds of an entry and their variance, as measured on so many entries in these samples. */
  private record Spread(long firstSample, long samples, long entries, double mean, double variance) {

    static Spread of(long firstSample, long samples, Sample[] history) {
      Sample all = sum(history);
      double mean = all.each() / NANOS_PER_MILLI;
      double squares = Arrays.stream(history)
        .mapToDouble(sample -> Math.pow(sample.nanos() / NANOS_PER_MILLI - sample.entries() * mean, 2)).sum();
      return new Spread(firstSample, samples, all.entries(), mean, squares / all.entries());
    }

    /** The backlog may have more costly commands than usual, and the history may have had fewer. */
    long worstMillisFor(double backlog) {
      return (long) (backlog * mean + MARGIN_DEVIATIONS * Math.sqrt(variance * backlog * (1 + backlog / entries)));
    }
  }

  private final Env env;
  private final int largestBatch;
  private final long sliceMillis;
  private final long historyNanos;
  private final long blockMillis;
  private final Consumer<String> warn;
  private final Sample[] samples = new Sample[HISTORY_SAMPLES];
  private long taken;
  private boolean working;
  private long since;
  private long applied;
  private long nanos;
  private long entries;
  private long calls;
  private Sample usual = new Sample(0, 0, 0, 0);
  private Spread spread = new Spread(0, 0, 0, 0, 0);
  private long callMillis;
  private double millisPerEntry;
  private double millisPerCall;
  private long slice = Long.MAX_VALUE;
  private long nextWarning = Long.MIN_VALUE;

  public ApplyStopwatch(Env env, RaftOptions options, Consumer<String> warn) {
    this.env = env;
    this.warn = warn;
    this.blockMillis = Math.max(MIN_BLOCK_MILLIS, options.getMinElectionTimeout() / 2);
    this.largestBatch = options.getMaxEntriesPerAppend();
    this.sliceMillis = Math.max(SAMPLE_NANOS / 1_000_000, options.getHeartbeatInterval() / 2);
    this.historyNanos = (long) (NANOS_PER_MILLI * HISTORY_IN_TIMEOUTS * (double) options.getRequestTimeout());
  }

  /** The state machine gets work. */
  public void begin() {
    working = true;
    since = env.nanos();
  }

  /** The state machine gets several commands in one call. */
  public void batchCalled() {
    calls++;
  }

  /** So many commands have been applied since the node started. */
  public void reached(long total) {
    if (!working || total == applied) {
      return;
    }
    long now = env.nanos();
    nanos += now - since;
    entries += total - applied;
    since = now;
    applied = total;
    if (taken < MIN_SAMPLES && entries >= MIN_SLOW_SAMPLE_ENTRIES) {
      slice = sliceAt(nanos / NANOS_PER_MILLI / entries);
    }
    if (nanos >= SAMPLE_NANOS || entries >= SAMPLE_ENTRIES) {
      samples[(int) (taken++ % HISTORY_SAMPLES)] = new Sample(nanos, entries, calls, now);
      nanos = 0;
      entries = 0;
      calls = 0;
      usual = sum(withoutSlowest(RECENT_SAMPLES));
    }
    if (taken >= MIN_SAMPLES) {
      millisPerEntry = (usual.nanos() + nanos) / NANOS_PER_MILLI / (usual.entries() + entries);
      millisPerCall = usual.calls() == 0 ? 0 : (usual.nanos() + nanos) / NANOS_PER_MILLI / (usual.calls() + calls);
      slice = sliceAt(millisPerEntry);
    }
  }

  /** These entries have held the node's thread without a pause, from {@code began} until now. */
  public void threadHeld(long began, long first, long last) {
    long now = env.now();
    env.held(now - began);
    if (now - began >= blockMillis && now >= nextWarning) {
      nextWarning = now + WARNING_INTERVAL_MILLIS;
      warn.accept("apply of " + (first >= last ? "entry " + first : "entries " + first + " to " + last)
        + " blocked the event loop for " + (now - began) + " ms, which delays heartbeats and can cause elections: move"
        + " slow work to executeBlocking, unless the whole process was paused");
    }
  }

  private long sliceAt(double millisEach) {
    return Math.max(1, (long) (sliceMillis / millisEach));
  }

  /** How many commands may hold the node's thread in a row, before heartbeats and new requests need their turn. */
  public long slice() {
    return slice;
  }

  /** The state machine has no more work. */
  public void end(long total) {
    reached(total);
    working = false;
  }

  /** Leaves out the slowest samples: one long command, or a pause of the process, says nothing about the next. */
  private Sample[] withoutSlowest(int newest) {
    Sample[] sorted = new Sample[(int) Math.min(taken, newest)];
    Arrays.setAll(sorted, age -> samples[(int) ((taken - 1 - age) % HISTORY_SAMPLES)]);
    Arrays.sort(sorted, (one, other) -> Double.compare(one.each(), other.each()));
    return Arrays.copyOf(sorted, Math.max(0, sorted.length - 2));
  }

  private static Sample sum(Sample[] some) {
    long allNanos = 0;
    long allEntries = 0;
    long allCalls = 0;
    for (Sample sample : some) {
      allNanos += sample.nanos();
      allEntries += sample.entries();
      allCalls += sample.calls();
    }
    return new Sample(allNanos, allEntries, allCalls, 0);
  }

  /** How long a command waits behind so many entries with bad luck, if commands differ much in their cost. */
  public long worstWaitBehind(long backlog) {
    long wait = waitBehind(backlog);
    long first = Math.max(spread.firstSample(), taken - HISTORY_SAMPLES);
    long now = env.nanos();
    while (first < taken && now - samples[(int) (first % HISTORY_SAMPLES)].endedAt() > historyNanos) {
      first++;
    }
    if (taken - first < MIN_SAMPLES || millisPerCall > 0) {
      return wait;
    }
    if (spread.samples() != taken || spread.firstSample() != first) {
      spread = Spread.of(first, taken, withoutSlowest((int) (taken - first)));
    }
    return Math.max(wait, spread.worstMillisFor((double) backlog));
  }

  /** Called once a turn, with the committed entries that wait: how long they will take. */
  public long delay(long backlog) {
    callMillis = backlog <= 0 || !working ? 0 : (long) ((env.nanos() - since) / NANOS_PER_MILLI);
    return waitBehind(Math.max(0, backlog));
  }

  /** How long a command would wait behind so many entries: as measured, or as the current call has taken already. */
  public long waitBehind(long backlog) {
    return Math.max(millisFor(backlog), callMillis);
  }

  /** How many milliseconds so many entries will take; 0 as long as that is not known. */
  long millisFor(long backlog) {
    double singly = backlog * millisPerEntry;
    return (long) (millisPerCall == 0 ? singly
      : Math.min(singly, millisPerCall * Math.max(CALLS_FOR_ANY_BACKLOG, backlog / largestBatch)));
  }
}
