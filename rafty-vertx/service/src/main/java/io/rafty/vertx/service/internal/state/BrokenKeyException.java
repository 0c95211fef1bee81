package io.rafty.vertx.service.internal.state;

/**
 * Thrown if this code cannot decode a committed key or set element, or would merge it with another key. Unlike an
 * unreadable value, a key cannot be replaced by a placeholder.
 */
public final class BrokenKeyException extends UnstorableException {

  BrokenKeyException(String message) {
    super(message);
  }
}
