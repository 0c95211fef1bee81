package io.rafty.vertx.internal.node.events;

import io.rafty.vertx.NodeState;

/** Decides whether the node keeps up with its cluster. This takes some time to observe. */
final class CatchUpTracker {

  private final long patience;
  private long leaderAt;
  private long leaderCommit;
  private long goal = Long.MIN_VALUE;
  private long goalAt;
  private boolean late;
  private boolean caughtUp;

  /**
   * Creates a tracker for a node that has not caught up yet.
   *
   * @param patience how long the node may take to apply what is committed, in milliseconds
   */
  CatchUpTracker(long now, long patience) {
    this.leaderAt = now;
    this.patience = patience;
  }

  /** The leader's commit index, which may lie beyond the end of this node's log. The next heartbeat replaces it. */
  void heard(long commitIndex) {
    leaderCommit = commitIndex;
  }

  long heard() {
    return leaderCommit;
  }

  /** Updates the observation. Called at every tick, and whenever the vitals are read. */
  void see(long now, NodeState state) {
    if (state.leaderId().isEmpty()) {
      return;
    }
    leaderAt = now;
    if (!state.isLeader() && leaderCommit == 0) {
      return;
    }
    // A leader knows what is committed only after its first own entry, but its log contains all committed entries.
    long target = state.isLeader() ? state.lastIndex() : Math.max(leaderCommit, state.commitIndex());
    if (goal == Long.MIN_VALUE || state.lastApplied() >= goal) {
      // a node that is behind by a long queue reaches each goal some time, but that is no reason to call it caught up
      caughtUp = (goal != Long.MIN_VALUE && !late) || state.lastApplied() >= target;
      late = false;
      goal = target;
      goalAt = now;
    } else if (now - goalAt > patience) {
      late = true;
      caughtUp = false;
    }
  }

  boolean caughtUp() {
    return caughtUp;
  }

  /** True if the entries that were committed a while ago are still not applied. */
  boolean isLate() {
    return late;
  }

  long leaderCommit(NodeState state) {
    return Math.max(leaderCommit, state.commitIndex());
  }

  long leaderlessMillis(long now, NodeState state) {
    return state.leaderId().isPresent() ? 0 : Math.max(1, now - leaderAt);
  }
}
