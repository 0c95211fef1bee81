package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.RaftOptions;

/** The protocol's timeouts that are multiples of the maximum election timeout, each with its rationale. */
public enum DerivedProtocolTimeout {

  /** A member that is unresponsive or lagging for this long may be replaced. A restart takes less time. */
  GONE(20),
  /** On any usable link, a message arrives within this time. */
  ARRIVAL(10),
  /**
   * How long one entry serves as the test of the voters' disks. A slow disk needs that time to store the entry before
   * the next test begins.
   */
  PROOF(4),
  /** The pause before leadership is offered to the same voter again, because each attempt delays requests. */
  OFFER_PAUSE(20),
  /**
   * Replaces {@link #OFFER_PAUSE} for a leader whose state machine is still preparing, or awaits a version. It is
   * shorter, because such a leader rejects some requests between the attempts.
   */
  URGENT_OFFER_PAUSE(5),
  /**
   * How long a server must have been the leader before it transfers leadership because of a slow disk. The next
   * leader's disk may be just as slow.
   */
  SETTLED(2),
  /**
   * A server that accepts no connections for this long counts as unreachable. If it is the leader, it transfers
   * leadership. Followers reconnect in half this time.
   */
  UNCALLABLE(4),
  /** A repair request, and the leader's permit for it, expire after this time. */
  REPAIR_ORDER(2),
  /**
   * How long a leader may take to repair damaged data that a follower needs, before it transfers leadership. It does
   * not transfer leadership at once, because the next leader may have damaged data too.
   */
  MENDED(5),
  /** The maximum interval between probes of an address that keeps giving the same response, or no response. */
  PROBE_PAUSE(8),
  /**
   * A server that has had no leader for this long asks the other servers who the leader is. This is enough time for
   * several elections.
   */
  LONELY(4),
  /**
   * How long an implausible message stays reported as a condition. A sender that keeps trying is therefore reported
   * only once.
   */
  IMPLAUSIBLE(10),
  /**
   * The maximum time by which a server's own {@link Lateness} prolongs a wait. Without this limit, a starved server
   * would never act on a timeout.
   */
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
