package io.rafty.vertx.internal.protocol.raft;

/**
 * Lets an idle leader send heartbeats less often, while its followers wait correspondingly longer for it. The leader
 * first asks for this in ordinary heartbeats, and slows down when all followers have agreed. As soon as there is work,
 * it returns to the usual pace. This only affects when elections begin: votes, terms and commitment never depend on
 * time, and a lease (dissertation, section 6.4.1) needs voters that wait at least the minimum election timeout.
 */
final class Quiescence {

  /** Idle groups are spread over so many beats, so that thousands of them do not hold up an event loop at once. */
  private static final int IDLE_BEATS = 5;
  /** With one beat in an interval, a heartbeat could closely follow the entries of a busy group. */
  private static final int BEATS = 2;

  private static final int BRIEF_HEARTBEATS = 2;

  private final Replica replica;
  private final Followers followers;
  private final int slowdown;
  private final Beat beat;
  private long lastBusy;
  private long lastRequest = Progress.NEVER;
  private boolean slow;
  /** When the last idle time began, and when it ended. */
  private long slowSince = Progress.NEVER;
  private long wokeAt = Progress.NEVER;

  Quiescence(Replica replica, Followers followers) {
    this.replica = replica;
    this.followers = followers;
    this.slowdown = Math.max(1, replica.options().getIdleSlowdown());
    this.beat = Beat.of(replica.options());
    this.lastBusy = replica.now();
  }

  /**
   * Called before messages are sent.
   *
   * @param nothing true if the leader has no work. Followers that lack entries count as work, but not a follower that
   *                is down: when it comes back it looks for a leader, and that ends the idle state.
   */
  void consider(boolean nothing, FollowerHealth health) {
    if (slowdown == 1 || nothing && !followers.sweeps()) {
      return;
    }
    if (!nothing || !followers.all().stream().allMatch(each -> level(each) || !health.isAlive(each.id()))) {
      end();
    } else if (timeoutFactor() > 1) {
      slow(followers.all().stream().allMatch(each -> each.timeoutFactor() > 1 || !health.isAlive(each.id())));
    }
  }

  private boolean level(Progress follower) {
    return follower.matchIndex() == replica.log().lastIndex() && !follower.probing();
  }

  /** A caller has brought work, so more is likely to follow. */
  void requested() {
    lastRequest = replica.now();
  }

  /** Somebody is missed. In a group, the followers must agree anew to a slowdown, and so show that they are there. */
  boolean wake() {
    if (beat.shared() && slow) {
      followers.all().forEach(each -> each.timeoutFactor(1));
    }
    return end();
  }

  /** There is work. True if the leader was idle. */
  boolean end() {
    boolean rested = slow;
    lastBusy = replica.now();
    slow(false);
    return rested;
  }

  private void slow(boolean now) {
    if (slow && !now) {
      followers.touchAll();
      wokeAt = replica.now();
    } else if (!slow && now) {
      slowSince = replica.now();
    }
    slow = now;
  }

  /** The milliseconds since a time, without those in which this leader was late, or was idle and expected no answer. */
  long since(long time) {
    // the wait before the slowdown is measured by itself, because this leader may have been late only then
    long beforeIdle = time < slowSince ? replica.waitedSince(time) - replica.waitedSince(slowSince) : 0;
    long idleFrom = Math.max(time, slowSince);
    long expectedFrom = Math.min(slow ? replica.now() : wokeAt, idleFrom + allowance());
    return beforeIdle + replica.waitedSince(Math.max(idleFrom, expectedFrom));
  }

  /**
   * How many times longer than usual followers should wait for the next message. A group without requests rests soon
   * after an election or a suspicion, since these come to all groups of a server at once.
   */
  int timeoutFactor() {
    long idle = DerivedProtocolTimeout.IDLE.millis(replica.options());
    long brief = beat.shared() ? BRIEF_HEARTBEATS * replica.options().getHeartbeatInterval() : idle;
    return replica.now() - lastBusy >= brief && replica.now() - lastRequest >= idle ? slowdown : 1;
  }

  /** Milliseconds between heartbeats. An overloaded server sends fewer, but enough for followers that are not. */
  private long interval() {
    long usual = replica.options().getHeartbeatInterval();
    if (slow || replica.stretched() == 1) {
      return usual * (slow ? slowdown : 1);
    }
    long followersWait = replica.options().getMinElectionTimeout() / replica.stretched();
    return Math.max(usual, Math.min(usual * replica.stretched(), followersWait - usual));
  }

  /** From when on a heartbeat is due, after a message at that time. */
  long dueAfter(long sent) {
    return beat.atOrBefore(sent + interval(), interval() / (slow ? IDLE_BEATS : BEATS));
  }

  /** When to wake up for that heartbeat. Idle leaders in one process do so together, even outside groups. */
  long nextAfter(long sent) {
    long together = slow ? replica.options().getHeartbeatInterval() : 1;
    return (dueAfter(sent) + together - 1) / together * together;
  }

  /** By how many milliseconds the responses of followers may be late while this leader is idle. */
  private long allowance() {
    return (slowdown + 1L) * replica.options().getHeartbeatInterval();
  }
}
