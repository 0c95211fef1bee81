package io.rafty.vertx.transaction;

/** The code of this server lacks a field or the class of a stored event. The message has no data of the event. */
public final class UnreadableEventException extends RuntimeException {

  public UnreadableEventException(String message) {
    super(message);
  }
}
