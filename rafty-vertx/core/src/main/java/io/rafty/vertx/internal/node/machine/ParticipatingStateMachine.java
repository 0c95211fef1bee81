package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.session.Machines;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A state machine of the library that takes part in the start and in the loop of its node. The node asks only the first
 * such state machine, whose participant acts for all of them, because they share log entries and limits.
 */
public interface ParticipatingStateMachine {

  /** The state machine that a node must ask, or a stand-in that does nothing. */
  static ParticipatingStateMachine among(Machines machines) {
    return machines.names().stream().map(machines::named).filter(ParticipatingStateMachine.class::isInstance)
      .map(ParticipatingStateMachine.class::cast).findFirst().orElse(new ParticipatingStateMachine() { });
  }

  /** Wraps the step in which a starting node restores its state from the snapshot. */
  default <T> Future<T> aroundRestore(NodeContext context, RecoveredLog log, Optional<SnapshotMeta> snapshot,
                                      Supplier<Future<T>> restore) {
    return restore.get();
  }

  /** Creates the participant for one run of the node. */
  default StateMachineParticipant join(NodeParts node) {
    return ready -> { };
  }
}
