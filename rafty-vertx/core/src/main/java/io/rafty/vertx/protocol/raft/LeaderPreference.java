package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.quorum.Quorum;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides who should lead. The leader hands over to the best live voter that outranks it, once that has lasted for the
 * wait of its {@link Reason}. A wrong decision costs a handover, never a command.
 */
public final class LeaderPreference {

  /** A voter outranks a leader that is slow to apply if it needs less than this part of its time. */
  private static final int APPLY_DELAY_DIVISOR = 4;

  /** Why a voter outranks the leader, the most urgent first. */
  private enum Reason {
    /** The leader has no state at all. */
    WITNESS,
    /** The leader's state machine has failed, or is being restored. */
    UNAVAILABLE,
    /** No quorum can call the leader, so callers cannot use it, although its own connections carry its heartbeats. */
    UNCALLABLE,
    /** The leader's state differs from the majority's: it would pass that on to callers, new servers and backups. */
    DIVERGED,
    /** The leader cannot read what a follower needs, and has not replaced it in time. */
    UNREADABLE,
    /** The voter has stored, in half the time, what the leader's disk still has not stored. */
    SLOW_DISK,
    /** The leader is far behind in applying, and the voter would answer much sooner. */
    SLOW_APPLY,
    /** The voter is as fit as the leader, and has the higher priority. */
    PRIORITY,
    /** The voter is as fit as the leader and has its priority, and its server leads fewer groups. */
    BALANCE
  }

  private static final List<Reason> WHILE_SERVING = List.of(Reason.UNCALLABLE, Reason.DIVERGED, Reason.UNREADABLE,
    Reason.SLOW_DISK, Reason.SLOW_APPLY, Reason.PRIORITY, Reason.BALANCE);

  private record Offer(Member to, Reason reason) {
  }

  private final Replica replica;
  private final RaftOptions options;
  private final Leadership leader;
  private final FollowerHealth health;
  /** When each offer may be made: after its wait, or after the pause that follows an attempt. */
  private final Map<Offer, Long> notBefore = new HashMap<>();

  private String lessBusy = Member.NO_ID;

  LeaderPreference(Replica replica, Leadership leader, FollowerHealth health) {
    this.replica = replica;
    this.options = replica.options();
    this.leader = leader;
    this.health = health;
  }

  /** Names the voter to which this server has a group to spare, or none. */
  void lessBusy(String id) {
    lessBusy = id;
  }

  /** The live voter that can take over best, whether it outranks the leader or not. */
  Optional<String> best() {
    return voters().filter(voter -> health.isAlive(voter.id())).max(rank()).map(Member::id);
  }

  /** Fit before diverged, uncallable and slow; then the one that needs no more entries; then by priority. */
  private Comparator<Member> rank() {
    return Comparator.<Member, Boolean>comparing(voter -> health.isHealthy(voter.id()))
      .thenComparing(voter -> !replica.applied().hasDiverged(voter.id()))
      .thenComparing(voter -> canBeCalled(voter.id()))
      .thenComparing(voter -> health.appliesSlowly(voter.id()) ? -health.applyDelay(voter.id()) : 0)
      .thenComparing(voter -> leader.matchIndex(voter.id()) >= replica.commitIndex())
      .thenComparing(Member::priority).thenComparing(voter -> leader.matchIndex(voter.id()));
  }

  private Stream<Member> voters() {
    return leader.followers().voters().stream().filter(this::canLead);
  }

  private boolean canLead(Member voter) {
    return voter.role() == MemberRole.VOTER && !voter.readReplica()
      && (!replica.configuration().joint() || replica.configuration().members().contains(voter));
  }

  /** The voter that is offered leadership now, without an operator's request. Called at every tick of the leader. */
  Optional<String> nextOffer() {
    List<Offer> offers = offers();
    // a wait begins anew after an interruption, but a pause is sat out; a restart may have brought a newer version
    notBefore.entrySet().removeIf(each -> !offers.contains(each.getKey()) && (each.getKey().reason()
      == Reason.UNAVAILABLE || each.getValue() <= replica.now() + waitFor(each.getKey().reason())));
    if (offers.isEmpty()) {
      return Optional.empty();
    }
    offers.forEach(offer -> notBefore.putIfAbsent(offer, replica.now() + waitFor(offer.reason())));
    Optional<Offer> due = offers.stream().filter(this::isDue).max(Comparator.comparing(Offer::reason).reversed()
      .thenComparing(offer -> offer.reason() == Reason.PRIORITY ? offer.to().priority() : 0)
      .thenComparing(Offer::to, rank()));
    due.ifPresent(offer -> notBefore.put(offer, replica.now() + pauseAfter(offer.reason())));
    return due.map(offer -> offer.to().id());
  }

  private List<Offer> offers() {
    List<Reason> reasons = options.isWitness() ? List.of(Reason.WITNESS)
      : replica.applied().unavailable() ? List.of(Reason.UNAVAILABLE) : WHILE_SERVING;
    List<Offer> offers = new ArrayList<>();
    for (Member voter : leader.followers().voters()) {
      for (Reason reason : reasons) {
        if (outranks(voter, reason) && canLead(voter) && health.isAlive(voter.id()) && wouldStay(voter, reason)) {
          offers.add(new Offer(voter, reason));
        }
      }
    }
    return offers;
  }

