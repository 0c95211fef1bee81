package io.rafty.vertx;

import io.rafty.vertx.internal.util.Failures;
import java.util.function.UnaryOperator;

/**
 * The base class of this library's exceptions. Messages are safe to print, even if they quote text from other servers.
 * A message of more than 4,000 characters loses its middle.
 */
public abstract class RaftException extends RuntimeException {

  /** An exception without a cause. */
  protected RaftException(String message) {
    super(Printable.of(Failures.shorten(String.valueOf(message))));
  }

  /** An exception whose message is made printable by {@code escape}. */
  RaftException(UnaryOperator<String> escape, String message) {
    super(escape.apply(Failures.shorten(String.valueOf(message))));
  }

  /** An exception with its cause. */
  protected RaftException(String message, Throwable cause) {
    super(Printable.of(Failures.shorten(String.valueOf(message))), cause);
  }
}
