package io.rafty.vertx.shared.access;

import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Lets the commands of lock requests through to the node, a limited number at a time. Thousands of requests may begin,
 * time out or end in the same moment, and renewals of leases must not queue up behind them in the log.
 */
public final class LockRequestThrottle {

  static final int MAX_OPEN_COMMANDS = 512;

  private final Deque<Runnable> releases = new ArrayDeque<>();
  private final Deque<Runnable> claims = new ArrayDeque<>();
  private int open;
  private boolean turning;

  /** Runs {@code send} in its turn. The next may pass when its Future is complete. */
  public void claim(Supplier<Future<?>> send) {
    enter(claims, send);
  }

  /** The same, but ahead of all claims. */
  public void release(Supplier<Future<?>> send) {
    enter(releases, send);
  }

  /** The number of commands that wait for their turn. */
  public int backlog() {
    return releases.size() + claims.size();
  }

  private void enter(Deque<Runnable> queue, Supplier<Future<?>> send) {
    queue.add(() -> Future.succeededFuture().compose(turn -> send.get()).onComplete(over -> {
      open--;
      turn();
    }));
    turn();
  }

  /** A loop, since thousands of commands in a row may be refused at once. */
  private void turn() {
    if (!turning) {
      turning = true;
      while (open < MAX_OPEN_COMMANDS && backlog() > 0) {
        open++;
        (releases.isEmpty() ? claims : releases).remove().run();
      }
      turning = false;
    }
  }
}
