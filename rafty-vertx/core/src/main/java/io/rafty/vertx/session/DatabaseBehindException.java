package io.rafty.vertx.session;

/** A database lacks what it had synced, and the newest snapshot relies on. */
public final class DatabaseBehindException extends IllegalStateException {

  DatabaseBehindException(String message) {
    super(message);
  }
}
