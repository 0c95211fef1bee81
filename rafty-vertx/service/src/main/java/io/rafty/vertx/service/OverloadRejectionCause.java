package io.rafty.vertx.service;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.util.Failures;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Attached as the cause of an overload rejection, so that {@link EventConsumerTracker} can tell which command a
 * consumer needs.
 */
final class OverloadRejectionCause extends RuntimeException {

  private final Class<?> type;

  private OverloadRejectionCause(Class<?> type) {
    super(type.getSimpleName(), null, false, false);
    this.type = type;
  }

  /** Returns the failure of a command, with this cause attached if it is an overload rejection. */
  static Throwable mark(Throwable failure, Command<?> command) {
    // copy the rejection, because several requests may share it
    return failure instanceof RejectedException rejected && rejected.reason() == RejectedException.Reason.OVERLOADED
      ? new RejectedException(rejected.reason(), String.valueOf(rejected.getMessage()), rejected.leaderId(),
        rejected.overloadCause()).initCause(new OverloadRejectionCause(command.getClass())) : failure;
  }

  /** Returns the class of the command whose overload rejection has caused this failure; empty for any other failure. */
  static Optional<Class<?>> in(@Nullable Throwable failure) {
    return Failures.causes(failure)
      .filter(OverloadRejectionCause.class::isInstance).<Class<?>>map(cause -> ((OverloadRejectionCause) cause).type)
      .findFirst();
  }
}
