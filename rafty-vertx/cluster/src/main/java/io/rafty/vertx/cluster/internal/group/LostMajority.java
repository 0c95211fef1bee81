package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.cluster.internal.group.RollCallResponse.ReplicaInfo;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What a replica in memory does without a majority, given who answers: wait, give up, or found the group anew. */
final class LostMajority {

  private final Self self;
  private final DeadNodeDetector fates;
  private final String group;
  private final boolean continues;
  /** The directory has nothing that can be lost, so it waits only for a while, and then continues in doubt. */
  private final boolean expendable;
  /** Counts from the first roll call, and not from the last contact: this process may have stood still. */
  private Optional<Long> since = Optional.empty();
  private Optional<String> obstacle = Optional.empty();

  LostMajority(Self self, String group) {
    this.self = self;
    this.fates = self.fates();
    this.group = group;
    this.continues = self.continues();
    this.expendable = !group.equals(Group.DATA);
  }

  void regained(Replica<?> own) {
    if (since.isPresent()) {
      fates.reached(own.nodeAddresses());
    }
    since = Optional.empty();
    obstacle = Optional.empty();
  }

  /**
   * True if two clusters of one origin never merge. They come of a node that was wrongly taken for gone, and each may
   * have acknowledged writes that the other lacks.
   */
  boolean keepsForks() {
    return !continues && !expendable;
  }

  /** Why the group is not founded anew, with advice. */
  Optional<String> obstacle() {
    return obstacle;
  }

  /**
   * Why the replica is of no more use, if so.
   *
   * @param best the first in rank of the clusters that have a leader
   */
  Optional<String> reasonToAbandon(Replica<?> own, RollCall roll, Optional<ReplicaInfo> best) {
    since = since.or(() -> Optional.of(self.host().env().now()));
    List<ReplicaInfo> fellows = fellows(own, roll);
    if (fellows.stream().anyMatch(ReplicaInfo::hasLeader)) {
      // Raft reports a removal sooner, unless all members that this replica knew are gone.
      return Optional.of("the leader no longer lists this node as a member").filter(why -> lasts() && fellows.stream()
        .anyMatch(seat -> seat.hasLeader() && !seat.members().isEmpty() && !seat.members().contains(own.id())));
    }
    if (!own.counts()) {
      // A replica knows no cluster while its first snapshot arrives, but it knows the leader.
      return Optional.of("it was not admitted: " + own.node().state().note())
        .filter(why -> fellows.isEmpty() && own.node().state().leaderId().isEmpty()
          && (best.isEmpty() && roll.silent().isEmpty() || lasts()));
    }
    if (keepsForks()) {
      // While the members of this replica may still have a majority, so may writes that the other cluster lacks.
      return successors(own, roll).filter(seat -> seat.hasLeader() && !mayElect(own, seat.cluster(), roll))
        .findFirst().map(seat -> "the cluster continues at " + seat.leader());
    }
    // This node's own answer may still name a leader, if the process stood still during the roll call.
    // In doubt or under CONTINUE, a cluster of the same origin may be a splinter, and this one may soon have a leader.
    return best.filter(seat -> !seat.cluster().equals(own.cluster()))
      .filter(seat -> !continues && seat.isKinOf(own.cluster())
        && (!seat.inDoubt() || lasts() || hasLostMajorityTo(seat.cluster(), own, roll))
        || lasts() && (continues || hasLostMajorityTo(seat.cluster(), own, roll)))
      .map(seat -> "the cluster continues at " + seat.leader());
  }

  /** The replicas of clusters that have gone on in place of this replica's. */
  private Stream<ReplicaInfo> successors(Replica<?> own, RollCall roll) {
    long committed = own.node().state().commitIndex();
    return roll.seats(group).filter(seat -> seat.cluster().mayContinue(own.cluster(), committed));
  }

  private boolean hasLostMajorityTo(ClusterId other, Replica<?> own, RollCall roll) {
    List<String> moved = nodesOf(other, roll);
    return own.configuration().everybody().stream().anyMatch(member -> moved.contains(Replica.nodeId(member.id())))
      && !mayElect(own, other, roll);
  }

