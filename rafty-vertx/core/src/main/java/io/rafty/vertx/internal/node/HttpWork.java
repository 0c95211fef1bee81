package io.rafty.vertx.internal.node;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.EnumMap;
import java.util.Map;

/**
 * The bulk work of the HTTP routes. All connections of an event loop share one queue for each kind, so that thousands
 * of connections get no more turns than a node does.
 */
public enum HttpWork {

  /** Decoding large request bodies. */
  BODIES,
  /** Reading and writing events for browsers. */
  EVENT_STREAMS;

  /**
   * The queues of one event loop. An idle queue is dropped, because it would keep the context of its first task in
   * memory.
   */
  private static final class Queues {
    private final Map<HttpWork, BulkTasks> busy = new EnumMap<>(HttpWork.class);
  }

  /**
   * Runs a task that processes the given number of bytes. It runs on the current context, either now or in a later pass
   * of the event loop.
   */
  public void run(int bytes, Runnable task) {
    Context context = Vertx.currentContext();
    if (context == null || !Context.isOnEventLoopThread()) {
      task.run();
      return;
    }
    Env env = Env.ofCaller(context.owner());
    Map<HttpWork, BulkTasks> busy = env.sharedOnEventLoop(Queues.class, Queues::new).busy;
    BulkTasks queue = busy.computeIfAbsent(this, idle -> new BulkTasks(env));
    queue.run(() -> {
      queue.spend(0, bytes);
      env.runWithContext(task);
      queue.spend(1, 0);
      if (queue.isIdle()) {
        busy.remove(this, queue);
      }
    });
  }
}
