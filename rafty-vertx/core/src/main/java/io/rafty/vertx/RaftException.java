package io.rafty.vertx;

import java.util.function.UnaryOperator;

/**
 * The base class of this library's exceptions. Messages are safe to print, even if they quote text from other servers.
 */
public abstract class RaftException extends RuntimeException {

  /** An exception without a cause. */
  protected RaftException(String message) {
    super(Printable.of(String.valueOf(message)));
  }

  /** An exception whose message is made printable by {@code escape}. */
  RaftException(UnaryOperator<String> escape, String message) {
    super(escape.apply(String.valueOf(message)));
  }

  /** An exception with its cause. */
  protected RaftException(String message, Throwable cause) {
    super(Printable.of(String.valueOf(message)), cause);
  }
}
