package io.rafty.vertx;

import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Waits in tests for a result or a condition. There is no limit here: all tests share one, in {@code
 * junit-platform.properties}, which only a test that hangs should reach.
 */
public final class Waiting {

  /** For timeout options in milliseconds, where a test needs an answer. */
  public static final long HANGS = 600_000;

  private static final long POLL_MILLIS = 20;

  private Waiting() {
  }

  /**
   * Returns the result of a future. A failure was thrown on an event loop, and its stack trace does not show the test;
   * so this appends the lines of the test.
   */
  public static <T> T await(Future<T> future) {
    try {
      return future.await();
    } catch (Throwable failure) {
      failure.setStackTrace(Stream.concat(Stream.of(failure.getStackTrace()),
        Stream.of(new Throwable().getStackTrace()).skip(1)).toArray(StackTraceElement[]::new));
      throw failure;
    }
  }

  /**
   * Repeats a request until it is not rejected: when the machine stalls, a cluster may have no leader for a moment. A
   * server that rejects a request has certainly not carried it out.
   */
  public static <T> T answer(Supplier<Future<T>> request) {
    AtomicReference<Future<T>> asked = new AtomicReference<>();
    until("an answer", () -> {
      asked.set(request.get());
      return !(asked.get().transform(end -> Future.succeededFuture(end.cause())).await() instanceof RejectedException);
    });
    return await(asked.get());
  }

  /** Checks a condition until it is true. If the test reaches its time limit, the failure says what it waited for. */
  public static void until(String what, BooleanSupplier condition) {
    try {
      while (!condition.getAsBoolean()) {
        CompletableFuture.runAsync(() -> { }, CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS))
          .get();
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError("waited in vain: " + what, e);
    }
  }
}