  private boolean isDue(Offer offer) {
    return replica.now() >= notBefore.getOrDefault(offer, Progress.NEVER)
      && (offer.reason() != Reason.SLOW_DISK || leader.hasLedFor(ElectionTimeoutMultiple.SETTLED.millis(options)));
  }

  /** A voter's disk is quick only if it is ahead at the first tick at which the leader's is late. */
  private boolean isInTime(Offer offer) {
    return notBefore.containsKey(offer)
      || !replica.diskSilentFor(waitFor(offer.reason()) + options.getHeartbeatInterval());
  }

  /** The margins for a slow disk and a slow state machine keep leadership from moving in circles if all are slow. */
  private boolean outranks(Member voter, Reason reason) {
    AppliedState own = replica.applied();
    String id = voter.id();
    return switch (reason) {
      case WITNESS, UNAVAILABLE -> true;
      case UNCALLABLE -> !canBeCalled(replica.selfId()) && isConnected(id) && health.isHealthy(id)
        && !health.appliesSlowly(id) && !own.hasDiverged(id);
      case DIVERGED -> own.hasDiverged(replica.selfId()) && own.agrees(id);
      case UNREADABLE -> replica.isUnreadableAsLeader() && health.isHealthy(id) && !own.hasDiverged(id);
      case SLOW_DISK -> replica.diskSilentFor(waitFor(reason)) && isInTime(new Offer(voter, reason))
        && leader.matchIndex(id) > replica.log().durableIndex() && !health.appliesSlowly(id) && !own.hasDiverged(id);
      case SLOW_APPLY -> own.farBehind() && health.isHealthy(id)
        && health.applyDelay(id) < own.delay() / APPLY_DELAY_DIVISOR && !own.hasDiverged(id);
      case PRIORITY -> voter.priority() > ownPriority() && isAsFit(id);
      case BALANCE -> id.equals(lessBusy) && voter.priority() == ownPriority() && isAsFit(id)
        && !health.isUnreachable(id);
    };
  }

  private boolean isAsFit(String id) {
    return health.lag(id) < options.getHeartbeatInterval() && health.applyDelay(id) <= options.getMinElectionTimeout()
      && !replica.applied().hasDiverged(id);
  }

  /** A voter that cannot be called would hand back to a leader that is only slower, or of lower priority. */
  private boolean wouldStay(Member voter, Reason reason) {
    return switch (reason) {
      case WITNESS, UNAVAILABLE, UNCALLABLE, DIVERGED -> true;
      case UNREADABLE, SLOW_DISK, SLOW_APPLY, PRIORITY, BALANCE -> canBeCalled(voter.id());
    };
  }

  /** False if so many voters say that they cannot call this one that the others are no quorum. */
  private boolean canBeCalled(String id) {
    return health.allCanCall() || Quorum.of(replica.membership().electorate(), other -> !health.cannotCall(other, id));
  }

  /** True if the voter and a live quorum can call each other: it would win its election, and then be of use. */
  private boolean isConnected(String id) {
    return Quorum.of(replica.membership().electorate(),
      other -> health.isAlive(other) && !health.cannotCall(other, id) && !health.cannotCall(id, other));
  }

  private int ownPriority() {
    return replica.configuration().member(replica.selfId()).map(Member::priority).orElse(0);
  }

  /** For how many milliseconds a voter must outrank the leader. A burst, for instance, reaches the leader first. */
  private long waitFor(Reason reason) {
    return switch (reason) {
      case WITNESS, UNAVAILABLE, DIVERGED, BALANCE -> 0;
      case UNCALLABLE -> ElectionTimeoutMultiple.UNCALLABLE.millis(options);
      case SLOW_DISK -> options.getMinElectionTimeout() / 2;
      case SLOW_APPLY -> options.getMinElectionTimeout();
      case PRIORITY -> options.getMaxElectionTimeout();
      case UNREADABLE -> ElectionTimeoutMultiple.MENDED.millis(options);
    };
  }

  /** For how many milliseconds an offer is not repeated. Meanwhile, the other voters get theirs. */
  private long pauseAfter(Reason reason) {
    return switch (reason) {
      // members cannot change during a transfer, and the only possible successor may be waiting to be admitted
      case WITNESS -> voters().filter(voter -> health.isAlive(voter.id())).count() * options.getMaxElectionTimeout()
        + options.getMinElectionTimeout();
      // behind a full link, the voter catches up only while no commands are added
      case SLOW_DISK, SLOW_APPLY -> 0;
      case UNAVAILABLE, UNCALLABLE, DIVERGED, UNREADABLE, PRIORITY,
        BALANCE -> ElectionTimeoutMultiple.OFFER_PAUSE.millis(options);
    };
  }

  /** True if a voter may be alive that was not asked yet to lead instead of this server, whose state is unavailable. */
  public boolean mayBeRelieved() {
    return voters().anyMatch(voter -> health.mayBeAlive(voter.id()) && isDue(new Offer(voter, Reason.UNAVAILABLE)));
  }
}
