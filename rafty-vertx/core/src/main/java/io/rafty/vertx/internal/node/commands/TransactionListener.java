package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;

/** Receives notifications about the transactions of a leader. Called on the node's thread. */
public interface TransactionListener {

  /** Called before the first handler of a batch runs. */
  default void beforeBatch(long now) {
  }

  /**
   * Called if a handler has thrown an unexpected exception: when its entry has taken effect, or for a timer, which then
   * causes no entry, during the batch.
   */
  default void handlerFailed(CommandHandlerOutcome.Bug bug) {
  }
}
