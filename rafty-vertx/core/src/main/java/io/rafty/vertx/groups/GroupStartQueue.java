package io.rafty.vertx.groups;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Lets the groups of a server start a few at a time. Thousands at once would fill the event loops for so long that
 * every question times out, those of health checks too. Runs on the context of the server.
 */
final class GroupStartQueue {

  static final int MAX_CONCURRENT_STARTS = 16;

  private final Vertx vertx;
  private final LongSupplier patience;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int running;
  private boolean admitting;

  /** A start that takes longer than {@code patience} milliseconds, as with a large snapshot, holds up no other. */
  GroupStartQueue(Vertx vertx, LongSupplier patience) {
    this.vertx = vertx;
    this.patience = patience;
  }

  /** Completes when a start may begin, whose end is {@code over}. */
  Future<Void> turn(Future<?> over) {
    Promise<Void> turn = Promise.promise();
    waiting.add(() -> {
      Promise<Void> done = Promise.promise();
      long timer = vertx.setTimer(patience.getAsLong(), late -> done.tryComplete());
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

  /** A start may be over at once, and thousands of these must not nest. */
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
