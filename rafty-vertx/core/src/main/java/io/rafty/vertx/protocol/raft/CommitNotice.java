package io.rafty.vertx.protocol.raft;

/**
 * Decides when followers get an empty message only to learn the commit index. In the paper it travels with the next
 * entries or heartbeat (section 5.3), so a watch on a follower of a quiet leader would wait for up to a heartbeat.
 *
 * <p>A notice is sent at once, except in a stream of commands: there the next entries will carry the commit index, and
 * notices would double the number of messages. Only the last commit of a stream is told one pause late.
 */
final class CommitNotice {

  /** So many commits without a pause make a stream. A caller that waits for each notice loses one pause in as many. */
  static final int STREAM = 32;

  /** A stream ends when no entry follows a commit for so many milliseconds. */
  private final long pause;
  private long committedAt = Progress.NEVER;
  private boolean followed;
  private int withoutPause;

  CommitNotice(long pause) {
    this.pause = pause;
  }

  void committed(long now) {
    committedAt = now;
    followed = false;
  }

  void appended(long now) {
    if (!followed) {
      followed = true;
      withoutPause = now - committedAt < pause ? Math.min(STREAM, withoutPause + 1) : 0;
    }
  }

  /** From when on followers are told of the last commit. */
  long due() {
    return withoutPause < STREAM ? committedAt : committedAt + pause;
  }
}
