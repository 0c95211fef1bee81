package io.rafty.vertx.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.protocol.raft.Leadership;
import io.rafty.vertx.protocol.raft.Replica;
import io.rafty.vertx.protocol.raft.Storing;
import io.rafty.vertx.quorum.Quorum;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Who votes without the option maxVoters: votes move reluctantly, since operators choose the voters. */
final class Promotion {

  private final Replica replica;
  private final ChangeRules rules;

  Promotion(Replica replica, ChangeRules rules) {
    this.replica = replica;
    this.rules = rules;
  }

  /**
   * Gives a vote to a learner that has caught up (dissertation, section 4.2.1). Since no operator has asked for this,
   * servers that come and go must not cost the others their majority. The learner replaces a voter that is gone; if
   * none is gone, it becomes an additional voter. If there are enough voters already, it replaces one that joined
   * later, so that servers that are restarted do not lose their votes to temporary ones.
   */
  Optional<Configuration> next(Leadership leadership) {
    Configuration now = replica.configuration();
    List<Member> learners = now.members().stream()
      .filter(member -> !member.role().votes() && leadership.heardRecently(member.id()))
      .sorted(Comparator.comparing(Member::since)).toList();
    for (Member learner : learners) {
      Optional<Configuration> next = voter(leadership, other -> gone(other, leadership))
        .flatMap(gone -> inPlaceOf(gone, learner))
        .or(() -> enlarged(learner, leadership))
        .or(() -> voter(leadership, other -> other.since() > learner.since())
          .flatMap(later -> inPlaceOf(later, learner))
          .filter(after -> isQuorumWithout(learner, after.afterJoint(), leadership)));
      if (next.isPresent() && leadership.progress(learner.id()).filter(rules::caughtUp).isPresent()) {
        return next;
      }
    }
    return withLostVotersDemoted(leadership);
  }

  /** Of the other voters that satisfy the condition, a silent one if there is one, and the one that joined last. */
  private Optional<Member> voter(Leadership leadership, Predicate<Member> like) {
    return replica.configuration().members().stream()
      .filter(member -> member.role().votes() && !member.id().equals(replica.selfId())).filter(like)
      .max(Comparator.comparing((Member member) -> !leadership.heardRecently(member.id()))
        .thenComparingLong(member -> member.since()));
  }

  /** Replaces a voter, which stays as a learner. Two voters change at once, so old and new ones decide together. */
  private Optional<Configuration> inPlaceOf(Member voter, Member learner) {
    Configuration now = replica.configuration();
    return Optional.of(now.jointWith(now.with(voter.as(MemberRole.of(false, voter.role().witnesses())))
        .with(learner.as(learner.role().caughtUp())).members()))
      .filter(next -> canStillLead(now, next));
  }

  /** Adds a voter, if the others are a quorum without it: it may be gone the next moment. One voter is enough. */
  private Optional<Configuration> enlarged(Member learner, Leadership leadership) {
    Configuration now = replica.configuration();
    Configuration next = now.with(learner.as(learner.role().caughtUp()));
    boolean safe = next.voters().size() == 2 || isQuorumWithout(learner, next, leadership);
    return safe && !now.enoughVoters() ? Optional.of(next) : Optional.empty();
  }

  /** True if the live voters are a quorum even if the learner, now a voter, is gone the next moment. */
  private boolean isQuorumWithout(Member learner, Configuration next, Leadership leadership) {
    return Quorum.of(next, id -> id.equals(replica.selfId())
      || !id.equals(learner.id()) && leadership.keepsUp(id)
        && leadership.matchIndex(id) >= replica.membership().index());
  }

  /** True if at least two voters remain that have the state, or as many as there were. */
  private static boolean canStillLead(Configuration now, Configuration next) {
    long left = next.members().stream().filter(member -> member.role() == MemberRole.VOTER).count();
    return left > 1 || left > 0 && left >= now.members().stream()
      .filter(member -> member.role() == MemberRole.VOTER).count();
  }

  /**
   * Removes votes of voters that are gone. With an even number of voters, the cluster tolerates no more failures than
   * with one voter less; with an odd number of which two are gone, it tolerates more without both. So temporary servers
   * leave no lasting cost, and a server that comes back regains its vote.
   */
  private Optional<Configuration> withLostVotersDemoted(Leadership leadership) {
    Configuration now = replica.configuration();
    int fewer = now.voters().size() % 2 == 0 ? 1 : 2;
    List<Member> gone = now.members().stream()
      .filter(other -> other.role().votes() && gone(other, leadership)).limit(fewer).toList();
    Configuration next = now;
    for (Member member : gone) {
      next = next.with(member.as(MemberRole.of(false, member.role().witnesses())));
    }
    return gone.size() < fewer || !canStillLead(now, next) ? Optional.empty()
      : Optional.of(fewer == 1 ? next : now.jointWith(next.members()));
  }

  /** True if a member has been silent, or stored nothing, for so long that another may take its place. */
  private boolean gone(Member member, Leadership leadership) {
    return leadership.progress(member.id()).filter(each -> leadership.since(Math.max(each.added(), each.lastHeard()))
      > Storing.GONE_AFTER * replica.options().getMaxElectionTimeout()).isPresent()
      || leadership.storing().isStuck(member.id());
  }
}
