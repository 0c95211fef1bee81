package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Marker;
import io.rafty.vertx.cluster.internal.group.RollCallResponse.ReplicaInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Compares a replica in a data folder with the replicas of other nodes. A copy of a folder that starts behind a
 * partition can give each side a quorum. Both sides keep the id of the cluster, so Raft would mix their logs.
 *
 * <p>A replica gives way only to a side that has a quorum. If both sides have a quorum, their first markers after the
 * fork decide. Those markers never change, so all nodes come to the same result.
 */
final class ForkDetector {

  private final Self self;
  private final Replica<?> own;
  private final MarkerWriter writer;
  private final Consumer<String> giveWay;
  /**
   * The time at which each other leader was first seen, by address. It is cleared when the term changes, or when this
   * replica loses its quorum.
   */
  private final Map<String, Long> otherLeaders = new HashMap<>();
  /**
   * For each follower that names this leader's address but has a different history: the time at which this leader first
   * noticed the difference. Keyed by node id.
   */
  private final Map<String, Long> differingSince = new HashMap<>();
  private List<String> followers = List.of();
  private long term;
  private boolean leads;
  /** The time since which this replica has known of a fork without having a quorum. */
  private Optional<Long> outvotedSince = Optional.empty();
  private Optional<String> forkAt = Optional.empty();

  /**
   * Creates the detector. If this replica must give way, {@code giveWay} receives the address of a node on the side
   * that stays in service.
   */
  ForkDetector(Self self, Replica<?> own, MarkerWriter writer, Consumer<String> giveWay) {
    this.self = self;
    this.own = own;
    this.writer = writer;
    this.giveWay = giveWay;
  }

  private long now() {
    return self.host().env().now();
  }

  /** The address of a node that is known to have a different history. */
  Optional<String> forkAt() {
    return forkAt.filter(address -> !own.hasMajority());
  }

  /** The ids of the members that are accepting entries from this replica. */
  List<String> followers() {
    return followers;
  }

  /** Forgets the signs of a fork that a new term or a quorum has made obsolete, and looks at the followers. */
  void tick() {
    NodeState state = own.node().state();
    if (state.term() != term || !own.hasMajority()) {
      otherLeaders.clear();
      differingSince.clear();
      followers = List.of();
    }
    term = state.term();
    leads = state.isLeader();
    if (own.hasMajority()) {
      outvotedSince = Optional.empty();
      forkAt = Optional.empty();
      if (leads) {
        own.node().vitals().onSuccess(vitals -> {
          followers = vitals.followers().stream().filter(follower -> follower.alive() && follower.matchIndex() > 0)
            .map(NodeVitals.Follower::id).toList();
          writer.markSilences(vitals.followers());
        });
      }
    }
  }

  /**
   * Judges the response to a request that was sent at {@code askedAt}.
   *
   * @param ours the markers that this replica knows to be committed
   * @return false if the other replica may belong to a fork, so that it must get no Raft messages for now
   */
  boolean compare(MarkerHistory ours, String address, RollCallResponse there, long askedAt) {
    Optional<ReplicaInfo> fellow = there.replicaIn(Group.DATA).filter(seat -> seat.cluster().equals(own.cluster()));
    if (fellow.isEmpty() || there.nodeId().equals(self.id())) {
      return true;
    }
    ReplicaInfo seat = fellow.get();
    // A node can have several addresses, and Raft uses the address at which the node has announced itself.
    writer.noteAddress(seat.memberId(), there.folder().map(FolderReport::address).orElse(address));
    Optional<MarkerHistory> theirs = there.folder().flatMap(FolderReport::history);
    Optional<Long> fork = theirs.flatMap(ours::forkFrom);
    if (fork.isPresent()) {
      resolve(address, there, seat, ours.firstFrom(fork.get()), theirs.orElseThrow().firstFrom(fork.get()));
    }
    boolean twoLeaders = seat.hasLeader() && own.leaderAddress().filter(ourLeader -> !ourLeader.equals(seat.leader()))
      .isPresent();
    if (twoLeaders && seat.leads() && fork.isEmpty()) {
      resolveWithoutMarkers(seat.leader(), theirs.isPresent(), askedAt);
    }
    // A leader has all committed entries, so a leader with a shorter log suggests a fork. The markers may not show it
    // yet: the log of an idle side looks like a prefix of the other log until that side writes a marker.
    NodeState state = own.node().state();
    boolean suspect = twoLeaders || (seat.leads() && seat.hasLeader() && seat.lastIndex() < ours.upTo())
      || (state.isLeader() && theirs.filter(history -> history.upTo() > state.lastIndex()).isPresent());
    if (fork.map(index -> ours.firstFrom(index).isEmpty()).orElse(suspect)) {
      writer.markSuspicion();
    }
    return fork.isEmpty() && !suspect;
  }

  private void resolve(String address, RollCallResponse there, ReplicaInfo seat, Optional<Marker> ours,
                       Optional<Marker> theirs) {
    forkAt = Optional.of(address);
    // The same leader address does not prove that there is only one leader: a copy may use its original's name.
    if (own.leaderAddress().filter(seat.leader()::equals).isPresent()) {
      if (seat.leads() && there.folder().filter(leader -> leader.followers().contains(own.id())).isPresent()) {
        // There is no other side: this replica has mixed both logs, because it crashed before it had saved its marker.
        giveWay.accept(address);
        return;
      }
      if (!seat.leads() && mayHaveMixedLogs(there.nodeId(), seat)) {
        return;
      }
    }
    if (!own.hasMajority() && seat.hasLeader()) {
      outvotedSince = outvotedSince.or(() -> Optional.of(now()));
    }
    boolean preferred = ours.isPresent() && theirs.isPresent()
      && Marker.PREFERRED_FIRST.compare(theirs.get(), ours.get()) < 0;
    boolean outvoted = !own.hasMajority() && outvotedSince.filter(since -> now() - since > patience()).isPresent();
    if (seat.hasLeader() && (preferred || outvoted)) {
      giveWay.accept(address);
    }
  }

  /**
   * True if a follower with a different history may just have mixed the logs of both sides, and not follow another
   * leader at the same address. Only the leader can tell these cases apart: a follower with mixed logs either accepts
   * this leader's entries, or soon loses its quorum.
   */
  private boolean mayHaveMixedLogs(String nodeId, ReplicaInfo follower) {
    return !leads || followers.contains(follower.memberId())
      || now() - differingSince.computeIfAbsent(nodeId, first -> now()) <= patience();
  }

  /**
   * Resolves a fork that markers cannot show, because the histories do not overlap. A second leader proves a fork if
   * this replica has kept its quorum in one term for longer than any leader takes to notice that it was deposed.
   */
  private void resolveWithoutMarkers(String leader, boolean canGiveWay, long askedAt) {
    long since = otherLeaders.computeIfAbsent(leader, first -> now());
    boolean loses = canGiveWay ? own.leaderAddress().filter(ours -> ours.compareTo(leader) > 0).isPresent() : leads;
    long observedIn = term;
    if (loses && askedAt - since > patience()) {
      own.confirm().onSuccess(confirmed -> {
        if (own.node().state().term() == observedIn) {
          giveWay.accept(leader);
        }
      });
    }
  }

  /**
   * How long this replica observes a sign of a fork before it acts. That is enough time for several elections, and for
   * the directories of the two sides to merge.
   */
  private long patience() {
    return 2 * self.timing().nodeTimeout();
  }
}
