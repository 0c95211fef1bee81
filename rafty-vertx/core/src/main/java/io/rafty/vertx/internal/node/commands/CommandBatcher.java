package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.vertx.core.Completable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Collects a leader's commands, so that they enter the log together: as one run, one write, and one message for each
 * follower. The commands wait for the next turn. They also wait briefly for a write in progress, which would delay
 * their answers anyway. If many groups of the server are busy, they even wait until the earlier entries are committed.
 * Otherwise, load that is spread over many groups would give each command its own messages and turns, which cost
 * several times as much as the command. {@link GroupCommitDelay} may hold commands too. To the protocol, a held command
 * is a command that arrives later.
 */
final class CommandBatcher {

  /**
   * Commands wait for the previous commit only if this many leaders of the server are busy. With fewer leaders, it is
   * faster not to wait.
   */
  private static final int MIN_BUSY_LEADERS = 16;

  /**
   * Commands wait at most this long for a write in progress. If the write takes longer, they enter the log, so that the
   * followers can store them meanwhile.
   */
  private static final int WRITE_MILLIS = 2;

  /**
   * While many groups are busy, a batch stops waiting for the commit once it has this many commands, or
   * {@link #FULL_BATCH_BYTES}. Such a batch is large enough to be worth its own messages.
   */
  private static final int FULL_BATCH_COMMANDS = 64;
  private static final int FULL_BATCH_BYTES = 64 << 10;

  /** A command that is held. */
  record Command(Envelope envelope, int hops, long deadline, Completable<Answer> handler) {
  }

  private final AtomicInteger busyLeaders;
  private final RaftOptions options;
  private final GroupCommitDelay callers;
  private List<Command> held = new ArrayList<>();
  private long bytes;
  private long since;
  private boolean busy;

  /** Creates the batcher. {@code busyLeaders} counts the nodes of the server that wait for a commit. */
  CommandBatcher(AtomicInteger busyLeaders, RaftOptions options, GroupCommitDelay callers) {
    this.busyLeaders = busyLeaders;
    this.options = options;
    this.callers = callers;
  }

  int size() {
    return held.size();
  }

  /**
   * Adds a command, which never overtakes another command. {@code open} is the number of all commands that await a
   * response.
   */
  void hold(long now, Command command, int open) {
    callers.arrived(open, held.size() + 1);
    since = held.isEmpty() ? now : since;
    held.add(command);
    bytes += command.envelope.length();
  }

  /** True if there are commands that should enter the log. */
  boolean isDue(long now, boolean writing) {
    if (held.isEmpty() || now - since >= options.getHeartbeatInterval()) {
      return !held.isEmpty();
    }
    if (isCrowded()) {
      return held.size() >= FULL_BATCH_COMMANDS || bytes >= FULL_BATCH_BYTES;
    }
    if (bytes < FULL_BATCH_BYTES && callers.areExpected(held.size())) {
      return false;
    }
    return !writing || now - since >= WRITE_MILLIS || held.size() >= options.getMaxEntriesPerAppend()
      || bytes >= options.getMaxBytesPerAppend();
  }

  /**
   * Returns the milliseconds until the held commands must be checked again, because their wait for a write or for more
   * callers may then be over.
   */
  long untilOverdue(long now) {
    return Math.max(1, since + WRITE_MILLIS - now);
  }

  /**
   * True if commands wait for a commit, because many groups are busy. They need no timer: the commit causes a turn, and
   * so does the next heartbeat, which ends the wait.
   */
  boolean isCrowded() {
    return busy && busyLeaders.get() >= MIN_BUSY_LEADERS;
  }

  /** Called at the end of each turn, with the number of released commands that have no response yet. */
  void observe(boolean writing, int released) {
    callers.observe(writing, released);
  }

  /** Sets whether this leader waits for a commit. */
  void busy(boolean now) {
    if (busy != now) {
      busy = now;
      busyLeaders.addAndGet(now ? 1 : -1);
    }
  }

  /**
   * Removes and returns all held commands. A command that a caller submits while these are being handled is held for a
   * later turn.
   */
  List<Command> release(int open) {
    if (!held.isEmpty()) {
      callers.released(open);
    }
    List<Command> all = held;
    held = new ArrayList<>();
    bytes = 0;
    return all;
  }
}
