package io.rafty.vertx.sim;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/** The connections of a transport like HTTP/1.1: each carries one request at a time, and the other requests queue. */
final class ConnectionPool {

  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private int free;
  private int untilReset = -1;

  ConnectionPool(int connections) {
    this.free = connections;
  }

  /** After that many requests, one fails without reaching its receiver. */
  void resetAfter(int requests) {
    untilReset = requests;
  }

  <T> Future<T> send(Supplier<Future<T>> request) {
    Promise<T> response = Promise.promise();
    waiting.add(() -> (untilReset-- == 0 ? Future.<T>failedFuture("the connection was reset") : request.get())
      .onComplete(outcome -> {
        free++;
        response.handle(outcome);
        sendWaiting();
      }));
    sendWaiting();
    return response.future();
  }

  private void sendWaiting() {
    while (free > 0 && !waiting.isEmpty()) {
      free--;
      waiting.remove().run();
    }
  }
}
