package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which voter should be the leader. The leader transfers leadership to the best live voter that has outranked
 * it for a minimum time, which depends on the {@link Reason}. A wrong decision costs a leadership transfer, but never
 * loses a command.
 */
public final class LeaderPreference {

  /**
   * A voter outranks a leader that applies slowly if the voter's apply delay is less than the leader's delay divided by
   * this number.
   */
  private static final int APPLY_DELAY_DIVISOR = 4;

  /** Why a voter outranks the leader, the most urgent first. */
  private enum Reason {
    /** The leader is a witness, and so has no state at all. */
    WITNESS,
    /** The leader's state machine has failed, is outvoted, or is being restored. */
    UNAVAILABLE,
    /** No quorum can connect to the leader, so clients cannot use it, although its outgoing heartbeats arrive. */
    UNCALLABLE,
    /** The leader's state differs from the majority's, and would spread to clients, new servers and backups. */
    DIVERGED,
    /** The leader cannot read data that a follower needs, and has not repaired that data in time. */
    UNREADABLE,
    /**
     * The voter has already stored entries that the leader's own disk has not stored after half an election timeout.
     */
    SLOW_DISK,
    /** The leader is far behind in applying entries, and the voter would respond much sooner. */
    SLOW_APPLY,
    /** The leader rejects some requests until its state machine is prepared, and the voter could serve all of them. */
    PREPARING,
    /** The leader has rejected a command because its version is not reached, and the voter runs the old code. */
    OLD_CODE,
    /** The voter is as healthy as the leader, and has a higher priority. */
    PRIORITY,
    /** The voter is as healthy as the leader and has the same priority, but its server leads fewer groups. */
    BALANCE
  }

  private static final List<Reason> WHILE_SERVING = List.of(Reason.UNCALLABLE, Reason.DIVERGED, Reason.UNREADABLE,
    Reason.SLOW_DISK, Reason.SLOW_APPLY, Reason.PREPARING, Reason.OLD_CODE, Reason.PRIORITY, Reason.BALANCE);

  private record Offer(Member to, Reason reason) {
  }

  private final Replica replica;
  private final RaftOptions options;
  private final Leadership leader;
  private final FollowerHealth health;
  /** The earliest time for each offer: after its minimum wait, or after the backoff that follows an attempt. */
  private final Map<Offer, Long> notBefore = new HashMap<>();

  private String lessBusy = Member.NO_ID;

  LeaderPreference(Replica replica, Leadership leader, FollowerHealth health) {
    this.replica = replica;
    this.options = replica.options();
    this.leader = leader;
    this.health = health;
  }

  /** Sets the voter whose server leads fewer groups and should take over this group; {@code NO_ID} for none. */
  void lessBusy(String id) {
    lessBusy = id;
  }

  /** Returns the live voter that is best suited to take over, whether or not it outranks the leader. */
  Optional<String> best() {
    return voters().filter(voter -> health.isAlive(voter.id())).max(rank()).map(Member::id);
  }

  /** Returns all voters that may lead, the best successor first. */
  public List<String> successors() {
    return voters().sorted(rank().reversed()).map(Member::id).toList();
  }

  /**
   * Returns the best voter that has the whole log, for a leader that cannot wait for a voter to catch up. A voter that
   * lacks entries could not win the election.
   */
  Optional<String> bestWithWholeLog() {
    return voters().filter(voter -> health.isAlive(voter.id())
      && leader.matchIndex(voter.id()) == replica.log().lastIndex()).max(rank()).map(Member::id);
  }

  /**
   * Orders the voters as successors. A healthy voter comes before a voter that is diverged, unreachable, slow or unfit.
   * Among equally healthy voters, an up-to-date log counts first, and then the priority.
   */
  private Comparator<Member> rank() {
    return Comparator.<Member, Boolean>comparing(voter -> health.isHealthy(voter.id()))
      .thenComparing(voter -> !replica.applied().hasDiverged(voter.id()))
      .thenComparing(voter -> canBeCalled(voter.id()))
      .thenComparingLong(voter -> health.appliesSlowly(voter.id()) ? -health.applyDelay(voter.id()) : 0)
      .thenComparing(voter -> health.fitness(voter.id()), Comparator.reverseOrder())
      .thenComparing(voter -> leader.matchIndex(voter.id()) >= replica.commitIndex())
      .thenComparingInt(Member::priority).thenComparingLong(voter -> leader.matchIndex(voter.id()));
  }

