package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A consumer's handler with a time limit of its own. */
record TimeLimitedHandler<E>(Service.EventHandler<E> handler, long millis) implements Service.EventHandler<E> {

  /**
   * Longer limits are shortened to this limit, which makes no practical difference, so that a deadline cannot overflow.
   */
  private static final Duration MAX_LIMIT = Duration.ofDays(3650);

  static <E> TimeLimitedHandler<E> of(String name, Duration limit, Service.EventHandler<E> handler) {
    if (Objects.requireNonNull(limit, "timeLimit").compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("the time limit of the consumer '" + MessageText.shown(name)
        + "' is " + limit + "; allowed: 1 ms or more");
    }
    return new TimeLimitedHandler<>(Objects.requireNonNull(handler, "handler"),
      (limit.compareTo(MAX_LIMIT) < 0 ? limit : MAX_LIMIT).toMillis());
  }

  /** Returns the time limit of a handler, or the default limit. The handler is null if this code lacks the consumer. */
  static long millisOf(Service.@Nullable EventHandler<?> handler) {
    return handler instanceof TimeLimitedHandler<?> limited ? limited.millis
      : PendingBackgroundWork.DEFAULT_CALL_MILLIS;
  }

  @Override
  public Future<?> handle(E event, String idempotencyKey) {
    return handler.handle(event, idempotencyKey);
  }
}
