package io.rafty.vertx.service.loop;

/** This server's code cannot read a stored event completely. The message contains no event data. */
public final class UnreadableEventException extends RuntimeException {

  public UnreadableEventException(String message, Throwable cause) {
    super(message, cause);
  }
}
