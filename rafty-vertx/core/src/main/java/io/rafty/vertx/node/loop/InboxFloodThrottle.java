package io.rafty.vertx.node.loop;

import io.rafty.vertx.node.Env;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Runs the tasks of an inbox in order, and pauses during a flood of requests. An event loop may run tasks for a second
 * before it reads from the network, which is longer than an election timeout. Timers are delayed just as long, so a
 * late timer shows when to pause. Used only on the node's thread.
 */
final class InboxFloodThrottle {

  /** The maximum number of requests in one task, and the number of requests after which a timer is set. */
  static final int MAX_REQUESTS_PER_TASK = 1024;
  private static final int MAX_TIMER_DELAY_MILLIS = 10;

  private final Env env;
  private final Deque<Runnable> deferred = new ArrayDeque<>();
  private int requestsSinceTimer;
  private boolean awaitsTimer;
  private long timerSetAt;
  private boolean paused;
  private boolean ended;

  InboxFloodThrottle(Env env) {
    this.env = env;
  }

  /** Runs a task now, or after the pause. */
  void run(Runnable task) {
    if (paused || !deferred.isEmpty()) {
      deferred.add(task);
    } else {
      task.run();
    }
  }

  /** Records that a task that started at {@code now} has submitted this number of requests. */
  void begun(long now, int requests) {
    if (awaitsTimer) {
      paused = now - timerSetAt >= MAX_TIMER_DELAY_MILLIS;
      return;
    }
    requestsSinceTimer += requests;
    if (requestsSinceTimer >= MAX_REQUESTS_PER_TASK && !ended) {
      requestsSinceTimer = 0;
      awaitsTimer = true;
      timerSetAt = now;
      env.schedule(1, this::resume);
    }
  }

  /** Runs all deferred tasks, because the node has stopped and its timers may be cancelled. */
  void end() {
    ended = true;
    resume();
  }

  private void resume() {
    awaitsTimer = false;
    paused = false;
    while (!paused && !deferred.isEmpty()) {
      deferred.remove().run();
    }
  }
}
