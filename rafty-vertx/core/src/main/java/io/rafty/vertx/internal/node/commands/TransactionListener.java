package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;

/** Receives notifications about the transactions of a leader. Called on the node's thread. */
public interface TransactionListener {

  /** Called before the first handler of a batch runs. */
  default void beforeBatch(long now) {
  }

  /** Called when an entry has taken effect, if its handler has thrown an unexpected exception or caused a warning. */
  default void committedWithProblem(String machine, CommandHandlerOutcome outcome) {
  }

  /** Called during a batch if the handler of a timer has failed, which causes no entry. */
  default void timerFailed(CommandHandlerOutcome.Bug bug) {
  }
}
