package io.rafty.vertx.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.protocol.raft.Leadership;
import io.rafty.vertx.protocol.raft.Progress;
import io.rafty.vertx.protocol.raft.Replica;
import io.rafty.vertx.quorum.Quorum;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the voters: always with the option maxVoters, and otherwise when servers leave. Since no operator has checked
 * the choice, it takes effect only after a roll call has shown that the new voters are alive.
 */
public final class Seats {

  /** A member counts as present until it has missed so many heartbeats. */
  private static final int MISSED = 3;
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
  private long calledAt = Progress.NEVER;

  Seats(Replica replica) {
    this.replica = replica;
  }

  /** True if the leader alone decides who votes. */
  boolean managed() {
    return replica.options().getMaxVoters() > 0;
  }

  /** The members with better voters, if there are any and they have answered. */
  Optional<List<Member>> improved(Leadership leader) {
    List<Member> members = replica.configuration().members();
    Optional<List<Member>> better = among(members, leader).filter(next -> !next.equals(members));
    if (better.isEmpty()) {
      endRollCall();
    }
    return better.filter(next -> answerRollCall(next, leader));
  }

  /** These members in their new roles. Empty if too few of them are present. */
  Optional<List<Member>> among(List<Member> members, Leadership leader) {
    return seat(members, claim -> claim != Claim.NONE, leader);
  }

  /**
   * The same when the others stop in any case. If a voter is among those, absent voters that would block the rest lose
   * their votes, but only after a roll call: to a leader that was paused, all voters seem absent.
   */
  Optional<List<Member>> amongSurvivors(List<Member> members, Leadership leader) {
    boolean voterGoes = voters(members).size() < replica.configuration().voters().size();
    return among(members, leader).or(() -> seat(members, Claim::present, leader).filter(few -> voterGoes
      && answerRollCall(few, leader) && replica.now() - calledAt >= replica.options().getHeartbeatInterval()));
  }

  private static List<Member> voters(List<Member> members) {
    return members.stream().filter(member -> member.role().votes()).toList();
  }

  private Optional<List<Member>> seat(List<Member> members, Predicate<Claim> eligible, Leadership leader) {
    List<Candidate> candidates = members.stream().map(member -> new Candidate(member, claim(member, leader)))
      .filter(each -> eligible.test(each.claim())).sorted(BEST_FIRST).toList();
    List<Candidate> chosen = Stream.concat(candidates.stream().filter(Candidate::canLead).limit(1), candidates.stream())
      .distinct().limit(count(candidates)).toList();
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

  private Claim claim(Member member, Leadership leader) {
    if (member.id().equals(replica.selfId())) {
      return Claim.LEADER;
    }
    Progress follower = leader.followers().of(member);
    boolean isNew = replica.now() - follower.added() <= patience() && follower.levelAt() == Progress.NEVER;
    if (!member.role().votes()) {
      return ready(follower, leader) ? Claim.READY_LEARNER : isNew ? Claim.NEW_LEARNER : Claim.NONE;
    }
    if (leader.storing().lags(member.id())) {
      return Claim.SILENT_VOTER;
    }
    return present(follower, leader) ? Claim.PRESENT_VOTER : isNew && !follower.failing() ? Claim.NEW_VOTER
      : leader.mayBeAlive(member.id()) ? Claim.LATE_VOTER : Claim.SILENT_VOTER;
  }

  private boolean present(Progress follower, Leadership leader) {
    return leader.since(follower.lastHeard()) <= patience() && !follower.failing();
  }

  private long patience() {
    return MISSED * replica.options().getHeartbeatInterval();
  }

  /** True if a learner is so close to the leader that its vote delays no commit for long (dissertation, 4.2.1). */
  private boolean ready(Progress learner, Leadership leader) {
    return present(learner, leader) && (learner.matchIndex() >= replica.commitIndex()
      || leader.since(learner.levelAt()) <= replica.options().getMinElectionTimeout());
  }

  /**
   * Calls the voters among these members. True once a majority has answered, and every learner that gets a vote: a
   * server that was heard from a moment ago may have failed since. Half of the present voters must answer too. A silent
   * majority can elect another leader, but no longer once it has received a change that makes it depend on this one.
   * Those that will vote must also show that their disks work.
   */
  boolean answerRollCall(List<Member> members, Leadership leader) {
    leader.wake();
    if (calledAt == Progress.NEVER) {
      leader.storing().forgetProof();
    }
    if (!replica.recent(calledAt)) {
      calledAt = replica.now();
    }
    List<Member> before = voters(replica.configuration().members());
    List<Member> after = voters(members);
    long proof = leader.storing().proofFor(after.stream().map(Member::id).toList());
    List<Member> missing = missing(after, proof, leader);
    return missing(before, 0, leader).size() < Quorum.majority(before.size())
      && after.size() - missing.size() >= Quorum.majority(after.size())
      && missing.stream().allMatch(member -> replica.configuration().isVoter(member.id()));
  }

  private List<Member> missing(List<Member> called, long proof, Leadership leader) {
    return called.stream().filter(voter -> leader.followers().touch(voter.serverId())
      .filter(follower -> !answers(follower, leader) || follower.matchIndex() < proof).isPresent()).toList();
  }

  private boolean answers(Progress follower, Leadership leader) {
    follower.call(calledAt);
    return !follower.owesAnswer()
      && (replica.configuration().isVoter(follower.server().name()) || ready(follower, leader));
  }

  /** True while answers are awaited. */
  boolean calling() {
    return replica.recent(calledAt);
  }

  /** The next choice needs answers of its own. */
  void endRollCall() {
    calledAt = Progress.NEVER;
  }
}
