package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Assesses a leader's followers by two measures, in milliseconds. A follower's <em>silence</em> is the age of its last
 * response, and its <em>lag</em> is the age of the oldest commit that it lacks. Both are needed: a heartbeat is
 * acknowledged without disk access, so a response shows only that the process is running. Neither measure counts the
 * leader's own {@link Lateness}.
 *
 * <p>A follower counts as healthy only after it has responded, and as behind only after it has had time to respond. So
 * a follower that is new to this leader is neither healthy nor behind. The leader itself is healthy, and an unknown
 * server is silent.
 */
public final class FollowerHealth {

  private static final long INFINITE_MILLIS = Long.MAX_VALUE;
  /** A follower counts as responsive until it has missed this many heartbeats. */
  private static final int MAX_MISSED_HEARTBEATS = 3;

  private final Replica replica;
  private final RaftOptions options;
  private final Followers followers;
  private final Quiescence quiescence;
  /** The time at which the commit index reached each value. The first entry also covers all older indexes. */
  private final NavigableMap<Long, Long> committedAt = new TreeMap<>();
  /** The index of the last entry from earlier leaders. This leader does not know when those entries were committed. */
  private final long inherited;
  /** Caches the last key of {@link #committedAt}, which is needed for every response. */
  private long lastRecordedIndex;
  /** True once a follower has reported {@code AWAITS_VERSION}, which the follower itself forgets when it restarts. */
  private boolean newCodeRejects;

  FollowerHealth(Replica replica, Followers followers, Quiescence quiescence) {
    this.replica = replica;
    this.options = replica.options();
    this.followers = followers;
    this.quiescence = quiescence;
    this.inherited = Math.max(1, replica.log().lastIndex());
    this.lastRecordedIndex = inherited;
    committedAt.put(inherited, Progress.NEVER);
  }

  /** Records the commit index, at most once per heartbeat interval. Called at every tick of the leader. */
  void tick() {
    if (replica.commitIndex() > lastRecordedIndex
      && replica.now() - committedAt.lastEntry().getValue() >= options.getHeartbeatInterval()) {
      lastRecordedIndex = replica.commitIndex();
      committedAt.put(lastRecordedIndex, replica.now());
      Map.Entry<Long, Long> second = committedAt.higherEntry(committedAt.firstKey());
      if (replica.now() - second.getValue() > DerivedProtocolTimeout.GONE.millis(options)) {
        committedAt.pollFirstEntry();
      }
    }
  }

  private long silence(String id) {
    Optional<Progress> follower = followers.progress(id);
    return follower.isPresent() ? quiescence.since(follower.get().lastHeard())
      : id.equals(replica.selfId()) ? 0 : INFINITE_MILLIS;
  }

  /**
   * Returns the lag of a follower. It is infinite while the follower lacks an entry of an earlier leader, or has lost
   * entries.
   */
  private long lag(Progress follower) {
    if (follower.matchIndex() < inherited || follower.hasLostEntries()) {
      return INFINITE_MILLIS;
    }
    if (follower.matchIndex() >= lastRecordedIndex) {
      return 0;
    }
    Map.Entry<Long, Long> lacked = committedAt.higherEntry(follower.matchIndex());
    return replica.waitedSince(lacked.getValue());
  }

  long lag(String id) {
    return followers.progress(id).map(this::lag).orElse(0L);
  }

  /** How long this leader has been tracking a follower. */
  private long trackedFor(String id) {
    return followers.progress(id).map(follower -> quiescence.since(follower.added())).orElse(INFINITE_MILLIS);
  }

  /** How long a member needs to apply its log, according to its last response. */
  long applyDelay(String id) {
    return followers.progress(id).map(Progress::applyDelay).orElse(0L);
  }

  /** Records how well a follower could lead. */
  void reported(Progress follower, LeaderFitness fitness) {
    follower.fitness(fitness);
    newCodeRejects |= fitness == LeaderFitness.AWAITS_VERSION;
  }

