package io.rafty.vertx.node.events;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftEvent.DiskStalled;
import io.rafty.vertx.RaftEvent.Diverged;
import io.rafty.vertx.RaftEvent.FollowerBack;
import io.rafty.vertx.RaftEvent.FollowerBehind;
import io.rafty.vertx.RaftEvent.FollowerLost;
import io.rafty.vertx.RaftEvent.Isolated;
import io.rafty.vertx.RaftEvent.Removed;
import io.rafty.vertx.RaftEvent.SnapshotStored;
import io.rafty.vertx.RaftEvent.SnapshotsFailing;
import io.rafty.vertx.RaftEvent.StateMachineFailed;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.node.Feature;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.RequestLimits;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.raft.Ready;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a running node tells about itself: it publishes its state after each turn, and reports what happens to its
 * disks, its leader and its followers.
 */
public final class Events implements Feature {

  private final NodeContext context;
  private final RaftCore core;
  private final Announcer announcer;
  private final Supplier<Stream<String>> causes;
  private final CatchUpTracker catchUp;
  private final String id;
  /** How long an election may take, and how long a follower may take to store what the log has. */
  private final long timeout;
  private final Set<String> lost = new HashSet<>();
  private final Set<String> behind = new HashSet<>();
  private Set<String> diverged = Set.of();
  private List<String> setBack = List.of();
  private boolean stalled;
  private boolean removed;
  private boolean isolated;
  private long isolatedFrom = Long.MAX_VALUE;
  private String snapshotTrouble = "";
  private String reportedTrouble = "";
  private String overdue = "";

  /** {@code causes} tells why the last attempts to reach other servers have failed. */
  public Events(NodeContext context, RaftCore core, Announcer announcer, Supplier<Stream<String>> causes) {
    this.context = context;
    this.core = core;
    this.announcer = announcer;
    this.causes = causes;
    this.id = context.options().getNodeId();
    this.timeout = context.options().getMaxElectionTimeout();
    this.catchUp = new CatchUpTracker(context.now(), timeout);
  }

  @Override
  public void turn(Ready ready) {
    publish();
    contact(announcer.latest());
  }

  /** Publishes the state of the protocol, with what else an operator should know. */
  public void publish() {
    NodeState was = announcer.latest();
    NodeState state = explained(core.state());
    announcer.publish(state);
    if (state.role() != was.role() || state.term() != was.term()) {
      know(Stream.empty());
    } else if (!Objects.equals(state.configuration(), was.configuration())) {
      know(state.configuration().everybody().stream().map(Member::id));
    }
  }

  /** The protocol knows what a node waits for, but not why the last attempts have failed. */
  private NodeState explained(NodeState state) {
    String note = state.note().isEmpty() ? overdue.isEmpty() ? snapshotTrouble : overdue
      : state.leaderId().isPresent() ? overdue.isEmpty() ? state.note() : state.note() + "; " + overdue
      : Stream.concat(Stream.of(state.note(), overdue), causes.get()).filter(part -> !part.isEmpty())
        .collect(Collectors.joining("; "));
    return note.equals(state.note()) ? state : new NodeState(state.id(), state.role(), state.term(), state.votedFor(),
      state.leaderId(), state.commitIndex(), state.lastApplied(), state.lastIndex(), state.durableIndex(),
      state.configuration(), state.running(), note);
  }

  /** Reports whether the node is removed, or has known no leader for too long. */
  private void contact(NodeState state) {
    if (removed || !state.running()) {
      return;
    }
    boolean leaderless = state.leaderId().isEmpty() && !state.configuration().members().isEmpty();
    isolatedFrom = leaderless ? Math.min(isolatedFrom, context.now() + timeout) : Long.MAX_VALUE;
    if (core.members().removed()) {
      removed = true;
      report(new Removed(id));
    } else if (isolated != (leaderless && context.now() >= isolatedFrom)) {
      isolated = !isolated;
      report(new Isolated(id, isolated));
    }
  }

