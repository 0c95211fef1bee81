package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.RaftOptions;

/**
 * Decides whether a leader may answer reads without asking the others (dissertation, section 6.4.1). No server that has
 * heard from it votes for another candidate within the minimum election timeout. The leader counts this time on its own
 * clock, from when it sent its message, less the allowed clock drift. A pause of the process can end the lease, but not
 * extend it, since the clock goes on.
 */
final class Lease {

  private final Replica replica;
  private final long length;
  private boolean surrendered;

  Lease(Replica replica) {
    this.replica = replica;
    this.length = length(replica.options());
  }

  /** Both clocks count whole milliseconds, so the voter's wait may end up to one millisecond early. */
  private static long length(RaftOptions options) {
    return (long) (options.getMinElectionTimeout() * (1 - options.getMaxClockDrift())) - 1;
  }

  /** Gives up the lease for the rest of the term. What endangers it may happen at any later time. */
  void surrender() {
    surrendered = true;
  }

  /** True if the lease still holds that a quorum granted by answering a message sent at {@code sentAt}. */
  boolean heldSince(long sentAt) {
    return replica.options().isLeaseReads() && !surrendered && !replica.diskStalled()
      && replica.now() - sentAt < length;
  }
}
