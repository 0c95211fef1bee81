package io.rafty.vertx.internal.protocol.raft;

/**
 * Decides when followers get an empty message only to learn the commit index. In the paper it travels with the next
 * entries or heartbeat (section 5.3), so a watch on a follower of a quiet leader would wait for up to a heartbeat.
 *
 * <p>A notice is sent at once, except in a stream of commands: there the next entries will carry the commit index, and
 * notices would double the number of messages. Only the last commit of a stream is told one pause late.
 *
 * <p>Callers that wait for each notice also look like a stream, until a notice is late. Such a stream ends as soon as
 * it has begun, and goes on right after the notice. The next stream then needs more commits.
 */
final class CommitNotice {

  /** So many commits without a pause make a stream. If it lasts for as many again, nobody waits for its notices. */
  static final int STREAM = 32;
  /** The most commits that a stream needs. Callers that wait for each notice lose one pause in as many. */
  static final int MAX_THRESHOLD = 2048;
  /** One late notice is enough to make the later ones rarer than 1 in 100. */
  private static final int GROWTH = 8;

  /** A stream ends when no entry follows a commit for so many milliseconds. */
  private final long pause;
  private long committedAt = Progress.NEVER;
  private boolean followed;
  private int withoutPause;
  /** The commits without a pause that make a stream now. */
  private int threshold = STREAM;

  CommitNotice(long pause) {
    this.pause = pause;
  }

  void committed(long now) {
    committedAt = now;
    followed = false;
  }

  void appended(long now) {
    if (followed) {
      return;
    }
    followed = true;
    long gap = now - committedAt;
    boolean lasting = withoutPause >= threshold + STREAM;
    if (gap >= pause) {
      // a caller that was fast enough for a stream goes on within a pause after its notice
      boolean waited = withoutPause >= threshold && !lasting && gap < 2 * pause;
      threshold = Math.clamp(waited ? GROWTH * threshold : threshold / 2, STREAM, MAX_THRESHOLD);
      withoutPause = 0;
    } else if (lasting) {
      threshold = STREAM;
    } else {
      withoutPause++;
    }
  }

  /** From when on followers are told of the last commit. */
  long due() {
    return withoutPause < threshold ? committedAt : committedAt + pause;
  }
}
