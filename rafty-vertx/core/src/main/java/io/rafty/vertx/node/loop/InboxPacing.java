package io.rafty.vertx.node.loop;

import io.rafty.vertx.node.Env;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Runs the tasks of an inbox in their order, and pauses during a backlog. An event loop may run tasks for a second
 * before it reads from the network, which is longer than an election timeout. Used on the node's thread.
 */
final class InboxPacing {

  /** The maximum number of requests in one task. An inbox that holds more has a backlog. */
  static final int BATCH_REQUESTS = 1024;
  private static final int REQUESTS_BETWEEN_PAUSES = 4 * BATCH_REQUESTS;

  private final Env env;
  private final Deque<Runnable> deferred = new ArrayDeque<>();
  private int requestsSincePause;
  private boolean paused;
  private boolean ended;

  InboxPacing(Env env) {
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

  /** A task has begun so many requests, and so many others still wait. */
  void begun(int requests, int waiting) {
    requestsSincePause = waiting > BATCH_REQUESTS ? requestsSincePause + requests : 0;
    if (requestsSincePause >= REQUESTS_BETWEEN_PAUSES && !ended) {
      requestsSincePause = 0;
      paused = true;
      env.schedule(1, this::resume);
    }
  }

  /** The node has ended, and its timers may be cancelled: no task waits any more. */
  void end() {
    ended = true;
    resume();
  }

  private void resume() {
    paused = false;
    while (!paused && !deferred.isEmpty()) {
      deferred.remove().run();
    }
  }
}
