package io.rafty.vertx.internal.node;

import java.util.ArrayDeque;
import java.util.Deque;

/** Runs tasks in their order, as {@link BulkWork}. Each task reports its own work. Used only on the node's thread. */
public final class BulkTasks {

  private final Env env;
  private final BulkWork work;
  private final Deque<Runnable> deferred = new ArrayDeque<>();
  private boolean ended;

  /** Creates an empty queue. May be called from any thread. */
  public BulkTasks(Env env) {
    this.env = env;
    this.work = new BulkWork(env);
  }

  /** Runs a task now, or after a pause. */
  public void run(Runnable task) {
    if (deferred.isEmpty() && (ended || work.begin(env.now()))) {
      task.run();
    } else {
      deferred.add(task);
      work.pause(this::runDeferred);
    }
  }

  /** Runs a short task as soon as the earlier tasks have run, even if the budget is spent. */
  public void runShort(Runnable task) {
    if (deferred.isEmpty()) {
      task.run();
    } else {
      deferred.add(task);
    }
  }

  /** True if no task waits. */
  public boolean isIdle() {
    return deferred.isEmpty();
  }

  /** The current time for the running task, as of the last reading of the clock. */
  public long now() {
    return ended ? env.now() : work.now();
  }

  /**
   * Reports work that the running task has done. Returns false if the task must stop, and pass its remaining work to
   * {@link #continueWith}.
   */
  public boolean spend(int items, long bytes) {
    return ended || work.spend(items, bytes);
  }

  /** Runs the rest of the running task after a pause, before all other tasks. */
  public void continueWith(Runnable rest) {
    deferred.addFirst(rest);
    work.pause(this::runDeferred);
  }

  /** Runs all tasks without a pause from now on, because the node has stopped and its event loop may stop too. */
  public void end() {
    ended = true;
    runDeferred();
  }

  private void runDeferred() {
    try {
      while (!deferred.isEmpty() && (ended || work.hasTime())) {
        deferred.remove().run();
      }
    } finally {
      if (!deferred.isEmpty()) {
        work.pause(this::runDeferred);
      }
    }
  }
}
