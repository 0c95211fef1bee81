package io.rafty.vertx.internal.node;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Like {@link Env#call}, but a call on the context itself does not overtake the calls that are on their way to it.
 * Those may come from the same thread, because an HTTP handler runs on a duplicate of its verticle's context.
 */
public final class CallsInOrder {

  private final Env env;
  private final AtomicInteger scheduled = new AtomicInteger();
  /** True while the work of a call runs. The calls that it makes are part of it, and do not wait for later calls. */
  private boolean isWorking;

  public CallsInOrder(Env env) {
    this.env = env;
  }

  /** Runs work on the context, after all earlier calls. May be called from any thread. */
  public <T> Future<T> call(Supplier<Future<T>> work) {
    if (env.callsAtOnce() && (isWorking || scheduled.get() == 0)) {
      return run(work);
    }
    CallerContextPromise<T> caller = new CallerContextPromise<>(env.promiseForCaller(), Vertx.currentContext());
    scheduled.incrementAndGet();
    return env.execute(() -> {
      scheduled.decrementAndGet();
      run(work).onComplete(caller);
    }, caller.future());
  }

  private <T> Future<T> run(Supplier<Future<T>> work) {
    boolean wasWorking = isWorking;
    isWorking = true;
    try {
      return work.get();
    } finally {
      isWorking = wasWorking;
    }
  }
}
