package io.rafty.vertx.node.commands;

import io.rafty.vertx.transaction.CommandHandlerOutcome;

/** Is told about the transactions of a leader. Called on the node's thread. */
public interface TransactionListener {

  /** Called before the first handler of a batch runs. */
  default void beforeBatch(long now) {
  }

  /** The entry of a handler that has thrown an unexpected exception, or has caused a warning, has taken effect. */
  default void committedWithProblem(String machine, CommandHandlerOutcome outcome) {
  }
}
