package io.rafty.vertx;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A state machine that takes all waiting commands at once, so that they share one change of thread and one transaction.
 * The node never waits to fill a batch: a batch has what was committed while the previous one was being applied.
 * The first batches are small, and so are those of commands with large results.
 */
public interface BatchStateMachine extends StateMachine {

  /**
   * Applies commands in their order, each seeing the changes of those before it. Called on the node's context; it must
   * not block. Batches are divided differently on each server, so nothing may depend on where one ends.
   *
   * @return completes on any thread, when all commands are applied and have their outcome. A failure is a bug, as in
   *     {@link StateMachine}. The node reports it for the whole batch, and after a restart passes these commands one
   *     by one, to find the one that fails
   */
  Future<Void> apply(CommandBatch batch);

  /** Applies a batch of one command, with the cluster time 0. The node does not call this. */
  @Override
  default Future<Buffer> apply(long index, Buffer command) {
    return apply(index, 0, command);
  }

  /** Applies a batch of one command. The node calls this only for commands that went through a migration. */
  @Override
  default Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    SingleCommand only = new SingleCommand(index, clusterMillis, command, new AtomicReference<>());
    return apply(CommandBatch.of(List.of(only))).compose(applied -> only.outcome());
  }
}
