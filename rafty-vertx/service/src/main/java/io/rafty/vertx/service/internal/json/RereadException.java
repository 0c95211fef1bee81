package io.rafty.vertx.service.internal.json;

/** Thrown if reading a value does not return what was written. The message names types and fields, but no values. */
public final class RereadException extends IllegalArgumentException {

  RereadException(String message) {
    super(message);
  }

  RereadException(String message, Throwable cause) {
    super(message, cause);
  }
}
