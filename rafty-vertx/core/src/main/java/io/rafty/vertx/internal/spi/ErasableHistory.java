package io.rafty.vertx.internal.spi;

import java.util.Optional;

/**
 * A built-in state machine that keeps recent changes for its readers. This history can contain deleted data. Servers
 * need not agree on how much of it they keep. Called on the node's thread, and only with the option {@code
 * eraseWithin}.
 */
public interface ErasableHistory {

  /**
   * Drops the history that already existed at the previous call. From the first call on, snapshots omit all history.
   * Changes that the application must still process are neither dropped nor omitted. Never called during a command.
   */
  void eraseHistory();

  /** Why some history remains that the last call of {@link #eraseHistory} should have dropped; empty if none does. */
  default Optional<String> whyHistoryRemains() {
    return Optional.empty();
  }
}
