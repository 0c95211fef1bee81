package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.NodeEventPublisher;
import io.rafty.vertx.internal.protocol.RaftCore;

/**
 * Tells the state machines when they have applied everything that the cluster had committed before this server started.
 * That happens before a leader evaluates a command, and before any server answers a linearizable read.
 */
final class CatchUpNotifier {

  private final NodeContext context;
  private final RaftCore core;
  private final NodeEventPublisher events;
  private final StateMachineParticipant participant;
  /** The first commit index that a leader has sent. A follower under load may never reach the latest commit index. */
  private long goal;
  private boolean isPending;

  CatchUpNotifier(NodeContext context, RaftCore core, NodeEventPublisher events, StateMachineParticipant participant) {
    this.context = context;
    this.core = core;
    this.events = events;
    this.participant = participant;
    reset();
  }

  /** Called after a restore. */
  void reset() {
    goal = 0;
    isPending = !context.machines().transactional().isEmpty();
  }

  /** Called when the state contains the entries up to {@code index}. Returns true if it has just caught up. */
  boolean applied(long index) {
    if (!isPending || core.appliedState().failedAt() > 0) {
      return false;
    }
    goal = goal == 0 ? events.heardCommitIndex() : goal;
    boolean hasReachedGoal = core.isLeader() || (goal > 0 && index >= goal);
    // a new leader's commit index may be outdated until an entry of its own term is committed
    if (!hasReachedGoal || core.appliedState().snapshotCovers(index + 1)
      || core.snapshots().termAt(index) != core.term()) {
      return false;
    }
    isPending = false;
    participant.caughtUp();
    context.machines().checkCompatibility();
    return true;
  }
}
