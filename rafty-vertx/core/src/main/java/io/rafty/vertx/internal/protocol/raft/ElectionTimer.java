package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import java.util.Comparator;
import java.util.List;

/**
 * The election timeout, and whether this server has heard from a leader recently (Raft paper, section 5.2). The default
 * timeouts outlast a garbage collection or a slow fsync, and still replace a lost leader in about a second.
 */
public final class ElectionTimer {

  /** The order in which voters campaign: higher priorities are first, witnesses last. */
  public static final Comparator<Member> IN_TURN = Comparator
    .comparing((Member member) -> member.role() == MemberRole.WITNESS)
    .thenComparing(Member::priority, Comparator.reverseOrder());


  /** After how many election timeouts a follower prepares its connections to the other voters again. */
  private static final int READY_TIMEOUTS = 4;

  /** How often a server that doubts its leader asks the others before it waits a full timeout again. */
  private static final int QUESTIONS = 4;

  /** Voters take turns to ask, so that votes do not split. A turn is this fraction of a heartbeat interval. */
  private static final int TURNS_PER_HEARTBEAT = 5;

  /** After this fraction of a turn, the others have probably noticed the loss; after half a turn, almost surely. */
  private static final int EARLY = 10;

  /** A timeout is doubled at most so often. */
  private static final int DOUBLINGS = 3;

  /** While a server waits for a leader, it checks its own lateness so often in a minimum election timeout. */
  private static final int CHECKS_PER_TIMEOUT = 10;

  private final Replica replica;
  private final Beat beat;
  private long heardFromLeader;
  /** The end of the wait, unless the server is late after {@link #waitBegan}. */
  private long electionDeadline;
  private long waitBegan;
  private int times = 1;
  private boolean doubtful;
  private int questions;
  private long readyUntil;

  /** How often in a row the timeout has passed without a leader, and by when it would pass without backing off. */
  private int misses;
  private long usualDeadline;

  /** In how many elections this server has voted since it last knew a leader, and the term of the latest. */
  private int elections;
  private long electionTerm;
  /** True while the wait is for the outcome of that election. */
  private boolean electing;

  public ElectionTimer(Replica replica) {
    this.replica = replica;
    beat = Beat.of(replica.options());
    heardFromLeader = replica.now();
    readyUntil = replica.now();
    renew();
    if (!replica.options().isLeaseReads()) {
      hurryIfAlone();
    }
  }

  /** When to check the timeout. A group first does so on the beat before it, and nearly always finds it renewed. */
  public long deadline() {
    long due = due();
    long early = beat.atOrBefore(due, times * replica.options().getHeartbeatInterval());
    return early > replica.now() ? early : due;
  }

  private long due() {
    return electionDeadline + replica.lateness().since(waitBegan);
  }

  /** Ends the wait at that time, unless it ends earlier. */
  private void hasten(long time) {
    if (time < due()) {
      electionDeadline = time;
      waitBegan = replica.now();
    }
  }

  /**
   * The first time after {@code previous} at which the timer should fire only to show whether this server is late. The
   * checks begin when a heartbeat or the outcome of an election is overdue, so they never wake the follower of a
   * healthy leader. All groups of a server check at the same times.
   */
  public long nextLatenessCheck(long previous) {
    if (replica.leaderId().isEmpty() && !electing) {
      return Long.MAX_VALUE;
    }
    long step = times * Math.max(1, replica.options().getMinElectionTimeout() / CHECKS_PER_TIMEOUT);
    long overdue = waitBegan + times * replica.options().getHeartbeatInterval() * replica.stretched() + step / 2;
    return (Math.floorDiv(Math.max(previous, overdue), step) + 1) * step;
  }

  /** Opens connections to the other voters early: during an election, that would take a third of the failover time. */
  private void getReady() {
    readyUntil = replica.now() + READY_TIMEOUTS * replica.options().getMinElectionTimeout();
    if (replica.mayCampaign()) {
      Election.prepare(replica);
    }
  }

  public boolean lost() {
    return replica.now() >= due();
  }

  /** The leader was heard from. */
  public void heard() {
    heardFromLeader = replica.now();
    doubtful = false;
    misses = 0;
    elections = 0;
    renew();
    if (replica.now() >= readyUntil) {
      getReady();
    }
  }

  /**
   * There is a sign that the leader is gone. This server asks the others much earlier than it otherwise would, and no
   * longer refuses candidates. A false alarm does no harm, because a majority must have lost the leader. With leases,
   * the server still waits as long as it has promised.
   */
  public void doubt() {
    if (doubtful) {
      return;
    }
    doubtful = true;
    questions = QUESTIONS;
    long earliest = replica.options().isLeaseReads()
      ? heardFromLeader + times * replica.options().getMinElectionTimeout() : replica.now();
    if (replica.applied().farBehind() || replica.applied().isPreparing()) {
      // after all questions of the others
      earliest += QUESTIONS * turn() * successors().size();
    }
    hasten(earliest + turn() / EARLY + turn() * place(replica.selfId()));
    getReady();
  }

  /** Called when the timeout is over. True if the server has doubts, and the leader was not silent too long. */
  public boolean asksInDoubt() {
    int left = questions;
    renew();
    if (left == 0) {
      return false;
    }
    questions = left - 1;
    if (questions == QUESTIONS - 1) {
      electionDeadline = replica.now() + turn() / 2 - turn() / EARLY;
    } else if (questions > 0) {
      electionDeadline = replica.now() + turn() * successors().size();
    }
    return true;
  }

