package io.rafty.vertx.internal.node.checks;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Calls the methods of an application's log or snapshot store. An exception or null becomes a failed Future. A failure
 * is logged with the name of the method, and is not logged again until that method has succeeded. A call that does not
 * complete is reported as overdue. May be called from any thread.
 */
final class CustomStorageInvoker {

  private final NodeContext context;
  private final Set<String> failingMethods = new HashSet<>();

  CustomStorageInvoker(NodeContext context) {
    this.context = context;
  }

  /** Calls a method whose Future has no result. */
  Future<Void> run(String method, Supplier<Future<Void>> call) {
    return observed(method, ExceptionSafeCalls.call(method, call));
  }

  /** Calls a method whose Future must have a result. */
  <T> Future<T> get(String method, Supplier<Future<T>> call) {
    return observed(method, ExceptionSafeCalls.callForResult(method, call));
  }

  /** Calls a method that returns a boolean. If the method throws, the result is false, which is also its default. */
  boolean flag(String method, Supplier<Boolean> call) {
    return get(method, () -> Future.succeededFuture(call.get())).otherwise(false).result();
  }

  private <T> Future<T> observed(String method, Future<T> response) {
    onNodeThread(() -> context.watch(method, response));
    return response.andThen(result -> onNodeThread(() -> {
      if (result.succeeded()) {
        failingMethods.remove(method);
      } else if (failingMethods.add(method)) {
        context.lines().trouble(method + " has failed", result.cause());
      }
    }));
  }

  /**
   * Runs a task on the node's thread, even after the node has stopped, because close() may fail too. The task is
   * dropped once Vert.x has closed.
   */
  private void onNodeThread(Runnable task) {
    ExceptionSafeCalls.run(context.env().inContext() ? task : () -> context.env().execute(task));
  }
}
