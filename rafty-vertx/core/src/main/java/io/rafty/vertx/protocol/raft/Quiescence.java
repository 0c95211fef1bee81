package io.rafty.vertx.protocol.raft;

/**
 * Lets an idle leader send heartbeats less often, while its followers wait correspondingly longer for it. The leader
 * first asks for this in ordinary heartbeats, and slows down when all followers have agreed. As soon as there is work,
 * it returns to the usual pace. This only affects when elections begin: votes, terms and commitment never depend on
 * time, and a lease (dissertation, section 6.4.1) needs voters that wait at least the minimum election timeout.
 */
final class Quiescence {

  /** A leader becomes idle after so many maximum election timeouts without work. */
  private static final int TIMEOUTS = 3;
  /** Idle groups are spread over so many beats, so that thousands of them do not hold up an event loop at once. */
  private static final int IDLE_BEATS = 5;
  /** With one beat in an interval, a heartbeat could closely follow the entries of a busy group. */
  private static final int BEATS = 2;

  private final Replica replica;
  private final Followers followers;
  private final int slowdown;
  private final Beat beat;
  private long lastBusy;
  private boolean slow;
  private long slowSince;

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
  void consider(boolean nothing) {
    if (slowdown == 1 || nothing && !followers.sweeps()) {
      return;
    }
    if (!nothing || !followers.all().stream().allMatch(each -> level(each) || down(each))) {
      end();
    } else if (timeoutFactor() > 1) {
      slowSince = slow ? slowSince : replica.now();
      slow = followers.all().stream().allMatch(each -> each.timeoutFactor() > 1 || down(each));
    }
  }

  private boolean level(Progress follower) {
    return follower.matchIndex() == replica.log().lastIndex() && !follower.probing();
  }

  private boolean down(Progress follower) {
    return replica.now() - follower.lastHeard() > replica.options().getMaxElectionTimeout() + allowance();
  }

  /** There is work. No follower is taken for dead because of the few messages in the idle state. */
  boolean end() {
    boolean rested = slow;
    lastBusy = replica.now();
    if (rested) {
      followers.touchAll();
      followers.all().stream().filter(each -> !down(each)).forEach(each -> each.heard(replica.now()));
    }
    slow = false;
    return rested;
  }

  /** How many times longer than usual followers should wait for the next message. */
  int timeoutFactor() {
    return replica.now() - lastBusy >= TIMEOUTS * replica.options().getMaxElectionTimeout() ? slowdown : 1;
  }

  /** Milliseconds between heartbeats. */
  private long interval() {
    return replica.options().getHeartbeatInterval() * (slow ? slowdown : 1);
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

  /** By how many milliseconds the answers of followers may be late. Silence before the slowdown is not excused. */
  long allowance() {
    return slow ? Math.min(interval() + replica.options().getHeartbeatInterval(), replica.now() - slowSince) : 0;
  }
}
