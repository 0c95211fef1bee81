package io.rafty.vertx.internal.memory;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * How much of its heap a process uses for the parts that have no fixed {@link HeapShare}: the states of its nodes,
 * their events, and answers. It combines their estimates with measurements of the real heap, which also contain all
 * buffers and the rest of the application. May be called from any thread.
 */
public final class HeapUsage {

  /** The heap of this process. */
  public static final HeapUsage PROCESS = new HeapUsage(HeapShare.heap(), new JvmHeapMeter());

  /**
   * Once this fraction of the heap is in use, a garbage collector has hardly any room to work, so no answer may take
   * more memory.
   */
  private static final double FULL = 0.9;
  private static final long LOG_INTERVAL_MILLIS = 60_000;

  /**
   * A measurement after a garbage collection.
   *
   * @param estimated the sum of the estimates at that time
   * @param number the number of different measurements so far, which is roughly the number of collections
   */
  private record Sample(long survived, long estimated, long number) {
  }

  private final long heap;
  private final HeapMeter meter;
  private final AtomicLong stateBytes = new AtomicLong();
  private final AtomicLong digestBytes = new AtomicLong();
  private final EventMemory events;
  private final LowHeapDetector lowHeap;
  private final AtomicLong ordinaryAnswers = new AtomicLong();
  private final AtomicLong largeAnswers = new AtomicLong();
  private final AtomicLong downloads = new AtomicLong();
  private final AtomicReference<Sample> sample = new AtomicReference<>(new Sample(-1, 0, 0));
  private final AtomicBoolean hasRejected = new AtomicBoolean();
  private final AtomicBoolean hasWarnedOfQuota = new AtomicBoolean();
  private final AtomicLong loggedAt = new AtomicLong(Long.MIN_VALUE / 2);

  /** A heap of that many bytes, of which nothing is in use yet. */
  public HeapUsage(long heap, HeapMeter meter) {
    this.heap = heap;
    this.meter = meter;
    this.lowHeap = new LowHeapDetector(heap, meter);
    this.events = new EventMemory(heap, stateBytes::get, lowHeap::isConfirmed);
  }

  /** The size of the heap in bytes. */
  public long heap() {
    return heap;
  }

  /** The estimate for the states of all nodes. */
  public long stateBytes() {
    return stateBytes.get();
  }

  /** See {@link HeapMeter#pausedMillis}. */
  public long pausedMillis() {
    return meter.pausedMillis();
  }

  /** Adds to the estimate for the states. A negative value subtracts. */
  public void addState(long bytes) {
    if (bytes != 0) {
      stateBytes.addAndGet(bytes);
    }
  }

  /** The digests of the idempotency keys of all nodes. */
  public long digestBytes() {
    return digestBytes.get();
  }

  /** Adds to {@link #digestBytes}. A negative value subtracts. */
  public void addDigests(long bytes) {
    if (bytes != 0) {
      digestBytes.addAndGet(bytes);
    }
  }

  public EventMemory events() {
    return events;
  }

  /**
   * The default limit for the answer of a query. A third of the free heap leaves room for the answer's copy in a frame,
   * and for other answers.
   */
  public long defaultAnswerLimit() {
    return free() / 3;
  }

  /** The memory for all answers together, including the objects to which they are decoded. */
  public long answerRoom() {
    return free() / 3 * 2;
  }

  /**
   * Answers above this size count as large. Smaller answers may use {@link HeapShare#QUEUED_ANSWERS}, however full the
   * heap is.
   */
  public long largeAnswerBytes() {
    return HeapShare.QUEUED_ANSWERS.of(heap);
  }

  private long free() {
    // a state beyond its quota must not stop ordinary queries
    return Math.max(3 * HeapShare.ANSWERS.of(heap), heap - stateBytes.get() - events.bytes() - digestBytes.get());
  }

  /** Begins to count the memory of one answer. */
  public Answer newAnswer() {
    return new Answer();
  }

  /**
   * Counts a large response until its client has read it. The response is not part of the measurements, because the
   * network layer has moved it out of the heap. A negative value subtracts.
   */
  public void addDownload(long bytes) {
    downloads.addAndGet(bytes);
  }

  /**
   * True if the downloads take at most half of {@link #answerRoom}, and all answers and downloads together fit into it.
   */
  public boolean hasRoomForDownloads() {
    return downloads.get() <= answerRoom() / 2 && answerBytes() <= answerRoom();
  }

  /** True if an answer was rejected for lack of room since the last report. Returns true at most once a minute. */
  public boolean takeRejectionToLog(long nowMillis) {
    long before = loggedAt.get();
    return hasRejected.get() && nowMillis - before >= LOG_INTERVAL_MILLIS && loggedAt.compareAndSet(before, nowMillis)
      && hasRejected.getAndSet(false);
  }

  /** True for the first caller only, so that the groups of a process do not all warn about the same option. */
  public boolean takeQuotaWarning() {
    return !hasWarnedOfQuota.getAndSet(true);
  }

  /** The memory of all answers and downloads that are counted. */
  public long answerBytes() {
    return ordinaryAnswers.get() + largeAnswers.get() + downloads.get();
  }

  /**
   * An upper bound for the data on the heap: what has survived the latest collection, plus the growth of the estimates
   * since then. It can include garbage of the old generation.
   */
  public long occupied() {
    long used = meter.used();
    if (used < heap / 2) {
      // no decision needs a more exact figure while half of the heap is free
      return used;
    }
    long survived = meter.survived();
    long estimated = stateBytes.get() + events.bytes() + ordinaryAnswers.get() + largeAnswers.get();
    Sample latest = sample.updateAndGet(
      before -> before.survived == survived ? before : new Sample(survived, estimated, before.number + 1));
    return Math.min(used, survived + estimated - latest.estimated);
  }

  /** True if the heap is nearly full of data that is not garbage. Every node may ask at each tick. */
  public boolean isLow(long nowMillis) {
    if (lowHeap.takeCheck(nowMillis)) {
      lowHeap.check(nowMillis, stateBytes.get(), occupied(), Objects.requireNonNull(sample.get()).number);
    }
    return lowHeap.isLow();
  }

  /** The memory of one answer, while it is encoded, decoded, or queued for its caller. One thread uses it at a time. */
  public final class Answer implements AutoCloseable {

    private long bytes;

    private Answer() {
    }

    /**
     * Sets the memory that this answer takes. Returns false if there is no room for it. The answer must then be dropped
     * and closed. A later attempt may succeed, because the measurement of the heap includes garbage.
     */
    public boolean resize(long total) {
      count(total);
      boolean isInShare = total <= largeAnswerBytes() && ordinaryAnswers.get() <= HeapShare.QUEUED_ANSWERS.of(heap);
      if (isInShare || (answerBytes() <= answerRoom() && occupied() <= FULL * heap)) {
        return true;
      }
      hasRejected.set(true);
      return false;
    }

    private void count(long total) {
      if (bytes > 0) {
        counterOf(bytes).addAndGet(-bytes);
      }
      if (total > 0) {
        counterOf(total).addAndGet(total);
      }
      bytes = total;
    }

    private AtomicLong counterOf(long size) {
      return size > largeAnswerBytes() ? largeAnswers : ordinaryAnswers;
    }

    @Override
    public void close() {
      if (bytes > largeAnswerBytes()) {
        // a collection may have run meanwhile, and its result must be compared with estimates that include this answer
        occupied();
      }
      count(0);
    }
  }
}