  /**
   * This server has granted another one's pre-vote, so that one is about to campaign. If this server has doubts, too,
   * it postpones its own campaign. Both may have asked at the same time: unless one of them gives way, each votes for
   * itself and none wins.
   *
   * @return true if this server gives way
   */
  public boolean letPass(String candidateId) {
    if (doubtful && questions > 0) {
      electionDeadline = Math.max(electionDeadline, replica.now() + turn() * successors().size());
    }
    return place(candidateId) < place(replica.selfId());
  }

  /** Shortens the wait after this server gave way, since the other candidate may have failed meanwhile. */
  public void askAgainSoon() {
    hasten(replica.now() + turn() * successors().size());
  }

  /** The number of voters that campaign before this one. */
  private int place(String id) {
    List<String> successors = successors();
    int place = successors.indexOf(id);
    return place < 0 ? successors.size() : place;
  }

  private List<String> successors() {
    return replica.configuration().members().stream()
      .filter(member -> member.role().votes() && !member.id().equals(replica.leaderId()))
      .sorted(IN_TURN).map(Member::id).toList();
  }

  private long turn() {
    return Math.max(1, replica.options().getHeartbeatInterval() / TURNS_PER_HEARTBEAT) * replica.stretched();
  }

  public void renew() {
    times = 1;
    questions = 0;
    electing = false;
    waitBegan = replica.now();
    electionDeadline = replica.now() + replica.electionTimeout();
  }

  /**
   * This server has voted, for itself or another candidate, and waits for the outcome. The wait doubles with each
   * election that has failed, since votes may take longer than the timeout. Voters must wait as long as the candidate,
   * or their own campaigns would end its term.
   */
  public void voted() {
    renew();
    electing = true;
    if (electionTerm != replica.term()) {
      electionTerm = replica.term();
      elections = Math.min(elections, DOUBLINGS) + 1;
    }
    electionDeadline = replica.now() + ((electionDeadline - replica.now()) << Math.max(0, elections - 1));
  }

  /**
   * The timeout has passed, and was renewed. From the second time on, a group waits longer and longer: a server may
   * have thousands, whose questions would keep it from reading the answers. This also spreads their elections.
   */
  public void backOff() {
    if (Beat.backsOff(replica.options())) {
      usualDeadline = electionDeadline;
      int doublings = Math.min(misses++, replica.stretched() > 1 ? 1 : DOUBLINGS);
      electionDeadline = replica.now() + ((electionDeadline - replica.now()) << doublings);
    }
  }

  /** Another server may be back: returns to the usual timeout, from now on if that has passed already. */
  public void encouraged() {
    if (misses > 1 && !electing) {
      hasten(usualDeadline > replica.now() ? usualDeadline : replica.now() + replica.electionTimeout());
    }
  }

  /** The timeouts have changed. A wait for an idle leader is long enough, and its next heartbeat renews it. */
  public void stretched() {
    if (electing) {
      voted();
    } else if (times == 1 && questions == 0) {
      renew();
    }
  }

  /** This server has won, so the next miss is the first. */
  public void won() {
    misses = 0;
    elections = 0;
    electing = false;
  }

  /** Lets all others campaign first, twice. */
  public void postpone() {
    electionDeadline += 2 * replica.options().getMaxElectionTimeout();
  }

  /** Prolongs the wait until that time. */
  public void waitUntil(long time) {
    electionDeadline = Math.max(electionDeadline, time);
  }

  /** The leader is idle, and sends heartbeats {@code factor} times less often. Called right after it was heard from. */
  public void stretch(int factor) {
    if (factor > 1) {
      times = factor;
      electionDeadline = replica.now() + (electionDeadline - replica.now()) * factor;
    }
  }

  /** The leader may be gone: ends a longer wait for an idle leader, and wakes it. False if there was none. */
  public boolean wake() {
    boolean stretched = times > 1;
    if (stretched) {
      renew();
      Election.rouse(replica);
    }
    return stretched;
  }

  /** No leader exists: waits only for the turns of so many other voters. */
  public void hurry(long turns) {
    hasten(replica.now() + turn() * turns);
  }

  /** Ends the wait if this server is the only voter. */
  public void hurryIfAlone() {
    if (Quorum.of(replica.configuration(), replica.selfId()::equals)) {
      hasten(replica.now());
    }
  }

  /** True if there has been no leader for so long that something must be wrong. */
  public boolean lonely() {
    return replica.now() - heardFromLeader > DerivedProtocolTimeout.LONELY.millis(replica.options()) * times;
  }

  /**
   * Leader stickiness (dissertation, section 4.2.3): a server that hears from a leader ignores candidates, so a removed
   * or disconnected server cannot disturb the cluster. With leases this is a promise that only time can end, even
   * across a restart (section 6.4.1): a restarted server behaves as if it had just heard from a leader.
   */
  public boolean hasLeader() {
    return (replica.options().isLeaseReads() || !replica.leaderId().isEmpty() && !doubtful)
      && leaderSilence() < replica.options().getMinElectionTimeout() * times;
  }

  /** This server's own lateness excuses only a leader that it knows and does not doubt. */
  private long leaderSilence() {
    return replica.leaderId().isEmpty() || doubtful ? replica.now() - heardFromLeader
      : replica.waitedSince(heardFromLeader);
  }
}
