package io.rafty.vertx.node;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import java.util.function.BooleanSupplier;

/**
 * Keeps commands out of a leader's log that its links or disks would commit too late, as {@link Admission} does for the
 * state machine. One command at a time is timed, with the bytes that were in front of it.
 *
 * <p>A long wait alone proves no overload: the way may be long, or a disk may have paused. So it takes a slow commit,
 * a slower one after it while the queue moves and grows, and more bytes than its speed would carry within the timeout.
 * From then on the queue is kept short, for as long as commands have to be rejected.
 */
final class CommitQueue {

  private static final long SHORT_QUEUE_MILLIS = 500;
  private static final long CALM_MILLIS = 1000;

  private final String nodeId;
  private final long timeout;
  private final long shortQueue;
  private long term;
  /** The command that is being timed; 0 if none is. */
  private long index;
  private long since;
  private long bytes;
  private long behind;
  private boolean alone;
  /** The same of the last one that was committed. */
  private long took;
  private long carried;
  /** How long a commit takes without any queue. */
  private long unqueued;
  private long committed;
  private boolean moved;
  private long movedAt;
  private long rejectedAt = Long.MIN_VALUE / 2;

  CommitQueue(RaftOptions options) {
    this.nodeId = options.getNodeId();
    this.timeout = options.getRequestTimeout();
    this.shortQueue = Math.min(SHORT_QUEUE_MILLIS, timeout / 10);
  }

  /** Rejects a command that would wait too long behind so many uncommitted bytes, unless it is urgent. */
  void admit(long now, long inTerm, long waiting, BooleanSupplier urgent) {
    movedAt = moved ? now : movedAt;
    moved = false;
    boolean overloaded = now - rejectedAt < CALM_MILLIS;
    boolean slowing = took > shortQueue && index != 0 && now - since > Math.max(took, timeout / 4)
      && now - movedAt < timeout / 5 && waiting > bytes;
    if (inTerm != term || carried == 0 || !(overloaded || slowing)) {
      return;
    }
    long wait = overloaded ? waiting * took / carried : waiting * (now - since) / Math.max(1, bytes + behind - waiting);
    long most = overloaded ? Math.min(Math.max(shortQueue, 2 * unqueued), timeout / 2) : timeout - timeout / 10;
    if (wait > most && !urgent.getAsBoolean()) {
      rejectedAt = now;
      throw new RejectedException(RejectedException.Reason.OVERLOADED, "the links or disks are overloaded: " + waiting
        + " bytes wait to be committed, which takes about " + wait + " ms. Retry a little later", nodeId);
    }
  }

  /** A command has become the entry at {@code at}, and has raised the uncommitted bytes. */
  void appended(long now, long inTerm, long at, long before, long after) {
    if (inTerm != term) {
      term = inTerm;
      index = 0;
      carried = 0;
    }
    if (index == 0) {
      index = at;
      since = now;
      bytes = after;
      behind = 0;
      alone = before == 0;
    } else {
      behind += after - before;
    }
  }

  /** Called at each turn. */
  void committed(Env env, long upTo) {
    moved |= upTo > committed;
    committed = upTo;
    if (index != 0 && upTo >= index) {
      index = 0;
      took = Math.max(1, env.now() - since);
      carried = bytes;
      unqueued = alone ? took : Math.min(unqueued, took);
    }
  }
}
