package io.rafty.vertx.node.repair;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.session.DatabaseBehindException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells the failures that a new copy of the data cures from those that it would not. */
public final class BadCopy {

  /** A state machine may pass a failure on as a cause of its own, and causes may form a circle. */
  private static final int MOST_CAUSES = 16;

  private BadCopy() {
  }

  private static Optional<Throwable> in(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MOST_CAUSES)
      .filter(cause -> cause instanceof CorruptLogException || cause instanceof DatabaseBehindException).findFirst();
  }

  public static boolean isCause(Throwable failure) {
    return in(failure).isPresent();
  }

  /** What is wrong, without the advice for a person that the message has. */
  public static String what(Throwable failure) {
    Throwable cause = in(failure).orElse(failure);
    return cause instanceof CorruptLogException damage && !damage.file().isEmpty()
      ? "file " + damage.file() + ", offset " + damage.offset() + ": " + damage.what()
      : String.valueOf(cause.getMessage()).split(": ", 2)[0];
  }
}
