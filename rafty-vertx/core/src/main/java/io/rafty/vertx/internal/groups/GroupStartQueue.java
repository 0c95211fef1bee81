package io.rafty.vertx.internal.groups;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Limits how many groups of a server start concurrently. Thousands of starts at once would block the event loops until
 * every request times out, including health checks. Runs on the context of the server.
 */
final class GroupStartQueue {

  /** This many concurrent starts can overlap their waits for the disk, and still keep the event loops responsive. */
  static final int MAX_CONCURRENT_STARTS = 16;

  private final Vertx vertx;
  private final LongSupplier maxStartMillis;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int running;
  private boolean admitting;

  /**
   * Creates the queue. A start that takes longer than {@code maxStartMillis}, for example because of a large snapshot,
   * gives up its slot.
   */
  GroupStartQueue(Vertx vertx, LongSupplier maxStartMillis) {
    this.vertx = vertx;
    this.maxStartMillis = maxStartMillis;
  }

  /** Completes when a start may begin. The caller completes {@code over} when that start has ended. */
  Future<Void> turn(Future<?> over) {
    Promise<Void> turn = Promise.promise();
    waiting.add(() -> {
      Promise<Void> done = Promise.promise();
      long timer = vertx.setTimer(maxStartMillis.getAsLong(), late -> done.tryComplete());
      over.onComplete(end -> done.tryComplete());
      done.future().onComplete(end -> {
        vertx.cancelTimer(timer);
        running--;
        admit();
      });
      turn.complete();
    });
    admit();
    return turn.future();
  }

  boolean isBusy() {
    return running > 0;
  }

  /**
   * Begins the waiting starts. This loops instead of recursing, because a start may end immediately, and thousands of
   * nested calls would overflow the stack.
   */
  private void admit() {
    if (!admitting) {
      admitting = true;
      while (running < MAX_CONCURRENT_STARTS && !waiting.isEmpty()) {
        running++;
        waiting.remove().run();
      }
      admitting = false;
    }
  }
}
