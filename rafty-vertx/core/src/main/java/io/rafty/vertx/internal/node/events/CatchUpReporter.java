package io.rafty.vertx.internal.node.events;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.memory.StateQuotaSizes;
import io.rafty.vertx.internal.protocol.raft.AppliedState;

/** Reports how far a node has come in catching up with its cluster, and reports when it gets nothing any more. */
final class CatchUpReporter {

  private final HealthConditions conditions;
  private final CatchUpTracker tracker;
  private final long stalledMillis;
  private boolean hasCaughtUp;
  private long lastIndex;
  /** When this node last got entries or a chunk of a snapshot, or had no reason to expect any. */
  private long progressAt;

  /** {@code stalledMillis} is the time after which a node that gets nothing needs attention. */
  CatchUpReporter(HealthConditions conditions, CatchUpTracker tracker, long now, long stalledMillis) {
    this.conditions = conditions;
    this.tracker = tracker;
    this.stalledMillis = stalledMillis;
    this.progressAt = now;
  }

  /** Called when a chunk of the leader's snapshot is stored, and more chunks must follow. */
  void received(long now, long bytes) {
    progressAt = now;
    hasCaughtUp = false;
    conditions.setProgress(HealthConditionKind.RECEIVING_SNAPSHOT, "",
      "receiving the leader's snapshot: " + StateQuotaSizes.mebibytes(bytes) + " so far", now);
  }

  /** Called at each tick, after the tracker has seen the state. */
  void tick(long now, NodeState state, AppliedState applied) {
    boolean isReceiving = conditions.has(HealthConditionKind.RECEIVING_SNAPSHOT);
    boolean isRestoring = applied.isRestoring();
    long goal = tracker.leaderCommit(state);
    hasCaughtUp |= tracker.caughtUp() && !isReceiving && !isRestoring;
    // a node that has caught up once and is late again is merely slow, which its lag shows
    if (hasCaughtUp || applied.failedAt() > 0 || isReceiving || isRestoring || state.lastApplied() >= goal) {
      conditions.clear(HealthConditionKind.REPLAYING_LOG, "");
    } else if (tracker.isLate() && state.lastApplied() < state.commitIndex()) {
      conditions.setProgress(HealthConditionKind.REPLAYING_LOG, "",
        "replaying the log: " + state.lastApplied() + " of " + goal + " entries applied", now);
    }
    // a node that is still applying entries, or whose disk has stalled, is itself the cause of the delay
    boolean needsData = applied.awaitsState() ? !isRestoring
      : (isReceiving || state.lastIndex() < goal) && state.lastApplied() >= state.commitIndex();
    boolean waitsForLeader =
      needsData && state.leaderId().isPresent() && !conditions.has(HealthConditionKind.DISK_STALLED);
    progressAt = waitsForLeader && state.lastIndex() == lastIndex ? progressAt : now;
    lastIndex = state.lastIndex();
    conditions.set(HealthConditionKind.CATCH_UP_STALLED, now - progressAt < stalledMillis ? ""
      : "this server is behind, but has received no entries and no part of a snapshot for more than " + stalledMillis
        + " ms: read the leader's status message. Unless the leader is still taking a snapshot, check the network"
        + " between the two servers");
  }
}