  @Override
  public long deadline() {
    return removed || isolated ? Long.MAX_VALUE : isolatedFrom;
  }

  @Override
  public void tick(long now) {
    overdue = context.overdue(now);
    if (stalled != core.diskStalled()) {
      stalled = !stalled;
      report(new DiskStalled(id, stalled));
    }
    if (!reportedTrouble.equals(snapshotTrouble)) {
      reportedTrouble = snapshotTrouble;
      report(new SnapshotsFailing(id, snapshotTrouble));
    }
    List<NodeVitals.Follower> followers = core.followers();
    NodeState state = core.state();
    know(followers.stream().map(NodeVitals.Follower::id));
    followers.forEach(follower -> follower(follower, state.lastIndex(), now));
    core.setBack().stream().filter(m -> !setBack.contains(m)).forEach(context.lines()::setBack);
    setBack = core.setBack();
    catchUp.see(now, state);
  }

  /** The protocol has handled a leader's message. */
  public void heard(AppendEntries request) {
    if (request.clusterId().equals(core.clusterId()) && request.term() == core.term()
      && request.leaderId().name().equals(core.leaderId())) {
      catchUp.heard(request.leaderCommit());
    }
  }

  /** The health of the node, with the figures of the other features. */
  public NodeVitals vitals(RequestLimits requests, long appliedEntries, List<NodeVitals.SnapshotTransfer> transfers) {
    NodeState state = announcer.latest();
    long now = context.now();
    catchUp.see(now, state);
    return new NodeVitals(state, catchUp.leaderlessMillis(now, state), timeout, catchUp.caughtUp(),
      catchUp.leaderCommit(state), core.diskStalled(), core.appliedState().failedAt(), snapshotTrouble, requests.open(),
      requests.bytes(), core.uncommittedBytes(), core.refused(), appliedEntries, core.followers(), transfers,
      context.options().getMaxVoters());
  }

  /** A snapshot is durable. */
  public void snapshotStored(long lastIncludedIndex, boolean fromLeader) {
    snapshotsFail("");
    report(new SnapshotStored(id, lastIncludedIndex, fromLeader));
  }

  /** Why snapshots cannot be stored, in one sentence for the operator; empty if they can. */
  public void snapshotsFail(String why) {
    snapshotTrouble = why;
    context.wake();
  }

  /** Reports the members that begin or cease to differ. */
  public void diverged(SortedMap<String, Long> members) {
    Set<String> known = diverged;
    diverged = members.keySet();
    known.stream().filter(other -> !members.containsKey(other)).forEach(other -> report(new Diverged(id, other, 0)));
    members.entrySet().stream().filter(other -> !known.contains(other.getKey()))
      .forEach(other -> report(new Diverged(id, other.getKey(), other.getValue())));
  }

  /** The state machine has failed at an entry. */
  public void machineFailed(long index, Throwable cause) {
    report(new StateMachineFailed(id, index, cause));
  }

  /** Forgets servers that are no longer members: one that comes back later starts afresh. */
  private void know(Stream<String> members) {
    if (lost.isEmpty() && behind.isEmpty()) {
      return;
    }
    Set<String> ids = members.collect(Collectors.toSet());
    lost.retainAll(ids);
    behind.retainAll(ids);
  }

  private void follower(NodeVitals.Follower follower, long lastIndex, long now) {
    String member = follower.id();
    var health = core.followerHealth().orElseThrow();
    if (!follower.alive()) {
      if (lost.add(member)) {
        report(new FollowerLost(id, member));
      }
    } else if (health.isHealthy(member) && !health.storesSlowly(member)) {
      boolean wasLost = lost.remove(member);
      if (behind.remove(member) || wasLost) {
        report(new FollowerBack(id, member));
      }
    } else if (health.storesSlowly(member) && behind.add(member)) {
      report(new FollowerBehind(id, member, lastIndex - follower.matchIndex()));
    }
  }

  private void report(RaftEvent event) {
    announcer.report(event);
  }
}
