package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.protocol.raft.FollowerHealth;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Proposes the voters without the option maxVoters: votes move reluctantly, since operators choose the voters.
 * {@link MembershipChangeRules} decides.
 */
final class Promotion {

  /** As {@link Configuration#enoughVoters()}. */
  private static final int ENOUGH = 5;

  private final Configuration now;
  private final String selfId;
  private final FollowerHealth health;
  private final Predicate<String> hasStored;

  /** {@code hasStored} tells who has stored the configuration {@code now}: in a quiet cluster, no disk can lag. */
  Promotion(Configuration now, String selfId, FollowerHealth health, Predicate<String> hasStored) {
    this.now = now;
    this.selfId = selfId;
    this.health = health;
    this.hasStored = hasStored;
  }

  /**
   * Gives a vote to a learner that has caught up (dissertation, section 4.2.1). Since no operator has asked for this,
   * servers that come and go must not cost the others their majority. The learner replaces a voter that is gone; if
   * none is gone, it becomes an additional voter. If there are enough voters already, it replaces one that joined
   * later, so that servers that are restarted do not lose their votes to temporary ones.
   */
  Optional<List<Member>> next() {
    if (!any(member -> !member.role().votes() || member.readReplica() || !member.zone().isEmpty()
      || health.isGone(member.id()))) {
      return Optional.empty();
    }
    if (any(member -> member.readReplica() && member.role().votes())) {
      return Optional.of(withVotesFor(member -> member.role().votes() && !member.readReplica()).members());
    }
    Optional<List<Member>> spread = spread().filter(voters -> canStillLead(withVotesFor(voters::contains)));
    if (spread.isPresent()) {
      // as without zones, a voter keeps its vote until it is gone; meanwhile, nothing moves
      return spread.filter(voters -> voters.stream().allMatch(voter -> health.isHealthy(voter.id())))
        .map(voters -> withVotesFor(voters::contains).members());
    }
    return now.members().stream().filter(this::isReady)
      .sorted(Comparator.comparing(Member::since))
      .flatMap(learner -> voter(other -> health.isGone(other.id())).flatMap(gone -> inPlaceOf(gone, learner))
        .or(() -> enlarged(learner))
        .or(() -> voter(other -> other.since() > learner.since()).flatMap(later -> inPlaceOf(later, learner))
          .filter(next -> survivesLossOf(learner, next))).stream())
      .findFirst().or(this::withGoneVotersDemoted).map(Configuration::members);
  }

  /** Asked at every tick, so it allocates nothing. */
  private boolean any(Predicate<Member> like) {
    for (int i = 0; i < now.members().size(); i++) {
      if (like.test(now.members().get(i))) {
        return true;
      }
    }
    return false;
  }

  private boolean isReady(Member learner) {
    return !learner.role().votes() && !learner.readReplica() && health.isCaughtUp(learner.id());
  }

  /** The voters that survive the loss of a zone, if there are any. As few votes move as possible. */
  private Optional<List<Member>> spread() {
    if (!any(member -> !member.zone().isEmpty())) {
      return Optional.empty();
    }
    List<Member> able = now.members().stream()
      .filter(member -> member.role().votes() ? !health.isGone(member.id()) : isReady(member))
      .sorted(Comparator.comparing((Member member) -> !member.id().equals(selfId))
        .thenComparing(member -> !member.role().votes()).thenComparing(member -> !health.isAlive(member.id()))
        .thenComparing(member -> member.role().witnesses())
        .thenComparingInt(member -> -member.priority()).thenComparingLong(Member::since)).toList();
    return ZoneAwareVoters.spread(able, Math.min(able.size(), Math.max(ENOUGH, now.voters().size())));
  }

  private Configuration withVotesFor(Predicate<Member> votes) {
    return new Configuration(now.clusterId(), now.members().stream()
      .map(member -> member.as(MemberRole.of(votes.test(member), member.role().witnesses()))).toList());
  }

  /** Of the other voters that satisfy the condition, a silent one if there is one, and the one that joined last. */
  private Optional<Member> voter(Predicate<Member> like) {
    return now.members().stream().filter(member -> member.role().votes() && !member.id().equals(selfId)).filter(like)
      .max(Comparator.comparing((Member member) -> !health.isAlive(member.id())).thenComparingLong(Member::since));
  }

  /** Replaces a voter, which stays as a learner. */
  private Optional<Configuration> inPlaceOf(Member voter, Member learner) {
    return Optional.of(now.with(demoted(voter)).with(learner.as(learner.role().caughtUp()))).filter(this::canStillLead);
  }

  private static Member demoted(Member voter) {
    return voter.as(MemberRole.of(false, voter.role().witnesses()));
  }

  /** Adds a voter, if the cluster does not come to depend on it. One voter is enough. */
  private Optional<Configuration> enlarged(Member learner) {
    return Optional.of(now.with(learner.as(learner.role().caughtUp())))
      .filter(next -> !now.enoughVoters() && (next.voters().size() == 2 || survivesLossOf(learner, next)));
  }

  /** True if the healthy voters are a quorum even if the learner, now a voter, is gone the next moment. */
  private boolean survivesLossOf(Member learner, Configuration next) {
    return Quorum.of(next, id -> !id.equals(learner.id()) && health.isHealthy(id) && hasStored.test(id));
  }

  /** True if at least two voters remain that have the state, or as many as there were. */
  private boolean canStillLead(Configuration next) {
    long left = next.members().stream().filter(member -> member.role() == MemberRole.VOTER).count();
    return left > 1 || left > 0 && left >= now.members().stream()
      .filter(member -> member.role() == MemberRole.VOTER).count();
  }

  /**
   * Removes votes of voters that are gone. With an even number of voters, the cluster tolerates no more failures than
   * with one voter less; with an odd number of which two are gone, it tolerates more without both. So temporary servers
   * leave no lasting cost, and a server that comes back regains its vote.
   */
  private Optional<Configuration> withGoneVotersDemoted() {
    int fewer = now.voters().size() % 2 == 0 ? 1 : 2;
    List<Member> gone = now.members().stream()
      .filter(other -> other.role().votes() && health.isGone(other.id())).limit(fewer).toList();
    Configuration next = now;
    for (Member member : gone) {
      next = next.with(demoted(member));
    }
    return gone.size() == fewer && canStillLead(next) ? Optional.of(next) : Optional.empty();
  }
}
