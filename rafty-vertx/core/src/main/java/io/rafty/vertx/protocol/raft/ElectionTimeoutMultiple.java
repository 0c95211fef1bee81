package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.RaftOptions;

/** The waits of the protocol that are multiples of the maximum election timeout, each with its reason. */
public enum ElectionTimeoutMultiple {

  /** Another member may take the place of one that is silent, or lags, for this long. A restart takes less. */
  GONE(20),
  /** On any usable link, a message arrives within this time. */
  ARRIVAL(10),
  /** An entry serves as proof of a disk for this long, so that a slow disk can store it before the next is asked. */
  PROOF(4),
  /** Leadership is offered to the same voter again after this time: each attempt delays requests. */
  OFFER_PAUSE(20),
  /** A server leads for this long before it hands over because of its disk: the next disk may be as slow. */
  SETTLED(2),
  /**
   * A server that cannot be called for this long counts as away, and a leader hands over. Followers try to connect
   * again in half the time.
   */
  UNCALLABLE(4),
  /** An order to repair a server, and the leader's permit for it, are used within this time or not at all. */
  REPAIR_ORDER(2),
  /** A leader has this long to replace damaged data that a follower needs. The next leader may have damage too. */
  MENDED(5),
  /** An address that keeps giving the same answer, or none, is asked this seldom. */
  PROBE_PAUSE(8),
  /** A server without a leader for this long asks the others for it: several elections would have found one. */
  LONELY(4),
  /** An implausible message is reported for this long, so that a sender that keeps trying is reported only once. */
  IMPLAUSIBLE(10),
  /** A leader without work for this long is idle. The pauses of a busy application are shorter. */
  IDLE(3);

  private final int electionTimeouts;

  ElectionTimeoutMultiple(int electionTimeouts) {
    this.electionTimeouts = electionTimeouts;
  }

  public long millis(RaftOptions options) {
    return electionTimeouts * options.getMaxElectionTimeout();
  }
}
