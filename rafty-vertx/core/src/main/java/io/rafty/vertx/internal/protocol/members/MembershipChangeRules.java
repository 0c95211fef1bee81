package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.protocol.raft.FollowerHealth;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.Progress;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.spi.EntryType;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rules for all membership changes (dissertation, chapter 4): one change at a time, only by a leader that has
 * committed an entry of its own term, and never to a set of voters that could not commit. Before the voters change, a
 * roll call checks that the new voters can commit, unless an operator forces the change.
 */
final class MembershipChangeRules {

  private final Replica replica;
  /** The roll call counts only responses to messages that were sent at this time or later. */
  private long calledAt = Progress.NEVER;
  /**
   * The index of the entry that a voter must store to show that its disk works. The next field has the time at which
   * that entry was appended.
   */
  private long proof;
  private long proofAppendedAt = Progress.NEVER;

  MembershipChangeRules(Replica replica) {
    this.replica = replica;
  }

  /**
   * Rejects a change that would leave the cluster without a voter or, unless it is forced, without a quorum of live
   * voters.
   *
   * @param expected servers that need not have been heard from yet
   */
  void check(List<Member> target, boolean force, Collection<String> expected, Leadership leadership) {
    Configuration after = new Configuration(replica.clusterId(), target);
    for (Member member : target) {
      if (member.readReplica() && member.role().votes() && !replica.configuration().isVoter(member.id())) {
        throw replica.invalid("server '" + member.id() + "' is a read replica, and never votes: it has already joined"
          + " as a non-voter. To give it a vote, restart it without readReplica");
      }
    }
    if (target.stream().noneMatch(member -> member.role() == MemberRole.VOTER && !member.readReplica())) {
      throw replica.invalid("the change would remove the last voter of the cluster");
    }
    FollowerHealth health = leadership.health();
    Predicate<String> alive = id -> expected.contains(id) || health.isAlive(id);
    if (!force && !Quorum.of(after, alive)) {
      if (Quorum.of(after, id -> alive.test(id) || health.mayBeAlive(id))) {
        throw new RejectedException(RejectedException.Reason.CHANGE_IN_PROGRESS, "the leader is new and has not heard"
          + " from " + after.voters().stream().filter(alive.negate()).toList() + " yet: retry a little later",
          replica.selfId());
      }
      throw replica.invalid("of the voters " + after.voters() + " that would remain, "
        + after.voters().stream().filter(alive.negate()).toList() + " have not been heard from recently, and the others"
        + " do not form a quorum: start the unreachable voters, or remove them first");
    }
    Predicate<String> lags = id -> !expected.contains(id) && health.isBehind(id);
    if (!force && !Quorum.of(after, alive.and(lags.negate()))) {
      throw new RejectedException(RejectedException.Reason.CHANGE_NOT_MADE, "of the voters " + after.voters()
        + " that would remain, " + after.voters().stream().filter(lags).toList() + " have not stored all committed"
        + " entries, and the others do not form a quorum: let the lagging voters catch up, check their disks, or remove"
        + " them first",
        replica.selfId());
    }
  }

  /**
   * Runs a roll call of the voters among these members, because a server that responded a moment ago may have failed
   * since. Returns true once a majority of those voters has responded, including every learner that is being promoted.
   * Half of the current voters must respond too: an unresponsive majority can still elect another leader, but not after
   * it has received a change that makes it depend on this leader. The future voters must also show that their disks
   * work.
   */
  boolean answerRollCall(List<Member> members, Leadership leader) {
    leader.wake();
    if (!replica.recent(calledAt)) {
      calledAt = replica.now();
    }
    List<Member> before = voters(replica.configuration().members());
    List<Member> after = voters(members);
    List<Member> missing = missing(after, proofFor(after.stream().map(Member::id).toList(), leader), leader);
    return missing(before, 0, leader).size() < Quorum.majority(before.size())
      && after.size() - missing.size() >= Quorum.majority(after.size())
      && missing.stream().allMatch(member -> replica.configuration().isVoter(member.id()));
  }

  static List<Member> voters(List<Member> members) {
    return members.stream().filter(member -> member.role().votes()).toList();
  }

  /**
   * Returns the entry that these voters must store to show that their disks work. A new entry is appended if necessary,
   * because in an idle cluster, a disk may have stalled long ago unnoticed. Returns 0 if the change adds no dependency
   * on a follower's disk.
   */
  private long proofFor(List<String> voters, Leadership leader) {
    if (voters.equals(replica.configuration().voters()) || voters.equals(List.of(replica.selfId()))) {
      return 0;
    }
    if (proof < leader.firstIndexOfTerm()
      || replica.now() - proofAppendedAt > DerivedProtocolTimeout.PROOF.millis(replica.options())) {
      proofAppendedAt = replica.now();
      proof = leader.appendNoOp();
    }
    return proof;
  }

  private List<Member> missing(List<Member> called, long stored, Leadership leader) {
    return called.stream().filter(voter -> leader.followers().touch(voter.serverId())
      .filter(follower -> !answers(voter, follower, leader.health()) || follower.matchIndex() < stored).isPresent())
      .toList();
  }

  private boolean answers(Member member, Progress follower, FollowerHealth health) {
    follower.call(calledAt);
    return !follower.owesAnswer() && (replica.configuration().isVoter(member.id()) || health.isCaughtUp(member.id()));
  }

  /** True while a roll call is waiting for responses. */
  boolean calling() {
    return replica.recent(calledAt);
  }

  /** True if the voters have had a heartbeat interval to respond to the roll call. */
  boolean hasWaitedForAbsentees() {
    return replica.now() - calledAt >= replica.options().getHeartbeatInterval();
  }

  /**
   * Called when nothing is proposed, so that the next proposal needs new responses. The disk test entry is kept: a
   * learner lags while its slow disk stores that entry, and would otherwise get one test entry after another.
   */
  void suspendRollCall() {
    calledAt = Progress.NEVER;
  }

  /** Ends the roll call, so that the next proposal needs new responses and a new disk test entry. */
  void endRollCall() {
    calledAt = Progress.NEVER;
    proofAppendedAt = Progress.NEVER;
  }

  /**
   * Changes the members in one step if any old and any new majority overlap (dissertation, section 4.1). Otherwise the
   * change uses joint consensus.
   */
  long changeTo(List<Member> members, Leadership leadership) {
    Configuration joint = replica.configuration().jointWith(members);
    List<String> before = joint.outgoingVoters();
    List<String> after = joint.voters();
    boolean oneStep = before.stream().filter(id -> !after.contains(id)).count()
      + after.stream().filter(id -> !before.contains(id)).count() <= 1;
    return change(leadership, oneStep ? joint.afterJoint() : joint);
  }

  long change(Leadership leadership, Configuration configuration) {
    endRollCall();
    return leadership.append(EntryType.CONFIGURATION, configuration.after(replica.configuration()).toBuffer());
  }
}
