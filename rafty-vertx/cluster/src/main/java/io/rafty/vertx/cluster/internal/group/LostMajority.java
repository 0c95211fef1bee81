package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.cluster.internal.group.Presence.Seat;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.quorum.Quorum;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What a replica in memory does without a majority, given who answers: wait, give up, or found the group anew. */
final class LostMajority {

  private static final Comparator<Seat> BY_LOG = Comparator.comparingLong(Seat::commitIndex)
    .thenComparingLong(Seat::lastIndex).thenComparing(Seat::memberId);

  private final Self self;
  private final String group;
  private final long nodeTimeout;
  private final boolean continues;
  /** Counts from the first roll call, and not from the last contact: this process may have stood still. */
  private Optional<Long> since = Optional.empty();
  private boolean advised;

  LostMajority(Self self, String group) {
    this.self = self;
    this.group = group;
    this.nodeTimeout = self.options().getNodeTimeout();
    this.continues = self.continues();
  }

  void regained() {
    since = Optional.empty();
    advised = false;
  }

  /**
   * Why the replica is of no more use, if so.
   *
   * @param best the first in rank of the clusters that have a leader
   */
  Optional<String> reasonToAbandon(Replica<?> own, RollCall roll, Optional<Seat> best) {
    since = since.or(() -> Optional.of(self.host().env().now()));
    List<Seat> fellows = fellows(own, roll);
    if (fellows.stream().anyMatch(Seat::hasLeader)) {
      // Raft reports a removal sooner, unless all members that this replica knew are gone.
      return Optional.of("the leader no longer lists it").filter(why -> lasts() && fellows.stream()
        .anyMatch(seat -> seat.hasLeader() && !seat.members().isEmpty() && !seat.members().contains(own.id())));
    }
    if (!own.counts()) {
      // A replica knows no cluster while its first snapshot arrives, but it knows the leader.
      return Optional.of("it was not admitted: " + own.node().state().note())
        .filter(why -> fellows.isEmpty() && own.node().state().leaderId().isEmpty() && (best.isEmpty() || lasts()));
    }
    // This node's own answer may still name a leader, if the process stood still during the roll call.
    // Under CONTINUE, a cluster of the same origin may be a stale splinter, and this one may soon have a leader again.
    return best.filter(seat -> !seat.cluster().equals(own.cluster()))
      .filter(seat -> !continues && seat.cluster().origin().equals(own.cluster().origin())
        || lasts() && (continues || hasLostMajorityTo(seat.cluster(), own, roll)))
      .map(seat -> "the cluster continues at " + seat.leader());
  }

  /** True if so many voters have moved to the other cluster that the rest can never elect a leader. */
  private boolean hasLostMajorityTo(ClusterId other, Replica<?> own, RollCall roll) {
    List<String> moved = roll.seats(group).filter(seat -> seat.cluster().equals(other))
      .map(seat -> Replica.nodeId(seat.memberId())).toList();
    return !Quorum.of(own.configuration(), id -> !moved.contains(Replica.nodeId(id)));
  }

  /** Why this replica, and no other, should found the group anew, if so. */
  Optional<String> reasonToContinue(Replica<?> own, RollCall roll) {
    List<Seat> fellows = fellows(own, roll);
    Configuration members = own.configuration();
    Predicate<String> answers = id -> id.equals(own.id())
      || fellows.stream().anyMatch(seat -> seat.memberId().equals(id));
    if (!own.counts() || Quorum.of(members, answers) || fellows.stream().anyMatch(Seat::hasLeader)) {
      return Optional.empty();
    }
    List<Member> missing = members.everybody().stream().filter(member -> !answers.test(member.id())).toList();
    if (isSoleHeir(own, roll)) {
      return Optional.of("the only other node was restarted");
    }
    if (!lasts()) {
      return Optional.empty();
    }
    List<String> addresses = missing.stream().filter(member -> members.isVoter(member.id()))
      .map(Replica::nodeAddress).toList();
    if (!continues && !advised) {
      advised = true;
      self.host().log(Env.Level.WARNING, "group '" + group + "' has no majority without the nodes at " + addresses
        + ", and waits for them. " + (members.everybody().size() == 2
        ? "If the other node was killed, start it again at the same address. Failing that," : "If they were killed,")
        + " stop all remaining nodes, then start them again, which loses the shared data unless it is in a"
        + " 'dataFolder'. See also option 'onLostMajority'");
    }
    return Optional.of("the nodes at " + addresses + " do not answer, and option 'onLostMajority' is CONTINUE")
      .filter(why -> continues && fellows.stream().allMatch(seat -> BY_LOG.compare(seat, own.seat(group)) < 0));
  }

  /** Under {@code CONTINUE}, the other one of two may have gone on alone before it was restarted. */
  boolean hasWholeLog(Replica<?> own, RollCall roll) {
    return !continues && isSoleHeir(own, roll);
  }

  /**
   * Each of two voters has every committed entry, so nothing is lost if the other one is certainly gone. With a third
   * member, it may have passed votes on first; but not if a leader has since found another server at its address.
   */
  private boolean isSoleHeir(Replica<?> own, RollCall roll) {
    Configuration members = own.configuration();
    return !members.joint() && members.voters().size() == 2 && members.isVoter(own.id())
      && members.members().stream().filter(other -> other.role().votes() && !other.id().equals(own.id()))
        .allMatch(other -> other.address().isEmpty() || members.members().size() == 2
          && wasRestarted(other, own.cluster(), roll));
  }

  /** True if another process has taken the member's address, and belongs to no cluster or to an unrelated one. */
  private boolean wasRestarted(Member member, ClusterId cluster, RollCall roll) {
    return Optional.ofNullable(roll.answers().get(Replica.nodeAddress(member)))
      .filter(there -> !Replica.nodeId(member.id()).equals(there.nodeId())
        && there.seat(group).filter(seat -> seat.cluster().origin().equals(cluster.origin())).isEmpty()).isPresent();
  }

  private List<Seat> fellows(Replica<?> own, RollCall roll) {
    return roll.seats(group).filter(seat -> seat.cluster().equals(own.cluster()) && !seat.memberId().equals(own.id()))
      .toList();
  }

  private boolean lasts() {
    return since.filter(first -> self.host().env().now() - first >= nodeTimeout).isPresent();
  }
}
