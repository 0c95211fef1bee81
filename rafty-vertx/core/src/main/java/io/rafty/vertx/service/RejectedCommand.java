package io.rafty.vertx.service;

import io.rafty.vertx.RejectedException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cause of a rejection for overload. It tells {@link Consumers} which command a consumer needs. */
final class RejectedCommand extends RuntimeException {

  /** Causes may form a cycle. */
  private static final int MAX_CAUSES = 16;

  private final Class<?> type;

  private RejectedCommand(Class<?> type) {
    super(type.getSimpleName(), null, false, false);
    this.type = type;
  }

  /** The failure of a command, with this cause if it is a rejection for overload. */
  static Throwable mark(Throwable failure, Command<?> command) {
    // a copy, since several requests may share a rejection
    return failure instanceof RejectedException rejected && rejected.reason() == RejectedException.Reason.OVERLOADED
      ? new RejectedException(rejected.reason(), String.valueOf(rejected.getMessage()), rejected.leaderId())
        .initCause(new RejectedCommand(command.getClass())) : failure;
  }

  /** The class of the command whose rejection has caused a failure. */
  static Optional<Class<?>> in(@Nullable Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES)
      .filter(RejectedCommand.class::isInstance).<Class<?>>map(cause -> ((RejectedCommand) cause).type).findFirst();
  }
}
