package io.rafty.vertx.service.internal.loop;

import io.vertx.core.Future;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Consecutive events that a consumer gets, one call at a time, without waiting for the node between the calls. The
 * thread on which a call has succeeded advances the run, while the node's thread watches it and may stop it.
 */
public final class ConsumerRun {

  /**
   * No further call begins once a run is this old. The node has checked its leadership only before the run, so this is
   * far below an election timeout. It also gives the consumers that wait for a thread their turn.
   */
  private static final long MAX_NANOS = 10_000_000;

  private static final int STOPPED = Integer.MIN_VALUE;

  private final long first;
  private final String keyPrefix;
  private final LongSupplier nanos;
  /** When each call began. An element is written before {@link #state} reaches its index, and never after that. */
  private final long[] began;
  /** The index of the current call, combined with the bit {@link #STOPPED}. */
  private final AtomicInteger state = new AtomicInteger();
  private volatile boolean mayHoldThread = true;

  /** Begins a run of at most {@code maxEvents} events. The clock must be readable from any thread. */
  public ConsumerRun(long first, int maxEvents, String keyPrefix, LongSupplier nanos) {
    this.first = first;
    this.keyPrefix = keyPrefix;
    this.nanos = nanos;
    this.began = new long[maxEvents];
    began[0] = nanos.getAsLong();
  }

  /** The event of the current or last call. The calls of all earlier events have succeeded. */
  public long event() {
    return first + (state.get() & ~STOPPED);
  }

  /** The last event that this run may reach. */
  public long lastEvent() {
    return first + began.length - 1;
  }

  /** The idempotency key of the current event. */
  public String idempotencyKey() {
    return keyPrefix + event();
  }

  /** Moves to the next event after a call has succeeded. Returns false, and changes nothing, if the run is over. */
  public boolean advance() {
    int index = state.get();
    long now = nanos.getAsLong();
    if (index < 0 || index + 1 == began.length || now - began[0] >= MAX_NANOS) {
      return false;
    }
    began[index + 1] = now;
    return state.compareAndSet(index, index + 1);
  }

  /**
   * Blocks until the current call has ended or the run is too old, which costs less than getting a thread for each
   * call. The first call is not awaited, so a slow consumer holds no thread while its Future is pending.
   */
  public void awaitBriefly(Future<?> call) {
    if (mayHoldThread && state.get() > 0 && !call.isComplete()) {
      CountDownLatch ended = new CountDownLatch(1);
      call.onComplete(end -> ended.countDown());
      try {
        ended.await(began[0] + MAX_NANOS - nanos.getAsLong(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Turns {@link #awaitBriefly} off. A simulation needs that, because a waiting thread would race with it. */
  public void neverHoldThread() {
    mayHoldThread = false;
  }

  /** Makes the current call the last one, so that {@link #event} no longer changes. */
  public void stop() {
    state.updateAndGet(index -> index | STOPPED);
  }

  /** When the call of an event began, in nanoseconds. The run must have reached that event. */
  long beganAt(long event) {
    return began[Math.toIntExact(event - first)];
  }
}
