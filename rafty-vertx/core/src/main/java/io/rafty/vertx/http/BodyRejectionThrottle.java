package io.rafty.vertx.http;

import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;

/**
 * Paces the refusals of large bodies. HTTP/1.1 cannot refuse a body and keep its connection without receiving it, so
 * clients that try again at once would keep the server busy with bodies that it throws away. They send nothing before
 * their answer has ended, so the end of a refusal waits for its turn. May be called from any thread.
 */
final class BodyRejectionThrottle {

  /** Those of this process. The timers are the JDK's, since those of Vert.x are dropped when it closes. */
  static final BodyRejectionThrottle ALL = new BodyRejectionThrottle((task, millis) ->
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run).execute(task));

  /** A smaller body costs little more than its request, and never waits behind large ones. */
  private static final int LARGE_BODY_BYTES = 16 << 10;
  /** 50 MB per second, which take a few percent of a core. */
  private static final long BYTES_PER_MILLI = 50_000;
  /** The refusals of a burst end at once, up to what has its turn within so many milliseconds. */
  private static final long BURST_MILLIS = 500;
  /** In milliseconds: half the usual timeout of proxies. */
  private static final long MAX_DELAY_MILLIS = 30_000;

  private final ObjLongConsumer<Runnable> later;
  /** The bytes of the refusals that wait, and of those of the last {@link #BURST_MILLIS}. */
  private final AtomicLong recent = new AtomicLong();

  /** {@code later} runs a task after so many milliseconds. */
  BodyRejectionThrottle(ObjLongConsumer<Runnable> later) {
    this.later = later;
  }

  /** Takes note of a request that is refused, and returns the milliseconds after which its answer may end. */
  long delay(HttpServerRequest request) {
    long bytes = Bodies.size(request);
    if (bytes < LARGE_BODY_BYTES) {
      return 0;
    }
    long delay = delay(bytes);
    // a body that is only announced costs nothing, so it must not make others wait
    if (request.isEnded()) {
      received(request.bytesRead(), delay);
    } else {
      request.end().onSuccess(whole -> received(request.bytesRead(), delay));
    }
    return delay;
  }

  /** The milliseconds for which the refusal of such a body must wait. */
  long delay(long bytes) {
    long turn = Math.min(recent.get() / BYTES_PER_MILLI, MAX_DELAY_MILLIS);
    return bytes < LARGE_BODY_BYTES || turn < BURST_MILLIS ? 0 : turn;
  }

  /** Counts a body that was received in vain, and whose refusal has got this delay. */
  void received(long bytes, long delay) {
    recent.addAndGet(bytes);
    later.accept(() -> recent.addAndGet(-bytes), Math.max(delay, BURST_MILLIS));
  }
}
