package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.RaftOptions;

/** The protocol's timeouts that are multiples of the maximum election timeout, each with its rationale. */
public enum DerivedProtocolTimeout {

  /** A member that is unresponsive or lagging for this long may be replaced. A restart takes less time. */
  GONE(20),
  /** On any usable link, a message arrives within this time. */
  ARRIVAL(10),
  /** How long an entry serves as a test of the voters' disks, so that a slow disk can store it before the next test. */
  PROOF(4),
  /** Leadership is offered to the same voter again after this time: each attempt delays requests. */
  OFFER_PAUSE(20),
  /** The minimum time as leader before a transfer because of a slow disk: the next leader's disk may be as slow. */
  SETTLED(2),
  /**
   * A server that accepts no connections for this long counts as unreachable, and as a leader it transfers leadership.
   * Followers reconnect in half this time.
   */
  UNCALLABLE(4),
  /** A repair request, and the leader's permit for it, expire after this time. */
  REPAIR_ORDER(2),
  /** A leader has this long to repair damaged data that a follower needs. The next leader may have damage too. */
  MENDED(5),
  /** The maximum interval between probes of an address that keeps giving the same response, or none. */
  PROBE_PAUSE(8),
  /** A server without a leader for this long asks the others who leads: that is enough time for several elections. */
  LONELY(4),
  /** An implausible message is reported for this long, so that a sender that keeps trying is reported only once. */
  IMPLAUSIBLE(10),
  /** The server's own lateness prolongs a wait by at most this time, or a starved server would never act. */
  EXCUSED(3),
  /** A leader without work for this long is idle. The pauses of a busy application are shorter. */
  IDLE(3);

  private final int electionTimeouts;

  DerivedProtocolTimeout(int electionTimeouts) {
    this.electionTimeouts = electionTimeouts;
  }

  public long millis(RaftOptions options) {
    return electionTimeouts * options.getMaxElectionTimeout();
  }
}
