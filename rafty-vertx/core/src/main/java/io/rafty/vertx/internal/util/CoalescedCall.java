package io.rafty.vertx.internal.util;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Lets concurrent callers share one call, so that they cannot flood its target. May be called from any thread. */
public final class CoalescedCall<T> {

  private final Supplier<Future<T>> call;
  private final AtomicReference<Future<T>> latest = new AtomicReference<>(Future.succeededFuture());

  public CoalescedCall(Supplier<Future<T>> call) {
    this.call = call;
  }

  /** The result of the call in flight, or else of a new call. */
  @SuppressWarnings("ReferenceEquality")
  public Future<T> get() {
    Promise<T> fresh = Promise.promise();
    Future<T> shared = latest.updateAndGet(last -> last.isComplete() ? fresh.future() : last);
    if (shared == fresh.future()) {
      ExceptionSafeCalls.call(call).onComplete(fresh);
    }
    return shared;
  }
}