  /**
   * How well a member could lead, according to its last response. New code counts as fit until any member has rejected
   * a command for its version. From then on, all members with new code count as that member does.
   */
  LeaderFitness fitness(String id) {
    LeaderFitness own = replica.applied().fitness();
    LeaderFitness reported = id.equals(replica.selfId()) ? own
      : followers.progress(id).map(Progress::fitness).orElse(LeaderFitness.FIT);
    return reported != LeaderFitness.AHEAD ? reported
      : newCodeRejects || own == LeaderFitness.AWAITS_VERSION ? LeaderFitness.AWAITS_VERSION : LeaderFitness.FIT;
  }

  /** True if a command would wait longer for a member's state machine than for an election. */
  boolean appliesSlowly(String id) {
    return applyDelay(id) > options.getMaxElectionTimeout();
  }

  /** True if no voter reports that it cannot reach another voter. Called at every tick, so it allocates nothing. */
  boolean allCanCall() {
    List<Member> voters = followers.voters();
    for (int i = 0; i < voters.size(); i++) {
      Progress follower = followers.progress(voters.get(i).id()).orElse(null);
      if (follower != null && follower.uncallable() != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * True if a live member reports that it cannot reach a voter. The report is a bit set over the voters, so it counts
   * only if the member has the current configuration.
   */
  boolean cannotCall(String id, String voter) {
    Progress follower = followers.progress(id).orElse(null);
    return follower != null && follower.uncallable() != 0 && follower.matchIndex() >= replica.membership().index()
      && isAlive(id) && (follower.uncallable() & replica.membership().bit(voter)) != 0;
  }

  /** True if a member has responded within an election timeout. */
  public boolean isAlive(String id) {
    return silence(id) <= options.getMaxElectionTimeout();
  }

  /** True if a member is alive, or too new to tell. */
  public boolean mayBeAlive(String id) {
    return isAlive(id) || trackedFor(id) <= options.getMaxElectionTimeout();
  }

  /** True if a member has acknowledged the last few heartbeats, and no message to it has failed since. */
  public boolean isResponsive(String id) {
    return silence(id) <= MAX_MISSED_HEARTBEATS * options.getHeartbeatInterval() && !isUnreachable(id);
  }

  /** True if a message to a member has failed since its last response. */
  public boolean isUnreachable(String id) {
    return followers.progress(id).filter(Progress::failing).isPresent();
  }

  /** True if the leader has had only a few heartbeats to bring a member up to date, and has not done so yet. */
  public boolean isNew(String id) {
    return trackedFor(id) <= MAX_MISSED_HEARTBEATS * options.getHeartbeatInterval() && lag(id) == INFINITE_MILLIS;
  }

  /** True if a member's silence and lag are both within an election timeout. */
  public boolean isHealthy(String id) {
    return isAlive(id) && lag(id) <= options.getMaxElectionTimeout();
  }

  /**
   * True if a member lags so little that it would delay no commit for long as a voter (dissertation, section 4.2.1).
   */
  public boolean isCaughtUp(String id) {
    return isResponsive(id) && lag(id) <= options.getMinElectionTimeout();
  }

  /** True if a follower's next response may show that it has caught up. */
  boolean isCatchingUp(Progress follower) {
    return lag(follower) > options.getMinElectionTimeout();
  }

  /** True if a member has not stored what was committed an election timeout ago, or has lost entries. */
  public boolean isBehind(String id) {
    return Math.min(lag(id), trackedFor(id)) > options.getMaxElectionTimeout()
      || followers.progress(id).filter(Progress::hasLostEntries).isPresent();
  }

  /** True if a member is behind, or is so slow that it would be behind if commits did not have to wait for it. */
  public boolean storesSlowly(String id) {
    return isBehind(id) || followers.progress(id)
      .filter(follower -> follower.storesSince(replica.now() - options.getMaxElectionTimeout())).isPresent();
  }

  /** How long this leader has tracked a member without a response. */
  public long unreachedFor(String id) {
    return Math.min(trackedFor(id), silence(id));
  }

  /** True if the member may be replaced. Its lag does not count while it is receiving a snapshot. */
  public boolean isGone(String id) {
    return followers.progress(id).filter(follower -> Math.min(trackedFor(id),
      Math.max(silence(id), follower.installing() ? 0 : lag(follower))) > DerivedProtocolTimeout.GONE.millis(options))
        .isPresent();
  }
}
