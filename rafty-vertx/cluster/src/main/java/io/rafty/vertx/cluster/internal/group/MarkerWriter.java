package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Cause;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Marker;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides when a leader adds a marker to the {@link MarkerHistory}, and writes that marker to the log. */
final class MarkerWriter {

  private final Self self;
  private final Replica<?> own;
  /** While this replica leads: when a marker is due for each follower that is silent. */
  private final Map<String, Long> silences = new HashMap<>();
  /**
   * When each follower last had a vote, for up to a node timeout. A learner may get that vote before the follower
   * counts as silent, and the follower then still believes that it votes.
   */
  private final Map<String, Long> lastSeenVoting = new HashMap<>();
  private long term;
  private long termBegin;
  private boolean leads;
  /** The last time that a data folder was seen at an address other than its address in the configuration. */
  private Optional<Long> movedAt = Optional.empty();
  /** The cause of the marker that this replica has yet to commit as the leader of {@link #term}. */
  private Optional<Cause> due = Optional.empty();
  private Future<?> marking = Future.succeededFuture();
  private long nextSuspicion;

  MarkerWriter(Self self, Replica<?> own) {
    this.self = self;
    this.own = own;
    this.nextSuspicion = now();
  }

  private long now() {
    return self.host().env().now();
  }

  /** Writes the marker that is due. Must be called before a new leader's quorum is confirmed. */
  void tick() {
    NodeState state = own.node().state();
    noteAddress(state.id(), self.address());
    if (state.term() != term || state.isLeader() != leads) {
      term = state.term();
      leads = state.isLeader();
      termBegin = state.lastIndex();
      silences.clear();
      boolean moved = movedAt.filter(time -> !own.confirmedAfter(time)).isPresent();
      due = leads ? Optional.of(moved ? Cause.MOVE : Cause.ELECTION) : Optional.empty();
    }
    due.filter(cause -> marking.isComplete()).ifPresent(this::write);
  }

  /** Records the address at which the folder of a member was seen. */
  void noteAddress(String memberId, String address) {
    Optional<Member> member = own.configuration().member(memberId);
    if (member.filter(logged -> !Replica.nodeAddress(logged).equals(address)).isPresent()) {
      movedAt = Optional.of(now());
    }
  }

  /**
   * Schedules a marker when a voter has been silent for a node timeout. That voter may be forming the other side of a
   * fork, while this side holds no election and so writes no marker. Without a marker, the other side could overwrite
   * this side's writes on a replica that has restarted.
   *
   * <p>Waiting for a node timeout keeps a cluster that is merely busy from filling its limited history, and gives a
   * leader that is cut off the time to step down first.
   */
  void markSilences(List<NodeVitals.Follower> members) {
    members.stream().map(NodeVitals.Follower::id).filter(own.configuration()::isVoter)
      .forEach(id -> lastSeenVoting.put(id, now()));
    lastSeenVoting.values().removeIf(time -> now() - time > self.timing().nodeTimeout());
    // A follower that has not responded since the election needs no marker beyond the marker of that election.
    List<String> silent = members.stream().filter(follower -> !follower.alive() && follower.matchIndex() > 0)
      .map(NodeVitals.Follower::id).filter(id -> silences.containsKey(id) || lastSeenVoting.containsKey(id)).toList();
    silences.keySet().retainAll(silent);
    for (String id : silent) {
      if (now() >= silences.computeIfAbsent(id, first -> now() + self.timing().nodeTimeout()) && leads) {
        silences.put(id, Long.MAX_VALUE);
        due = due.or(() -> Optional.of(Cause.SUSPICION));
      }
    }
  }

  /** Schedules a marker because another replica may belong to a fork, unless one was requested a moment ago. */
  void markSuspicion() {
    if (leads && due.isEmpty() && now() >= nextSuspicion) {
      nextSuspicion = now() + self.timing().answer();
      due = Optional.of(Cause.SUSPICION);
    }
  }

  private void write(Cause cause) {
    long writtenIn = term;
    Marker marker = new Marker(0, cause, term, termBegin, self.host().wallClock(),
      self.host().env().random().nextInt());
    marking = own.node().machine(MarkerStateMachine.NAME).request(MarkerStateMachine.command(marker))
      .onSuccess(committed -> due = term == writtenIn ? Optional.empty() : due);
  }
}
