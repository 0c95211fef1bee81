package io.rafty.vertx.service.loop;

import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.snapshots.SnapshotCoordinator;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.transaction.HandlerReplayingStateMachine;
import java.util.List;

/**
 * Detects a {@code Service.of} state that cannot be serialized, long before its first snapshot is due. If a sample of
 * the state looks suspect, one real snapshot confirms and reports the problem. Also logs the warnings about the
 * service's definition.
 */
final class UnsavableStateCheck {

  private static final long INTERVAL_MILLIS = 2000;

  private final NodeContext context;
  private final SnapshotCoordinator snapshots;
  private List<HandlerReplayingStateMachine> services;
  private long checkedCommands;
  private long nextCheck = Long.MIN_VALUE;

  UnsavableStateCheck(NodeContext context, SnapshotCoordinator snapshots) {
    this.context = context;
    this.snapshots = snapshots;
    this.services = context.machines().names().stream().map(context.machines()::named)
      .filter(HandlerReplayingStateMachine.class::isInstance).map(HandlerReplayingStateMachine.class::cast).toList();
    services.forEach(service -> service.warnings().forEach(context.lines()::adviseOnce));
  }

  /** Called at each tick of the node at which no command is being applied. */
  void tick(long now) {
    if (services.isEmpty() || now < nextCheck || checkedCommands == context.machine().commands()) {
      return;
    }
    nextCheck = now + INTERVAL_MILLIS;
    checkedCommands = context.machine().commands();
    if (snapshots.isAble() && services.stream().anyMatch(HandlerReplayingStateMachine::mayBeUnsavable)) {
      // stop checking, so that a false alarm does not cause one snapshot after another
      services = List.of();
      snapshots.request().onSuccess(SnapshotStore.Reader::close);
    }
  }
}
