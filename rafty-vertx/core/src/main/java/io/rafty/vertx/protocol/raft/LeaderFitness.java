package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.message.AppendEntriesResponse;

/**
 * How well a server could serve as the leader, the best case first. A follower reports this in every acknowledgement.
 *
 * <p>The ordinal travels in the upper half of the field whose lower half is the apply delay. An earlier release reads
 * the whole field as a very long delay. Such a release therefore treats the follower like a server whose state is
 * unavailable: it prefers the fitter voters, whatever its timeouts are, but still carries out a transfer that names the
 * follower.
 */
public enum LeaderFitness {

  /** The server could serve all requests. A server of an earlier release always appears to be fit. */
  FIT,
  /** The server would reject some requests until its state machine has finished preparing itself. */
  PREPARING,
  /** The server would hand the leadership over at once, even to a voter that is preparing. */
  HANDS_OVER;

  boolean isWorseThan(LeaderFitness other) {
    return compareTo(other) > 0;
  }

  /** The value of {@link AppendEntriesResponse#conflictIndex()} in an acknowledgement. */
  long encodeWith(long applyDelay) {
    return ((long) ordinal() << Integer.SIZE) | Math.min(applyDelay, Integer.MAX_VALUE);
  }

  /** Reads an acknowledgement. A value that this release does not know counts as the worst case. */
  static LeaderFitness of(AppendEntriesResponse acknowledgement) {
    long code = acknowledgement.conflictIndex() >>> Integer.SIZE;
    return code == FIT.ordinal() ? FIT : code == PREPARING.ordinal() ? PREPARING : HANDS_OVER;
  }
}
