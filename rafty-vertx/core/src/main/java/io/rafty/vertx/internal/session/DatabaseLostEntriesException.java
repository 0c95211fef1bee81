package io.rafty.vertx.internal.session;

/** A state machine's database has lost entries that it had synced, and on which the newest snapshot relies. */
public final class DatabaseLostEntriesException extends IllegalStateException {

  DatabaseLostEntriesException(String message) {
    super(message);
  }
}
