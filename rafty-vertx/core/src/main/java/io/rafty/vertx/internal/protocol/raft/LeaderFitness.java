package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.message.AppendEntriesResponse;
import java.util.List;

/**
 * How well a server could serve as the leader, the best case first. A follower reports this in every acknowledgement.
 *
 * <p>The code travels in the upper half of the field whose lower half is the apply delay.
 */
public enum LeaderFitness {

  /** The server could serve all requests. */
  FIT(0),
  /**
   * The server's code has a version that is not reached, but no command has needed that version yet. A leader counts
   * such a server as {@link #FIT} or as {@link #AWAITS_VERSION}: see {@link FollowerHealth#fitness}.
   */
  AHEAD(3),
  /** The server would reject some commands until the version of its code is reached. */
  AWAITS_VERSION(4),
  /** The server would reject some requests until its state machine has finished preparing itself. */
  PREPARING(1),
  /** The server would hand the leadership over at once, even to a voter that is preparing. */
  HANDS_OVER(2);

  private static final List<LeaderFitness> ALL = List.of(values());

  private final long code;

  LeaderFitness(long code) {
    this.code = code;
  }

  boolean isWorseThan(LeaderFitness other) {
    return compareTo(other) > 0;
  }

  /** The value of {@link AppendEntriesResponse#conflictIndex()} in an acknowledgement. */
  long encodeWith(long applyDelay) {
    return (code << Integer.SIZE) | Math.min(applyDelay, Integer.MAX_VALUE);
  }

  /** Reads an acknowledgement. A value that this release does not know counts as the worst case. */
  static LeaderFitness of(AppendEntriesResponse acknowledgement) {
    long code = acknowledgement.conflictIndex() >>> Integer.SIZE;
    for (int i = 0; i < ALL.size(); i++) {
      if (ALL.get(i).code == code) {
        return ALL.get(i);
      }
    }
    return HANDS_OVER;
  }
}
