package io.rafty.vertx;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A state machine that applies all waiting commands in one call, so that they share one thread switch and one
 * transaction. The node never waits to fill a batch: a batch contains the commands that were committed while the
 * previous batch was being applied. The first batches are small, as are batches of commands with large results.
 *
 * <p>A batch has at most 1,024 commands or about 4 MiB. Its results stay in memory until it ends. If they exceed their
 * share of the heap, further results above 1 KiB can be dropped, and their callers get an unknown outcome.
 */
public interface BatchStateMachine extends TimeAwareStateMachine {

  /**
   * Applies the commands in order; each command sees the changes of the commands before it. Called on the node's
   * context, and must not block. Batch boundaries differ from server to server, so no result may depend on them.
   *
   * @return completes, on any thread, when all commands are applied and have an outcome. A failure is a bug, as in
   *     {@link StateMachine}. The node reports the failure for the whole batch. After a restart, it passes these
   *     commands one by one to find the command that fails
   */
  Future<Void> apply(CommandBatch batch);

  /** Applies a batch of one command. The node calls this only for commands that went through a migration. */
  @Override
  default Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    SingleCommandBatch only = new SingleCommandBatch(index, clusterMillis, command, new AtomicReference<>());
    return apply(CommandBatch.of(List.of(only))).compose(applied -> only.outcome());
  }
}
