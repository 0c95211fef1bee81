package io.rafty.vertx.message;

/**
 * A follower's answer to {@link AppendEntries}.
 *
 * @param term          the follower's term, for the leader to update itself
 * @param success       true if the follower's log contained the entry before the new ones
 * @param matchIndex    on success: the index up to which the follower's log is on disk and matches the leader's
 * @param conflictTerm  on failure: the term of the follower's entry at {@code prevLogIndex}, 0 if it has none. On
 *                      success: a bit for each voter to which the follower can open no connection, the lowest for the
 *                      first of {@code Configuration.everybody()} that votes; 0 if there is none, or it does not tell
 * @param conflictIndex on failure: the follower's first index in that term, or one past its last entry. With it, the
 *                      leader goes back a whole term at a time (end of section 5.3 of the Raft paper). On success: the
 *                      lower 32 bits are the {@link #applyDelay()}, and the upper 32 bits are 0 unless the follower
 *                      asks not to be chosen as the next leader
 */
public record AppendEntriesResponse(long term, boolean success, long matchIndex, long conflictTerm,
                                    long conflictIndex) {

  /** A successful answer, with its {@link #applyDelay()}. */
  public static AppendEntriesResponse stored(long term, long matchIndex, long applyDelay) {
    return new AppendEntriesResponse(term, true, matchIndex, 0, applyDelay);
  }

  /**
   * On success, about how many milliseconds the follower needs to apply the committed entries that it has; 0 if it
   * keeps up, or does not tell. This travels in a field that only a failure uses otherwise, so any version can read it.
   */
  public long applyDelay() {
    return success ? Math.max(0, conflictIndex) & 0xFFFF_FFFFL : 0;
  }
}