  private Stream<Member> voters() {
    return leader.followers().voters().stream().filter(this::canLead);
  }

  private boolean canLead(Member voter) {
    return voter.role() == MemberRole.VOTER && !voter.readReplica()
      && (!replica.configuration().joint() || replica.configuration().members().contains(voter));
  }

  /** The voter to which leadership should now be transferred automatically. Called at every tick of the leader. */
  Optional<String> nextOffer() {
    List<Offer> offers = offers();
    // an interrupted wait starts over, but a backoff continues. UNAVAILABLE is always reset, because a restarted voter
    // may run a newer version
    notBefore.entrySet().removeIf(each -> !offers.contains(each.getKey()) && (each.getKey().reason()
      == Reason.UNAVAILABLE || each.getValue() <= replica.now() + waitFor(each.getKey().reason())));
    if (offers.isEmpty()) {
      return Optional.empty();
    } else if (offers.stream().anyMatch(offer -> offer.reason() == Reason.OLD_CODE)) {
      // an idle leader would miss the end of the wait by a long heartbeat interval
      leader.wake();
    }
    offers.forEach(offer -> notBefore.putIfAbsent(offer, replica.now() + waitFor(offer.reason())));
    Optional<Offer> due = offers.stream().filter(this::isDue).max(Comparator.comparing(Offer::reason).reversed()
      .thenComparingInt(offer -> offer.reason() == Reason.PRIORITY ? offer.to().priority() : 0)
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
      && (offer.reason() != Reason.SLOW_DISK || leader.hasLedFor(DerivedProtocolTimeout.SETTLED.millis(options)));
  }

  /**
   * True if the voter's disk counts as faster than the leader's disk. The voter must be ahead already at the first tick
   * at which the leader's disk is late.
   */
  private boolean isAheadInTime(Offer offer) {
    return notBefore.containsKey(offer)
      || !replica.diskSilentFor(waitFor(offer.reason()) + options.getHeartbeatInterval());
  }

  /**
   * True if the voter outranks the leader for this reason. A slow disk or state machine counts only by a clear margin,
   * so that leadership does not move in circles if all servers are slow.
   */
  private boolean outranks(Member voter, Reason reason) {
    AppliedState own = replica.applied();
    String id = voter.id();
    return switch (reason) {
      case WITNESS, UNAVAILABLE -> true;
      case UNCALLABLE -> !canBeCalled(replica.selfId()) && isConnected(id) && health.isHealthy(id)
        && !health.appliesSlowly(id) && !own.hasDiverged(id);
      case DIVERGED -> own.hasDiverged(replica.selfId()) && own.agrees(id);
      case UNREADABLE -> replica.isUnreadableAsLeader() && health.isHealthy(id) && !own.hasDiverged(id);
      case SLOW_DISK -> replica.diskSilentFor(waitFor(reason)) && isAheadInTime(new Offer(voter, reason))
        && leader.matchIndex(id) > replica.log().durableIndex() && !health.appliesSlowly(id) && !own.hasDiverged(id);
      case SLOW_APPLY -> own.farBehind() && health.isHealthy(id)
        && health.applyDelay(id) < own.delay() / APPLY_DELAY_DIVISOR && !own.hasDiverged(id);
      case PREPARING -> own.isPreparing() && couldServeMore(id);
      // the voter may be the former leader, which has handed over because it is stopping
      case OLD_CODE -> own.fitness() == LeaderFitness.AWAITS_VERSION && couldServeMore(id) && health.isResponsive(id);
      case PRIORITY -> voter.priority() > ownPriority() && isAsHealthy(id);
      case BALANCE -> id.equals(lessBusy) && voter.priority() == ownPriority() && isAsHealthy(id)
        && !health.isUnreachable(id);
    };
  }

  private boolean couldServeMore(String id) {
    return replica.applied().fitness().isWorseThan(health.fitness(id)) && isFit(id) && health.isHealthy(id)
      && appliesPromptly(id) && isConnected(id);
  }

  /** A voter that reports that it cannot call a quorum is not: it would depose the leader, and lose its election. */
  private boolean isAsHealthy(String id) {
    return health.lag(id) < options.getHeartbeatInterval() && health.applyDelay(id) <= options.getMinElectionTimeout()
      && isFit(id) && (health.allCanCall() || isConnected(id));
  }

  private boolean isFit(String id) {
    return health.fitness(id).isReady() && !replica.applied().hasDiverged(id) && !replica.applied().awaitsChoice();
  }

  /**
   * True if the voter's apply delay is short. The limit is the configured minimum election timeout, even if this
   * server has stretched its own timeouts.
   */
  private boolean appliesPromptly(String id) {
    return health.applyDelay(id) * replica.stretched() <= options.getMinElectionTimeout();
  }

  /**
   * True if the voter would keep the leadership. An unreachable or less fit voter would hand it back to a leader that
   * is merely slower, or has a lower priority.
   */
  private boolean wouldStay(Member voter, Reason reason) {
    return switch (reason) {
      case WITNESS, UNAVAILABLE, UNCALLABLE, DIVERGED -> true;
      case UNREADABLE, SLOW_DISK, SLOW_APPLY, PREPARING, OLD_CODE, PRIORITY, BALANCE -> canBeCalled(voter.id())
        && !health.fitness(voter.id()).isWorseThan(health.fitness(replica.selfId()));
    };
  }

  /** False if so many voters report that they cannot reach this member that the rest are not a quorum. */
  private boolean canBeCalled(String id) {
    return health.allCanCall() || Quorum.of(replica.membership().electorate(), other -> !health.cannotCall(other, id));
  }

  /** True if the voter and a live quorum can reach each other, so that it would win its election and could serve. */
  private boolean isConnected(String id) {
    return Quorum.of(replica.membership().electorate(),
      other -> health.isAlive(other) && !health.cannotCall(other, id) && !health.cannotCall(id, other));
  }

  private int ownPriority() {
    return replica.configuration().member(replica.selfId()).map(Member::priority).orElse(0);
  }

  /**
   * For how many milliseconds a voter must outrank the leader before it gets an offer. The wait filters out bursts,
   * which hit the leader first.
   */
  private long waitFor(Reason reason) {
    return switch (reason) {
      case WITNESS, UNAVAILABLE, DIVERGED, BALANCE -> 0;
      case UNCALLABLE -> DerivedProtocolTimeout.UNCALLABLE.millis(options);
      case SLOW_DISK, OLD_CODE -> options.getMinElectionTimeout() / 2;
      case SLOW_APPLY -> options.getMinElectionTimeout();
      // by then, a new leader has compared the replicas, and a voter has reported a slow restore or replay
      case PREPARING, PRIORITY -> options.getMaxElectionTimeout();
      case UNREADABLE -> DerivedProtocolTimeout.MENDED.millis(options);
    };
  }

  /** The backoff in milliseconds before an offer is repeated. Meanwhile, other voters get their offers. */
  private long pauseAfter(Reason reason) {
    return switch (reason) {
      // leave time between attempts, because members cannot change during a transfer, and the only possible successor
      // may be waiting to be admitted
      case WITNESS -> voters().filter(voter -> health.isAlive(voter.id())).count() * options.getMaxElectionTimeout()
        + options.getMinElectionTimeout();
      // retry at once, because on a saturated link the voter catches up only while a transfer holds commands back
      case SLOW_DISK, SLOW_APPLY -> 0;
      case PREPARING, OLD_CODE -> DerivedProtocolTimeout.URGENT_OFFER_PAUSE.millis(options);
      case UNAVAILABLE, UNCALLABLE, DIVERGED, UNREADABLE, PRIORITY,
        BALANCE -> DerivedProtocolTimeout.OFFER_PAUSE.millis(options);
    };
  }

  /** True if this leader, whose state is unavailable, has not yet asked every possibly live voter to take over. */
  public boolean mayBeRelieved() {
    return voters().anyMatch(voter -> health.mayBeAlive(voter.id()) && isDue(new Offer(voter, Reason.UNAVAILABLE)));
  }
}
