package io.rafty.vertx.transaction;

/** This server's code lacks the class of a stored event, or one of its fields. The message contains no event data. */
public final class UnreadableEventException extends RuntimeException {

  public UnreadableEventException(String message) {
    super(message);
  }
}
