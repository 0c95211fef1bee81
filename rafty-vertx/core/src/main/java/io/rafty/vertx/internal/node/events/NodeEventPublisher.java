package io.rafty.vertx.internal.node.events;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftEvent.SnapshotStored;
import io.rafty.vertx.RaftEvent.StateMachineFailed;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntries;
import java.util.List;
import java.util.Map;

/** Publishes the state and the conditions of a running node after each turn. */
public final class NodeEventPublisher implements NodeLoopParticipant {

  private final NodeContext context;
  private final RaftCore core;
  private final Announcer announcer;
  private final HealthConditions conditions;
  private final CatchUpTracker catchUp;
  private final CatchUpReporter catchUpProgress;
  private final String id;
  /** How long an election may take. */
  private final long timeout;
  private long isolatedFrom = Long.MAX_VALUE;

  public NodeEventPublisher(NodeContext context, RaftCore core, Announcer announcer) {
    this.context = context;
    this.core = core;
    this.announcer = announcer;
    this.conditions = announcer.conditions();
    this.id = context.options().getNodeId();
    this.timeout = context.options().getMaxElectionTimeout();
    this.catchUp = new CatchUpTracker(context.now(), timeout);
    this.catchUpProgress = new CatchUpReporter(conditions, catchUp, context.now(), context.callTimeout());
  }

  @Override
  public void turn(Ready ready) {
    publish();
    updateContactConditions(announcer.latest());
  }

  /** Publishes the protocol state, together with the conditions. */
  public void publish() {
    core.describe(conditions);
    announcer.publish(core.state(conditions.note(!core.leaderId().isEmpty())));
  }

  /** True if the node is in its normal state, and nothing but its indexes has changed since it was last published. */
  public boolean isSteady() {
    return conditions.isNormal() && announcer.latest().note().isEmpty() && core.isAsIn(announcer.latest());
  }

  /** The fast path for a turn while the node is steady. A new condition is noticed at the next heartbeat or tick. */
  public void publishIndexes(Ready ready) {
    NodeState state = core.withIndexes(announcer.latest());
    // applying may have published a note earlier in this turn
    assert context.isEventful() || !state.running() || state.equals(core.state(state.note()))
      : "a steady node has changed";
    announcer.publishIndexes(state);
  }

  /** Updates the conditions for a node that was removed, or has had no leader for too long. */
  private void updateContactConditions(NodeState state) {
    if (conditions.has(HealthConditionKind.REMOVED) || !state.running()) {
      return;
    }
    boolean leaderless = state.leaderId().isEmpty() && !state.configuration().members().isEmpty();
    isolatedFrom = leaderless ? Math.min(isolatedFrom, context.now() + timeout) : Long.MAX_VALUE;
    if (core.members().removed()) {
      conditions.set(HealthConditionKind.REMOVED, "this server is no longer a member");
    } else {
      conditions.set(HealthConditionKind.ISOLATED,
        context.now() >= isolatedFrom ? "this server has lost contact with the majority" : "");
    }
    announcer.publishConditions();
  }

  @Override
  public long deadline() {
    return conditions.has(HealthConditionKind.REMOVED) || conditions.has(HealthConditionKind.ISOLATED) ? Long.MAX_VALUE
      : isolatedFrom;
  }

  @Override
  public void tick(long now) {
    conditions.set(HealthConditionKind.CALL_OVERDUE, context.overdue(now));
    core.describeFollowers(conditions);
    NodeState state = core.state();
    catchUp.see(now, state);
    catchUpProgress.tick(now, state, core.appliedState());
  }

  /** Called after the protocol has handled a leader's message. */
  public void onLeaderMessage(AppendEntries request) {
    if (request.clusterId().equals(core.clusterId()) && request.term() == core.term()
      && request.leaderId().name().equals(core.leaderId())) {
      catchUp.heard(request.leaderCommit());
    }
  }

  /** The commit index in the last message of a leader, which may lie beyond the end of this log; 0 at first. */
  public long heardCommitIndex() {
    return catchUp.heard();
  }

  /** The health of the node, with the figures of the other features. */
  public NodeVitals vitals(RequestLimits requests, long appliedEntries, List<NodeVitals.SnapshotTransfer> transfers) {
    NodeState state = announcer.latest();
    long now = context.now();
    catchUp.see(now, state);
    return new NodeVitals(state, catchUp.leaderlessMillis(now, state), timeout, catchUp.caughtUp(),
      catchUp.leaderCommit(state), conditions.has(HealthConditionKind.DISK_STALLED), core.appliedState().failedAt(),
      conditions.detail(HealthConditionKind.SNAPSHOTS_FAILING, ""), requests.open(),
      requests.bytes(), core.uncommittedBytes(), core.refused(), appliedEntries, core.followers(), transfers,
      context.options().getMaxVoters());
  }

  /** Reports how many bytes of the leader's snapshot have arrived, if it is not complete yet. */
  public void receivingSnapshot(long bytes) {
    catchUpProgress.received(context.now(), bytes);
  }

  /** Called when the leader's snapshot is complete, or was given up. */
  public void stoppedReceivingSnapshot() {
    conditions.clear(HealthConditionKind.RECEIVING_SNAPSHOT, "");
  }

  /** Called when a snapshot has become durable. */
  public void snapshotStored(long lastIncludedIndex, boolean fromLeader) {
    announcer.report(new SnapshotStored(id, lastIncludedIndex, fromLeader));
    snapshotsFail("");
  }

  /** Reports why snapshots cannot be stored, in one sentence for the operator. An empty reason clears the report. */
  public void snapshotsFail(String why) {
    conditions.set(HealthConditionKind.SNAPSHOTS_FAILING, why);
    context.wake();
  }

  /** Reports that the snapshots are not durable, although the log may be. */
  public void snapshotsNotDurable() {
    conditions.set(HealthConditionKind.SNAPSHOTS_NOT_DURABLE,
      "the snapshots are in memory, but the log may be durable, so"
      + " the log grows without limit, and this server cannot restart once it has received a leader's snapshot: use a"
      + " durable SnapshotStore such as FileSnapshots. If the log is also in memory only, override Log.inMemory() to"
      + " return true");
  }

  /** Reports the members whose state differs, each with the first entry after which the difference is known. */
  public void diverged(Map<String, Long> members) {
    conditions.subjects(HealthConditionKind.DIVERGED).stream().filter(other -> !members.containsKey(other))
      .forEach(other -> conditions.clear(HealthConditionKind.DIVERGED, other));
    members.forEach((other, index) ->
      conditions.set(HealthConditionKind.DIVERGED, other, "its state differs from others", index));
    announcer.publishConditions();
  }

  /** Reports that the state machine has failed at an entry. */
  public void machineFailed(long index, Throwable cause) {
    announcer.report(new StateMachineFailed(id, index, cause));
  }
}
