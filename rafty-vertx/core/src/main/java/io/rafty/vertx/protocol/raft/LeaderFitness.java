package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.message.AppendEntriesResponse;

/**
 * How well a server could serve as the leader, the best case first. A follower reports this in every acknowledgement.
 *
 * <p>The ordinal travels in the upper half of the field whose lower half is the apply delay.
 */
public enum LeaderFitness {

  /** The server could serve all requests. */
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
