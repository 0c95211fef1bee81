package io.rafty.vertx.node.loop;

import io.rafty.vertx.node.Env;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of an inbox in order, and pauses during a flood of requests until the event loop has read from the
 * network. An event loop may otherwise run tasks for a second, which is longer than an election timeout. The inboxes of
 * all groups on an event loop pause together, and then take turns with their deferred tasks. Used only on the node's
 * thread.
 */
final class InboxFloodThrottle {

  /** The maximum number of requests in one task, and the number of requests after which the time is measured. */
  static final int MAX_REQUESTS_PER_TASK = 1024;
  private static final int MAX_NETWORK_DELAY_MILLIS = 10;

  private final Env env;
  private final Deque<Runnable> deferred = new ArrayDeque<>();
  private @Nullable SharedState shared;
  private int requestsInTurn;
  private boolean ended;

  InboxFloodThrottle(Env env) {
    this.env = env;
  }

  /** Runs a task now, or after the pause. */
  void run(Runnable task) {
    if (!deferred.isEmpty()) {
      deferred.add(task);
    } else if (shared().paused && !ended) {
      deferred.add(task);
      shared().waiting.add(this);
    } else {
      task.run();
    }
  }

  /** Records that a task that started at {@code now} has submitted this number of requests. */
  void begun(long now, int requests) {
    requestsInTurn += requests;
    if (!ended) {
      shared().begun(env, now, requests);
    }
  }

  /** Runs all deferred tasks, because the node has stopped and its event loop may stop too. */
  void end() {
    ended = true;
    while (!deferred.isEmpty()) {
      deferred.remove().run();
    }
  }

  private SharedState shared() {
    if (shared == null) {
      shared = env.sharedOnEventLoop(SharedState.class, SharedState::new);
    }
    return shared;
  }

  /** A turn is measured in requests, or a group with many small tasks would starve beside a group with full tasks. */
  private void runTurn() {
    requestsInTurn = 0;
    try {
      for (int tasks = 0; Math.max(tasks, requestsInTurn) < MAX_REQUESTS_PER_TASK && !deferred.isEmpty(); tasks++) {
        deferred.remove().run();
      }
    } finally {
      if (!deferred.isEmpty()) {
        shared().waiting.add(this);
      }
      shared().resuming = false;
      shared().resumeNext();
    }
  }

  /** The state that all inboxes on one event loop share. */
  private static final class SharedState {

    private final Deque<InboxFloodThrottle> waiting = new ArrayDeque<>();
    private int uncheckedRequests;
    private boolean awaitsNetwork;
    private long awaitsNetworkSince;
    private boolean paused;
    private boolean resuming;

    private void begun(Env env, long now, int requests) {
      if (awaitsNetwork) {
        paused = now - awaitsNetworkSince >= MAX_NETWORK_DELAY_MILLIS;
        return;
      }
      uncheckedRequests += requests;
      if (uncheckedRequests >= MAX_REQUESTS_PER_TASK) {
        uncheckedRequests = 0;
        awaitsNetwork = true;
        awaitsNetworkSince = now;
        env.afterNetwork(() -> {
          awaitsNetwork = false;
          paused = false;
          resumeNext();
        });
      }
    }

    /** Each turn is a task of its own, because it must run on the context of its node. */
    private void resumeNext() {
      if (!paused && !resuming && !waiting.isEmpty()) {
        resuming = true;
        InboxFloodThrottle next = waiting.remove();
        next.env.execute(next::runTurn);
      }
    }
  }
}
