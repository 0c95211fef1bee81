package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the commands of one HTTP request that have taken effect, or still may. */
public final class RouteCommands {

  private static final String KEY = RouteCommands.class.getName();

  private final AtomicInteger count = new AtomicInteger();

  /** Like {@link #track(Future)}, with the count of a route's request. */
  public static <T> Future<T> track(RoutingContext context, Future<T> result) {
    RouteCommands commands = context.get(KEY, new RouteCommands());
    context.put(KEY, commands);
    return commands.track(result);
  }

  /** Counts a command until it has certainly failed. */
  public <T> Future<T> track(Future<T> result) {
    count.incrementAndGet();
    return result.andThen(outcome -> {
      if (outcome.cause() instanceof RejectedException || outcome.cause() instanceof CommandFailedException) {
        count.decrementAndGet();
      }
    });
  }

  /** The failure for the caller of a route whose command may have taken effect. It reveals nothing of the cause. */
  public static UnknownOutcomeException unknownOutcome() {
    return new UnknownOutcomeException("the request may have taken effect. It is safe to retry only with the same"
      + " Idempotency-Key");
  }

  public static boolean mayHaveTakenEffect(RoutingContext context) {
    RouteCommands commands = context.get(KEY);
    return commands != null && commands.mayHaveTakenEffect();
  }

  public boolean mayHaveTakenEffect() {
    return count.get() > 0;
  }
}
