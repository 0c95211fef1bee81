package io.rafty.vertx.service.loop;

import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.machine.NodeParts;
import io.rafty.vertx.node.machine.ParticipatingStateMachine;
import io.rafty.vertx.node.machine.StateMachineParticipant;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The state machine of a {@code Service.of} or {@code Service.create} service. It adds the startup steps for services
 * to its node, and the {@link ServiceParticipant} that all services of the node share.
 */
public interface ServiceMachine extends ParticipatingStateMachine {

  /** Sets the timer for the handlers. A proxy of the test kit ignores it, because its handlers run in virtual time. */
  default void useTimer(HandlerTimer timer) {
  }

  @Override
  default <T> Future<T> aroundRestore(NodeContext context, RecoveredLog log, Optional<SnapshotMeta> snapshot,
                                      Supplier<Future<T>> restore) {
    return new ServiceStartupSteps(context).around(log, snapshot, restore);
  }

  @Override
  default StateMachineParticipant join(NodeParts node) {
    return new ServiceParticipant(node);
  }
}
