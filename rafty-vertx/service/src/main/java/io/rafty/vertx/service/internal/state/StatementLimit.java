package io.rafty.vertx.service.internal.state;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls that a handler or query makes on the state, and stops it if it takes too much time or memory. The
 * upkeep of indexes does not count toward a handler's time. Instead, the limit applies separately to each call of an
 * index function.
 */
public final class StatementLimit {

  private static final int MIN_CALLS_PER_CHECK = 16;
  private static final int MAX_CALLS_PER_CHECK = 4096;
  /**
   * No real handler makes more than this many calls per millisecond. Counting calls as time stops an endless loop in a
   * simulation, whose clock stands still.
   */
  private static final long MAX_CALLS_PER_MILLI = 500_000;
  /** The memory of this many first writes of a handler is not measured, so that ordinary commands avoid that cost. */
  private static final int FREE_WRITES = 64;
  /**
   * Marks an index function whose timing starts at its first check. Most calls end sooner, and never read the clock.
   */
  private static final long AT_FIRST_CHECK = Long.MIN_VALUE;

  /** The time and the calls of a handler, or of one call of an index function. */
  private static final class Usage {
    private @Nullable StatementLimitError stopped;
    private int countdown = Integer.MAX_VALUE;
    private int callsPerCheck;
    private long calls;
    private long beganAt;
    private long checkedAt;
    /**
     * The longest time between two checks. It does not count toward the limit, because the process may have been
     * paused.
     */
    private long longestInterval;

    private void begin(long now) {
      stopped = null;
      callsPerCheck = MIN_CALLS_PER_CHECK;
      countdown = callsPerCheck;
      calls = 0;
      beganAt = now;
      checkedAt = now;
      longestInterval = 0;
    }
  }

  private final LongSupplier compaction;
  private final Usage ofHandler = new Usage();
  private final Usage ofIndexFunction = new Usage();
  private Usage current = ofHandler;
  /** The clock of the running handler; null while no handler runs. */
  private @Nullable LongSupplier clock;
  private long upkeepMillis;
  private long maxMillis;
  private long writes;
  private long maxBytes;
  private long bytesLeft;

  /**
   * Creates a limit. {@code compaction} merges the running handler's repeated writes of a key or cell, and returns the
   * number of bytes that it has freed.
   */
  StatementLimit(LongSupplier compaction) {
    this.compaction = compaction;
  }

  /** Called before a handler runs. {@code now} is the current time on the clock {@code millis}. */
  public void begin(LongSupplier millis, long now, long limitMillis, long limitBytes) {
    clock = millis;
    ofHandler.begin(now);
    upkeepMillis = 0;
    maxMillis = limitMillis;
    writes = 0;
    maxBytes = limitBytes;
    bytesLeft = limitBytes;
  }

  /**
   * Called after the handler. Returns the error that stopped the handler, even if the handler caught it; otherwise
   * null.
   */
  public @Nullable StatementLimitError end() {
    StatementLimitError error = ofHandler.stopped;
    clock = null;
    ofHandler.stopped = null;
    ofHandler.countdown = Integer.MAX_VALUE;
    return error;
  }

  /** Returns how much of the last handler's time was spent on the upkeep of indexes. */
  public long upkeepMillis() {
    return upkeepMillis;
  }

  /** The time on the clock of the running handler, or 0 if no handler runs. */
  long now() {
    return clock == null ? 0 : clock.getAsLong();
  }

  /**
   * Runs work on indexes while the time of the handler stands still. If the work lets a {@link StatementLimitError}
   * escape, that error stops the handler too.
   */
  void upkeep(Runnable work) {
    long began = now();
    ofIndexFunction.begin(AT_FIRST_CHECK);
    try {
      current = ofIndexFunction;
      work.run();
    } catch (StatementLimitError error) {
      current = ofHandler;
      throw stop(error);
    } finally {
      current = ofHandler;
      long millis = now() - began;
      upkeepMillis += millis;
      ofHandler.beganAt += millis;
      ofHandler.checkedAt += millis;
    }
  }

  boolean isInUpkeep() {
    return current == ofIndexFunction;
  }

  /** Called before an index function. During {@link #upkeep}, the function gets the whole limit for itself. */
  void beginIndexFunction() {
    ofIndexFunction.begin(AT_FIRST_CHECK);
  }

  /** Throws if the running code was stopped, because that code may have caught the error. */
  void requireNotStopped() {
    if (current.stopped != null) {
      throw current.stopped;
    }
  }

  /** Counts one call that the handler makes on the state. */
  public void count() {
    if (--current.countdown < 0) {
      check(current);
    }
  }

  private void check(Usage usage) {
    LongSupplier millis = clock;
    if (millis == null) {
      usage.countdown = Integer.MAX_VALUE;
      return;
    } else if (usage.stopped != null) {
      throw stop(usage.stopped);
    }
    long now = millis.getAsLong();
    if (usage.beganAt == AT_FIRST_CHECK) {
      usage.begin(now);
    }
    long interval = now - usage.checkedAt;
    usage.calls += usage.callsPerCheck;
    usage.longestInterval = Math.max(usage.longestInterval, interval);
    usage.callsPerCheck = interval > 1 ? MIN_CALLS_PER_CHECK : Math.min(MAX_CALLS_PER_CHECK, 2 * usage.callsPerCheck);
    usage.countdown = usage.callsPerCheck;
    usage.checkedAt = now;
    if (Math.max(now - usage.beganAt - usage.longestInterval, usage.calls / MAX_CALLS_PER_MILLI) > maxMillis) {
      throw stop(new StatementLimitError("it was stopped after " + maxMillis + " ms: look for an endless loop, or split"
        + " the work into several requests. Service.statementLimit changes this limit", true));
    }
  }

  void writing(CollectionChange write) {
    if (++writes > FREE_WRITES) {
      allocating(StateSize.ofUndoRecord(write));
    }
  }

  /** Counts memory that the handler retains until it ends. */
  public void allocating(long bytes) {
    bytesLeft -= bytes;
    if (bytesLeft >= 0 || clock == null) {
      return;
    }
    bytesLeft += current.stopped == null ? compaction.getAsLong() : 0;
    // fail unless merging has freed a quarter of the limit, because it would otherwise soon have to be repeated
    if (bytesLeft < maxBytes / 4) {
      throw stop(new StatementLimitError("it was stopped because its writes, events and timers take too much memory,"
        + " together with its copies of mutable values such as a JsonObject: look for an endless loop, or split the"
        + " command into several", false));
    }
  }

  private StatementLimitError stop(StatementLimitError error) {
    StatementLimitError first = current.stopped == null ? error : current.stopped;
    current.stopped = first;
    current.countdown = 0;
    return first;
  }
}
