package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.protocol.raft.FollowerHealth;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.internal.protocol.raft.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Proposes the voters: always with the option maxVoters, and otherwise when servers leave.
 * {@link MembershipChangeRules} decides.
 */
final class Seats {

  /** Silence alone never leads to fewer voters: two tolerate no more failures than three of which one is silent. */
  private static final int FEWEST = 3;

  /** Claims to a vote, the best first. A member is new while the leader has had no time to bring it up to date. */
  private enum Claim {
    LEADER, PRESENT_VOTER, NEW_VOTER, LATE_VOTER, READY_LEARNER, NEW_LEARNER, SILENT_VOTER, NONE;

    boolean present() {
      return this != LATE_VOTER && this != SILENT_VOTER && this != NONE;
    }
  }

  private record Candidate(Member member, Claim claim) {
    boolean canLead() {
      return claim.present() && !member.role().witnesses();
    }
  }

  private static final Comparator<Candidate> BEST_FIRST = Comparator.comparing(Candidate::claim)
    .thenComparing(each -> each.member().role().witnesses()).thenComparingInt(each -> -each.member().priority())
    .thenComparingLong(each -> each.member().since());

  private final Replica replica;

  Seats(Replica replica) {
    this.replica = replica;
  }

  /** True if the leader alone decides who votes. */
  boolean managed() {
    return replica.options().getMaxVoters() > 0;
  }

  /** These members in their new roles. Empty if too few of them are present. */
  Optional<List<Member>> among(List<Member> members, FollowerHealth health) {
    return seat(members, claim -> claim != Claim.NONE, health);
  }

  /** These members in their new roles, in which no absent one votes. */
  Optional<List<Member>> amongPresent(List<Member> members, FollowerHealth health) {
    return seat(members, Claim::present, health);
  }

  private Optional<List<Member>> seat(List<Member> members, Predicate<Claim> eligible, FollowerHealth health) {
    List<Candidate> candidates = members.stream().map(member -> new Candidate(member, claim(member, health)))
      .filter(each -> eligible.test(each.claim())).sorted(BEST_FIRST).toList();
    List<Candidate> ranked = Stream.concat(candidates.stream().filter(Candidate::canLead).limit(1), candidates.stream())
      .distinct().toList();
    int count = count(candidates);
    List<Candidate> chosen = ZoneAwareVoters.spread(ranked.stream().filter(each -> each.claim() != Claim.SILENT_VOTER)
        .map(Candidate::member).toList(), count)
      .map(spread -> ranked.stream().filter(each -> spread.contains(each.member())).toList())
      .orElseGet(() -> ranked.stream().limit(count).toList());
    if (chosen.stream().noneMatch(Candidate::canLead)
      || chosen.stream().filter(each -> each.claim().present()).count() < Quorum.majority(chosen.size())) {
      return Optional.empty();
    }
    List<String> voters = chosen.stream().map(each -> each.member().id()).toList();
    return Optional.of(members.stream().map(member -> member.role().votes() == voters.contains(member.id()) ? member
      : member.as(MemberRole.of(!member.role().votes(), member.role().witnesses()))).toList());
  }

  /** One silent voter keeps its vote if no learner can take it. Without two, the cluster tolerates more failures. */
  private int count(List<Candidate> candidates) {
    if (!managed()) {
      return replica.configuration().voters().size();
    }
    int able = (int) candidates.stream().filter(each -> each.claim() != Claim.SILENT_VOTER).count();
    return Configuration.votersAmong(Math.min(candidates.size(), Math.max(FEWEST, able + 1)),
      replica.options().getMaxVoters());
  }

  private Claim claim(Member member, FollowerHealth health) {
    String id = member.id();
    if (id.equals(replica.selfId())) {
      return Claim.LEADER;
    }
    if (member.readReplica()) {
      return Claim.NONE;
    }
    if (!member.role().votes()) {
      return health.isCaughtUp(id) ? Claim.READY_LEARNER : health.isNew(id) ? Claim.NEW_LEARNER : Claim.NONE;
    }
    if (health.isBehind(id) || !health.mayBeAlive(id)) {
      return Claim.SILENT_VOTER;
    }
    return health.isResponsive(id) ? Claim.PRESENT_VOTER
      : health.isNew(id) && !health.isUnreachable(id) ? Claim.NEW_VOTER : Claim.LATE_VOTER;
  }
}
