package io.rafty.vertx.internal.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether a heap is nearly full. No measurement can distinguish live data from the garbage in the old
 * generation, unless it forces a full collection, whose pause could cost a leader its leadership. But a collector
 * removes that garbage soon when the heap is so full, so this class waits until the collector has had its chance. May
 * be called from any thread.
 *
 * <p>The threshold is 85% of the heap. On heaps above 1 GiB, it rises to at most 95% while the state is close to its
 * default quota. An idle server can report {@code heap-low} until its next collection, and only a confirmed low heap
 * limits events to their share.
 */
final class LowHeapDetector {

  private static final double LOW = 0.85;
  /**
   * The condition ends only below this fraction of its threshold, so that it does not begin and end with each
   * collection.
   */
  private static final double HYSTERESIS = 0.98;
  /**
   * The heap that a state may occupy, as a multiple of its size. G1 does not compact a region that is 85% full, so some
   * garbage can stay forever.
   */
  private static final double STATE_WITH_GARBAGE = 1.25;
  /**
   * The fraction of the heap that may remain garbage. G1 stops its mixed collections when they could free less than
   * this.
   */
  private static final double TOLERATED_GARBAGE = 0.05;
  private static final double MAX_THRESHOLD = 0.95;
  private static final long CHECK_MILLIS = 1000;
  /** The time for a concurrent marking cycle, which grows with the heap. */
  private static final long CYCLE_MILLIS = 8000;
  private static final long CYCLE_MILLIS_PER_GIB = 5000;
  /**
   * The number of collections to wait for. G1 needs a young collection to start marking, and two further collections
   * until it frees the first regions.
   */
  private static final long CYCLE_COLLECTIONS = 4;
  private static final Verdict ENOUGH = new Verdict(false, 0, 0, 0, false, false);

  /**
   * If {@code isAbove} is true, every check since the time {@code since} and the garbage collection
   * {@code sinceCollection} has found the heap above the threshold. The latest check saw {@code lastCollection}.
   */
  private record Verdict(boolean isAbove, long since, long sinceCollection, long lastCollection, boolean isLow,
                         boolean isConfirmed) {
  }

  private final long heap;
  private final HeapMeter meter;
  private final AtomicLong checkedAt = new AtomicLong(Long.MIN_VALUE / 2);
  private volatile Verdict latest = ENOUGH;

  LowHeapDetector(long heap, HeapMeter meter) {
    this.heap = heap;
    this.meter = meter;
  }

  boolean isLow() {
    return latest.isLow;
  }

  /**
   * True if the heap is low, and a new measurement has confirmed that after the collector has had its chance. An idle
   * server may keep one measurement of garbage forever, so {@link #isLow} is enough only for a warning, and not for a
   * step that cannot be undone.
   */
  boolean isConfirmed() {
    return latest.isConfirmed;
  }

  /** Returns true for one caller per second. That caller must then call {@link #check}. */
  boolean takeCheck(long now) {
    long before = checkedAt.get();
    return now - before >= CHECK_MILLIS && checkedAt.compareAndSet(before, now);
  }

  /**
   * Decides from a measurement whether the heap is low.
   *
   * @param occupied see {@link HeapUsage#occupied}
   * @param collections grows with each garbage collection that was noticed
   */
  void check(long now, long stateBytes, long occupied, long collections) {
    Verdict before = latest;
    double factor = before.isLow ? HYSTERESIS : 1;
    double threshold = factor * threshold(stateBytes);
    boolean isStateTooLarge = stateBytes >= factor * LOW * heap;
    if (occupied < threshold) {
      latest = isStateTooLarge ? new Verdict(false, 0, 0, 0, true, false) : ENOUGH;
      return;
    }
    long since = before.isAbove ? before.since : now;
    long sinceCollection = before.isAbove ? before.sinceCollection : collections;
    boolean hasWaited = now - since >= CYCLE_MILLIS + CYCLE_MILLIS_PER_GIB * (heap >> 30);
    boolean hasCollected = collections - sinceCollection >= CYCLE_COLLECTIONS;
    boolean hadChance = hasWaited && (hasCollected || meter.survivedMajorCollection() >= threshold);
    latest = new Verdict(true, since, sinceCollection, collections, before.isLow || isStateTooLarge || hadChance,
      before.isConfirmed || (hasWaited && hasCollected && collections != before.lastCollection));
  }

  /**
   * Returns the usage above which the heap counts as low. On a large heap, this can exceed {@link #LOW}, because a
   * state within the default quota can occupy more than that together with its garbage.
   */
  private double threshold(long stateBytes) {
    double healthy = STATE_WITH_GARBAGE * Math.min(stateBytes, StateQuotaSizes.byDefault(heap))
      + TOLERATED_GARBAGE * heap;
    return Math.max(LOW * heap, Math.min(MAX_THRESHOLD * heap, healthy));
  }
}
