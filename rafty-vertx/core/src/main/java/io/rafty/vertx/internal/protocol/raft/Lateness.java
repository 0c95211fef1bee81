package io.rafty.vertx.internal.protocol.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the periods in which this server's own thread was late, as shown by an overdue timer. In such a period, the
 * server may have been unable to send a heartbeat, to read a message, or to see the end of a write. That time therefore
 * does not count against other servers or the disk.
 *
 * <p>Lateness only prolongs waits, on which safety never depends. A leader must not use it for its lease, because the
 * clocks of the voters keep running.
 *
 * <p>If the leader fails silently and a quorum needs a late server, the failover can take up to 3 x {@code
 * maxElectionTimeout} longer.
 */
public final class Lateness {

  /** The timer is late once it is overdue by the minimum election timeout divided by this value. */
  private static final int TOLERANCES_PER_TIMEOUT = 20;
  /**
   * The lower bound for that tolerance. Even on an idle machine, a timer may fire a few milliseconds after its time.
   */
  private static final long MIN_TOLERANCE_MILLIS = 10;

  private record Period(long from, long until) {

    long millis() {
      return until - from;
    }

    long millisAfter(long time) {
      return Math.max(0, until - Math.max(from, time));
    }
  }

  private final Replica replica;
  /**
   * The periods of lateness, the oldest first. An old period is dropped once the later periods alone add up to the
   * maximum by which a wait can be prolonged.
   */
  private final List<Period> periods = new ArrayList<>();
  private long recordedMillis;
  /** The end of the last period. It is kept outside the list for speed, because every turn of every group reads it. */
  private long lateUntil = Long.MIN_VALUE;
  private long timerDue = Long.MAX_VALUE;
  /** When this server's own sync beside the log has ended; {@link Long#MAX_VALUE} while it is in progress. */
  private long diskSharedUntil = Long.MIN_VALUE;

  Lateness(Replica replica) {
    this.replica = replica;
  }

  /** Called when the thread sets its timer for this time. If the previous timer was overdue, a late period ends now. */
  public void timerSet(long due) {
    if (isLate()) {
      periods.add(new Period(timerDue, replica.now()));
      lateUntil = replica.now();
      recordedMillis += replica.now() - timerDue;
      while (periods.size() > 1 && recordedMillis - periods.get(0).millis() >= limit()) {
        recordedMillis -= periods.remove(0).millis();
      }
    }
    timerDue = Math.max(due, replica.now());
  }

  /**
   * Returns by how many milliseconds a wait that began at this time is prolonged. An overdue timer counts even before
   * it has fired, because an event loop reads its messages before it runs its timers.
   */
  long since(long time) {
    if (lateUntil <= time && timerDue >= replica.now()) {
      return 0;
    }
    long millis = isLate() ? Math.max(0, replica.now() - Math.max(timerDue, time)) : 0;
    for (int i = periods.size() - 1; i >= 0 && periods.get(i).until() > time; i--) {
      millis += periods.get(i).millisAfter(time);
    }
    return Math.min(millis, limit());
  }

  /** Called when this server begins or ends a sync of its own on the disk of the log. */
  public void diskShared(boolean isInProgress) {
    diskSharedUntil = isInProgress ? Long.MAX_VALUE : replica.now();
  }

  /**
   * How long a write to the log that began at this time may take. A write that may have waited behind this server's own
   * sync gets the time for both, so that this sync cannot end a leadership.
   */
  long writeLimit(long startedAt, long millis) {
    return startedAt < diskSharedUntil ? 2 * millis : millis;
  }

  private boolean isLate() {
    return timerDue < replica.now()
      - Math.max(MIN_TOLERANCE_MILLIS, replica.options().getMinElectionTimeout() / TOLERANCES_PER_TIMEOUT);
  }

  private long limit() {
    return DerivedProtocolTimeout.EXCUSED.millis(replica.options());
  }
}
