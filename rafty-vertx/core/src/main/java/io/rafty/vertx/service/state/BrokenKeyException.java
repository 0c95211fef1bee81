package io.rafty.vertx.service.state;

/** This code cannot create a committed key or set element, or would merge it with another. No value can replace it. */
public final class BrokenKeyException extends UnstorableException {

  BrokenKeyException(String message) {
    super(message);
  }
}
