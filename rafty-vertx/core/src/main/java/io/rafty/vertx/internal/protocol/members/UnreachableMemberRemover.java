package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.protocol.raft.FollowerHealth;
import io.rafty.vertx.internal.protocol.raft.Replica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Proposes the removal of members for the option removeUnreachableAfter. Only non-voters are removed, so the quorum
 * never changes. {@link Seats} and {@link Promotion} decide whether a voter is demoted. They may demote a voter without
 * replacing it, and such a member is not removed.
 */
final class UnreachableMemberRemover {

  private final Replica replica;
  /**
   * When each member was first seen close to the timeout. A grace period starts then, because all members seem
   * unreachable to a leader that was paused.
   */
  private final Map<String, Long> suspectedAt = new TreeMap<>();

  /** For each member, the number of voters when this leader last heard from it as a voter; 0 for a non-voter. */
  private final Map<String, Integer> votersBefore = new TreeMap<>();

  UnreachableMemberRemover(Replica replica) {
    this.replica = replica;
  }

  /** The remaining members after one removal; empty if no member should be removed. */
  Optional<List<Member>> remaining(FollowerHealth health) {
    RaftOptions options = replica.options();
    if (options.getRemoveUnreachableAfter() == 0) {
      return Optional.empty();
    }
    long grace = DerivedProtocolTimeout.ARRIVAL.millis(options);
    long limit = Math.max(options.getRemoveUnreachableAfter(), DerivedProtocolTimeout.GONE.millis(options));
    List<Member> members = replica.configuration().members();
    countVoters(members, health);
    List<String> suspects = members.stream().filter(member -> !member.role().votes()
      && health.unreachedFor(member.id()) >= limit - grace && isReplaced(member)).map(Member::id).toList();
    suspectedAt.keySet().retainAll(suspects);
    return suspects.stream()
      .filter(id -> replica.now() - suspectedAt.computeIfAbsent(id, first -> replica.now()) >= grace).toList().stream()
      .findFirst().map(gone -> members.stream().filter(member -> !member.id().equals(gone)).toList());
  }

  private void countVoters(List<Member> members, FollowerHealth health) {
    // round down to an odd number, because four voters, for example, tolerate no more failures than three
    int voters = (replica.configuration().voters().size() - 1) | 1;
    votersBefore.keySet().removeIf(id -> replica.configuration().member(id).isEmpty());
    for (Member member : members) {
      if (health.isAlive(member.id())) {
        votersBefore.put(member.id(), member.role().votes() ? voters : 0);
      } else if (member.role().votes()) {
        votersBefore.putIfAbsent(member.id(), voters);
      }
    }
  }

  /**
   * True if another voter has taken the place of this learner, or if it had no vote to replace. If an earlier leader
   * has demoted the member, only the current configuration shows whether it was replaced.
   */
  private boolean isReplaced(Member learner) {
    Configuration members = replica.configuration();
    Integer before = votersBefore.get(learner.id());
    int maxVoters = replica.options().getMaxVoters();
    return before != null ? members.voters().size() >= before
      : learner.readReplica() || (maxVoters > 0 && members.voters().size() >= maxVoters)
        || members.members().stream().anyMatch(other -> other.role().votes() && other.since() > learner.since());
  }
}
