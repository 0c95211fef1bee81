package io.rafty.vertx.shared.internal.access;

import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Limits how many commands of lock requests are in flight. Thousands of requests may begin, time out or end at the same
 * moment, and lease renewals must not queue up behind them in the log.
 */
public final class LockRequestThrottle {

  /** A lease renewal waits behind at most this many lock commands of its server, however large a burst is. */
  static final int MAX_OPEN_COMMANDS = 512;

  private final Deque<Runnable> releases = new ArrayDeque<>();
  private final Deque<Runnable> claims = new ArrayDeque<>();
  private int inFlight;
  private boolean draining;

  /** Queues a command of a lock request. {@code send} occupies a slot until its Future completes. */
  public void claim(Supplier<Future<?>> send) {
    enqueue(claims, send);
  }

  /** Like {@link #claim}, but runs ahead of all claims. */
  public void release(Supplier<Future<?>> send) {
    enqueue(releases, send);
  }

  /** The number of queued commands. */
  public int backlog() {
    return releases.size() + claims.size();
  }

  private void enqueue(Deque<Runnable> queue, Supplier<Future<?>> send) {
    queue.add(() -> Future.succeededFuture().compose(turn -> send.get()).onComplete(over -> {
      inFlight--;
      turn();
    }));
    turn();
  }

  /** Loops instead of recursing, since thousands of consecutive commands may be rejected synchronously. */
  private void turn() {
    if (!draining) {
      draining = true;
      while (inFlight < MAX_OPEN_COMMANDS && backlog() > 0) {
        inFlight++;
        (releases.isEmpty() ? claims : releases).remove().run();
      }
      draining = false;
    }
  }
}
