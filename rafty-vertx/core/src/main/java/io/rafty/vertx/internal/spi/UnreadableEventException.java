package io.rafty.vertx.internal.spi;

/** This server's code cannot read a stored event completely. The message contains no event data. */
public final class UnreadableEventException extends IllegalArgumentException {

  public UnreadableEventException(String message, Throwable cause) {
    super(message, cause);
  }
}
