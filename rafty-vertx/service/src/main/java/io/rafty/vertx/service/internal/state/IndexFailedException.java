package io.rafty.vertx.service.internal.state;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the function of an index has failed for an entry, or if a unique index finds a duplicate that was stored
 * without that index.
 */
public final class IndexFailedException extends UnstorableException {

  private final boolean stored;

  IndexFailedException(String message, @Nullable Throwable cause, boolean stored) {
    super(message);
    initCause(cause);
    this.stored = stored;
  }

  /**
   * True if the entry was in the state before the handler began. Only corrected code or a change of that entry can then
   * fix the failure.
   */
  public boolean isStored() {
    return stored;
  }
}
