package io.rafty.vertx.internal.node;

import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Passes a result from the node's thread back to a caller. The caller's handlers run in a separate task, because the
 * node may be in the middle of a turn on the same thread.
 */
public class CallerContextPromise<T> implements Completable<T> {

  private final Promise<T> promise;
  private final @Nullable Context caller;

  /** Wraps a promise. {@code caller} is null if the caller has no context, or if its handlers may run at once. */
  public CallerContextPromise(Promise<T> promise, @Nullable Context caller) {
    this.promise = promise;
    this.caller = caller;
  }

  public Future<T> future() {
    return promise.future();
  }

  @Override
  public void complete(@Nullable T result, @Nullable Throwable failure) {
    try {
      if (caller != null) {
        caller.runOnContext(nothing -> end(result, failure));
        return;
      }
    } catch (RejectedExecutionException closed) {
      // the caller's context is closed, so the result is given on this thread
    }
    end(result, failure);
  }

  /** The context on which the result must be delivered, in a separate task; null if it is delivered at once. */
  protected final @Nullable Context caller() {
    return caller;
  }

  /** Completes the promise, and so runs the caller's handlers. */
  protected void end(@Nullable T result, @Nullable Throwable failure) {
    try {
      if (failure == null) {
        promise.tryComplete(result);
      } else {
        promise.tryFail(failure);
      }
    } catch (RejectedExecutionException closed) {
      // handlers that belong to the closed context can no longer run
    }
  }
}
