package io.rafty.vertx.internal.util;

import io.vertx.core.Future;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Calls code that may throw anything: Kotlin and Lombok throw checked exceptions from any method.
 * {@link PendingCallTracker} watches for calls that never end.
 */
public final class ExceptionSafeCalls {

  /** A call that processes one entry of the log. */
  public interface ForEntry<A, T> {
    Future<T> call(A argument, long index);
  }

  private static final String NULL = " has returned null instead of a Future";

  private ExceptionSafeCalls() {
  }

  /** Converts any exception, and a null return value, to a failed Future. */
  public static <T> Future<T> call(Supplier<Future<T>> call) {
    return call("a method", call);
  }

  /**
   * Like {@link #call(Supplier)}, but names the method in the failure. A null result must be caught, because Vert.x
   * never completes a composition that yields null.
   */
  public static <T> Future<T> call(String method, Supplier<Future<T>> call) {
    try {
      Future<T> answer = call.get();
      return answer == null ? Future.failedFuture(new NullPointerException(method + NULL)) : answer;
    } catch (Throwable thrown) {
      return Future.failedFuture(thrown);
    }
  }

  /** Calls a method that must have a result. A Future that completes with null also becomes a failure. */
  public static <T> Future<T> callForResult(String method, Supplier<Future<T>> call) {
    return call(method, call).map(result -> Objects.requireNonNull(result, () -> method + " has completed with null"));
  }

  /** Like {@link #call(Supplier)}, but avoids allocating a lambda for each command. */
  public static <A, T> Future<T> call(ForEntry<A, T> call, A argument, long index) {
    try {
      return Objects.requireNonNull(call.call(argument, index), "apply()" + NULL);
    } catch (Throwable thrown) {
      return Future.failedFuture(thrown);
    }
  }

  /** The result of a call, or {@code otherwise} if it throws or returns null. */
  public static <T> T value(Supplier<T> call, T otherwise) {
    try {
      return Objects.requireNonNull(call.get());
    } catch (Throwable thrown) {
      return otherwise;
    }
  }

  /** Passes a value to a listener or a check, and returns the exception that it has thrown, if any. */
  public static <A> Optional<Throwable> pass(Consumer<A> call, A value) {
    try {
      call.accept(value);
      return Optional.empty();
    } catch (Throwable thrown) {
      return Optional.of(thrown);
    }
  }

  /** Runs a call without a result, and returns what it has thrown. */
  public static Optional<Throwable> run(Runnable call) {
    return pass(Runnable::run, call);
  }
}
