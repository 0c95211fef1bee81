package io.rafty.vertx.http;

import io.rafty.vertx.Printable;
import io.rafty.vertx.internal.util.Failures;

/**
 * A message or request cannot be understood. The exception says what is wrong, and for binary messages at which byte.
 */
public final class MalformedMessageException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param what one clause that says what is wrong, and where
   */
  public MalformedMessageException(String what) {
    super(Printable.withJoiners(Failures.shorten(String.valueOf(what))));
  }
}
