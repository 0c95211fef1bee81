package io.rafty.vertx.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.protocol.raft.Leadership;
import io.rafty.vertx.protocol.raft.Progress;
import io.rafty.vertx.protocol.raft.Replica;
import io.rafty.vertx.quorum.Quorum;
import io.rafty.vertx.spi.EntryType;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rules for all changes of members (dissertation, chapter 4): one at a time, only by a leader that has committed an
 * entry of its own term, and never to voters that could not commit.
 */
final class ChangeRules {

  private final Replica replica;
  private final Seats seats;

  ChangeRules(Replica replica, Seats seats) {
    this.replica = replica;
    this.seats = seats;
  }

  boolean caughtUp(Progress learner) {
    return learner.caughtUp(replica.now(), replica.log().lastIndex(), replica.options().getMinElectionTimeout());
  }

  /**
   * Rejects a change that would leave the cluster without a voter or, unless it is forced, without a quorum of live
   * voters.
   *
   * @param expected servers that need not have been heard from yet
   */
  void check(List<Member> target, boolean force, Collection<String> expected, Leadership leadership) {
    Configuration after = new Configuration(replica.clusterId(), target);
    if (target.stream().noneMatch(member -> member.role() == MemberRole.VOTER)) {
      throw replica.invalid("the change would remove the last voter of the cluster");
    }
    Predicate<String> alive = id -> id.equals(replica.selfId()) || expected.contains(id)
      || leadership.heardRecently(id);
    if (!force && !Quorum.of(after, alive)) {
      if (Quorum.of(after, id -> alive.test(id) || leadership.mayBeAlive(id))) {
        throw new RejectedException(RejectedException.Reason.CHANGE_IN_PROGRESS, "the leader is new and has not heard"
          + " from " + after.voters().stream().filter(alive.negate()).toList() + " yet: retry a little later",
          replica.selfId());
      }
      throw replica.invalid("of the voters " + after.voters() + " that would remain, "
        + after.voters().stream().filter(alive.negate()).toList() + " have not been heard from recently, and the others"
        + " do not form a quorum: start them, remove them too, or force the change");
    }
    Predicate<String> lags = id -> !expected.contains(id) && leadership.storing().lags(id);
    if (!force && !Quorum.of(after, alive.and(lags.negate()))) {
      throw new RejectedException(RejectedException.Reason.CHANGE_NOT_MADE, "of the voters " + after.voters()
        + " that would remain, " + after.voters().stream().filter(lags).toList() + " have not stored what is committed,"
        + " and the others do not form a quorum: let them catch up, check their disks, or remove them first",
        replica.selfId());
    }
  }

  /** Takes one step if any two majorities share a server (dissertation, section 4.1), and otherwise two. */
  long changeTo(List<Member> members, Leadership leadership) {
    Configuration joint = replica.configuration().jointWith(members);
    List<String> before = joint.outgoingVoters();
    List<String> after = joint.voters();
    boolean oneStep = before.stream().filter(id -> !after.contains(id)).count()
      + after.stream().filter(id -> !before.contains(id)).count() <= 1;
    return change(leadership, oneStep ? joint.afterJoint() : joint);
  }

  long change(Leadership leadership, Configuration configuration) {
    seats.endRollCall();
    return leadership.append(EntryType.CONFIGURATION, configuration.after(replica.configuration()).toBuffer());
  }
}
