package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** On the leader of a group: removes the members that it has missed for the node timeout. */
public final class Reaper {

  /** As many as one {@link MembershipChange} can name. */
  private static final int MOST_AT_ONCE = 100;

  private final Host host;
  private final Timing timing;
  private final Function<List<String>, Future<?>> expel;
  private final Map<String, Long> missedSince = new TreeMap<>();
  private Set<String> previouslyListed = Set.of();
  private long term;
  private Future<?> expulsion = Future.succeededFuture();
  private Future<?> removal = Future.succeededFuture();

  /** {@code expel} takes dead members out of the group's state. */
  public Reaper(Self self, Function<List<String>, Future<?>> expel) {
    this.host = self.host();
    this.timing = self.timing();
    this.expel = expel;
  }

  /** {@code listed} are the members in the group's state, which Raft may have removed already. */
  public void tick(Replica<?> own, Supplier<List<String>> listed) {
    NodeState state = own.node().state();
    if (!state.isLeader() || !own.hasMajority() || state.term() != term) {
      term = state.term();
      missedSince.clear();
      return;
    }
    own.node().vitals().onSuccess(vitals -> {
      List<String> inState = listed.get();
      List<String> dead = dead(vitals, inState);
      List<String> stillListed = dead.stream().filter(inState::contains).toList();
      if (!stillListed.isEmpty() && expulsion.isComplete()) {
        expulsion = stillLeads(own, state).compose(sure -> expel.apply(stillListed));
      }
      List<String> members = dead.stream().filter(id -> !inState.contains(id)).limit(MOST_AT_ONCE).toList();
      if (!members.isEmpty() && removal.isComplete()) {
        removal = stillLeads(own, state)
          .compose(sure -> own.node().changeMembers(new MembershipChange(Map.of(), members, false)));
      }
    });
  }

  /** A leader that has stood still may have a successor, which would carry out its verdict on nodes that are back. */
  private static Future<Void> stillLeads(Replica<?> own, NodeState then) {
    return own.confirm()
      .expecting(current -> own.node().state().isLeader() && own.node().state().term() == then.term());
  }

  private List<String> dead(NodeVitals vitals, List<String> listed) {
    Set<String> missed = new HashSet<>(listed);
    missed.remove(vitals.state().id());
    for (NodeVitals.Follower follower : vitals.followers()) {
      if (follower.alive()) {
        missed.remove(follower.id());
      } else {
        missed.add(follower.id());
      }
    }
    long now = host.env().now();
    missedSince.keySet().retainAll(missed);
    // A node can enroll again while Raft is removing it, and then never counts as alive. It believes that it is back,
    // so it needs the whole timeout again to notice its isolation.
    listed.stream().filter(id -> !previouslyListed.contains(id)).forEach(missedSince::remove);
    previouslyListed = Set.copyOf(listed);
    // Raft takes a follower for alive until it has been silent for an election timeout. A node that is no follower
    // may have been in contact until just now.
    vitals.followers().stream().filter(follower -> !follower.alive())
      .forEach(follower -> missedSince.putIfAbsent(follower.id(), now - timing.answer()));
    missed.forEach(id -> missedSince.putIfAbsent(id, now));
    return missedSince.keySet().stream().filter(id -> now - missedSince.get(id) >= timing.nodeTimeout()).toList();
  }
}
