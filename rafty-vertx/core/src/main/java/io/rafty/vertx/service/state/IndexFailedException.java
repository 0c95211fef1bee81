package io.rafty.vertx.service.state;

import org.jspecify.annotations.Nullable;

/** The function of an index has failed for an entry, or a unique index has a duplicate that other code has stored. */
public final class IndexFailedException extends UnstorableException {

  private final boolean stored;

  IndexFailedException(String message, @Nullable Throwable cause, boolean stored) {
    super(message);
    initCause(cause);
    this.stored = stored;
  }

  /** True if the entry was in the state before the handler began, so that other code or data cures the failure. */
  public boolean isStored() {
    return stored;
  }
}