  /** False if so many voters are gone, or have moved to the other cluster, that the rest can never elect a leader. */
  private boolean mayElect(Replica<?> own, ClusterId other, RollCall roll) {
    List<String> moved = nodesOf(other, roll);
    List<String> gone = own.configuration().everybody().stream().filter(member -> fates.isGone(member, roll))
      .map(Member::id).toList();
    return Quorum.of(own.configuration(), id -> !moved.contains(Replica.nodeId(id)) && !gone.contains(id));
  }

  private List<String> nodesOf(ClusterId cluster, RollCall roll) {
    return roll.seats(group).filter(seat -> seat.cluster().equals(cluster))
      .map(seat -> Replica.nodeId(seat.memberId())).toList();
  }

  /** Why this replica, and no other, should found the group anew, if so. */
  Optional<String> reasonToContinue(Replica<?> own, RollCall roll) {
    List<ReplicaInfo> fellows = fellows(own, roll);
    Configuration members = own.configuration();
    Predicate<String> answers = id -> id.equals(own.id())
      || fellows.stream().anyMatch(seat -> seat.memberId().equals(id));
    if (!own.counts() || Quorum.of(members, answers) || fellows.stream().anyMatch(ReplicaInfo::hasLeader)
      || !continues && successors(own, roll).findAny().isPresent()) {
      return Optional.empty();
    }
    if (isSoleHeir(own, roll)) {
      return Optional.of("the only other voter is gone");
    }
    List<String> addresses = members.everybody().stream()
      .filter(member -> members.isVoter(member.id()) && !answers.test(member.id())).map(Replica::nodeAddress).toList();
    Optional<String> doubt = fates.splitBrainRisk(roll, false);
    if (doubt.isPresent() && !(lasts() && (continues || expendable && !isMerelySlow(members, answers, roll)))) {
      obstacle = doubt.filter(why -> !continues && !expendable && lasts());
      return Optional.empty();
    }
    ReplicaInfo seat = own.seat(group);
    return Optional.of("the voters at " + addresses + (doubt.isEmpty() ? " are gone" : " do not respond")
        + (expendable ? "" : ". THE LAST WRITES TO THE SHARED DATA MAY BE MISSING, and all locks are lost"))
      .filter(why -> seat.hasNewerLogThan(fellows));
  }

  /** True if the voters that answer, or were heard a moment ago, are a majority. */
  private boolean isMerelySlow(Configuration members, Predicate<String> answers, RollCall roll) {
    List<String> slow = members.everybody().stream()
      .filter(member -> roll.silent().contains(Replica.nodeAddress(member))
        && !fates.silentFor(List.of(Replica.nodeAddress(member)), self.timing().isolationWhenBusy()))
      .map(Member::id).toList();
    return Quorum.of(members, answers.or(slow::contains));
  }

  /** The id with which the group goes on. Under {@code CONTINUE}, the other one of two may have gone on alone. */
  ClusterId next(Replica<?> own, RollCall roll) {
    if (continues) {
      return own.cluster().successor(self.host());
    }
    boolean whole = isSoleHeir(own, roll);
    ClusterId next = whole ? own.cluster().heir(self.host()) : own.cluster().successor(self.host());
    if (expendable) {
      return whole && !own.inDoubt() ? next : next.inDoubt(own.weight());
    }
    return (whole ? next : next.afterGap()).from(own.node().state().lastIndex());
  }

  /**
   * Each of two voters has every committed entry, so nothing is lost if the other one is gone. With a third member, it
   * may have passed votes on first; but not if a leader has since found another server at its address.
   */
  private boolean isSoleHeir(Replica<?> own, RollCall roll) {
    Configuration members = own.configuration();
    return !members.joint() && members.voters().size() == 2 && members.isVoter(own.id())
      && members.members().stream().filter(other -> other.role().votes() && !other.id().equals(own.id()))
        .allMatch(other -> other.address().isEmpty() || members.members().size() == 2 && fates.isGone(other, roll)
          && roll.seats(group).noneMatch(seat -> seat.cluster().precedes(own.cluster()))
          && fellows(own, roll).isEmpty());
  }

  private List<ReplicaInfo> fellows(Replica<?> own, RollCall roll) {
    return roll.seats(group).filter(seat -> seat.cluster().equals(own.cluster()) && !seat.memberId().equals(own.id()))
      .toList();
  }

  private boolean lasts() {
    return since.filter(first -> self.host().env().now() - first >= self.timing().nodeTimeout()).isPresent();
  }
}
