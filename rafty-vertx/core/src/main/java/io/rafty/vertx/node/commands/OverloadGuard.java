package io.rafty.vertx.node.commands;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.ApplyStopwatch;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.session.Envelope;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps commands out of a leader's log that would get their response too late. A command waits in two queues: to be
 * committed, and to be applied. A burst may use nearly the whole timeout in either queue. If that is not enough, the
 * load is a lasting overload, and a long queue would only add delay. So the queue is kept short for as long as commands
 * have to be rejected.
 *
 * <p>The log gets only enough commands to keep the state machine busy. The others wait in the {@link AdmissionQueue},
 * where they can still be rejected. So a wrong estimate of the speed neither fails a burst nor leaves outcomes unknown.
 */
final class OverloadGuard {

  /** This part of the timeout is left for the other queue. */
  private static final int TIMEOUT_MARGIN_DIVISOR = 10;
  /** This part of the timeout is left for queued commands that are slower than the measured commands. */
  private static final int ESTIMATE_MARGIN_DIVISOR = 3;
  /** The state machine must not run dry, however slow it is. */
  private static final int MIN_BACKLOG_ENTRIES = 2;
  /** The work that the log should have for the state machine, besides the work that lasts for two commits. */
  private static final long MIN_BACKLOG_MILLIS = 50;
  private static final long SHORT_QUEUE_MILLIS = 500;
  /** An overload is over when nothing was rejected for so long. */
  static final long CALM_MILLIS = 1000;

  private final String nodeId;
  private final ApplyStopwatch stopwatch;
  private final Predicate<Envelope> urgent;
  private final RecentSmallCommands smallCommands = new RecentSmallCommands();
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
  private long commitsFullAt = Long.MIN_VALUE / 2;
  private long lastQueuedAt;
  private long machineFullAt = Long.MIN_VALUE / 2;

  OverloadGuard(RaftOptions options, ApplyStopwatch stopwatch, Predicate<Envelope> urgent) {
    this.stopwatch = stopwatch;
    this.urgent = urgent;
    this.nodeId = options.getNodeId();
    this.timeout = options.getRequestTimeout();
    this.shortQueue = shortQueueMillis(options);
  }

  /** How long commands may wait in a queue during sustained overload. */
  static long shortQueueMillis(RaftOptions options) {
    return Math.min(SHORT_QUEUE_MILLIS, options.getRequestTimeout() / TIMEOUT_MARGIN_DIVISOR);
  }

  /** True if the state machine needs more commands than the entries that are not applied yet. */
  boolean hasRoomBehind(long now, long backlog) {
    if (backlog < MIN_BACKLOG_ENTRIES) {
      return true;
    }
    // only a larger batch shows whether it takes longer than a small batch
    return stopwatch.hasRoomInBatch(backlog)
      ? stopwatch.waitBehind(backlog) <= (isMachineOverloaded(now) ? shortQueue : maxQueueMillis())
      : !stopwatch.lastsFor(backlog, MIN_BACKLOG_MILLIS + 2 * unqueued);
  }

  private boolean isMachineOverloaded(long now) {
    return now - machineFullAt < CALM_MILLIS;
  }

  /** True if a command that has waited so long before the log would time out in it, behind so many entries. */
  boolean wouldTimeOut(long waited, long backlog) {
    return waited > shortQueue && waited + 2 * unqueued + stopwatch.waitBehind(backlog + 1) >= timeout;
  }

  /** The milliseconds for which a command may wait before the log. */
  long maxQueueMillis() {
    return timeout - timeout / TIMEOUT_MARGIN_DIVISOR;
  }

  /** Less than a command may wait, because it would expire in the queue whenever the estimate is a little too low. */
  private long maxEstimatedWaitMillis() {
    return timeout - timeout / ESTIMATE_MARGIN_DIVISOR;
  }

  /**
   * Rejects a new command that would wait too long, unless it is urgent.
   *
   * @param ahead        the commands that are applied before it
   * @param oldestWaited the milliseconds for which the oldest command has waited before the log
   */
  void admitToQueue(long now, long ahead, long oldestWaited, Envelope command) {
    lastQueuedAt = now;
    smallCommands.record(now, command.length());
    long wait = stopwatch.waitBehind(ahead);
    boolean tooLong = isMachineOverloaded(now) ? Math.max(wait, oldestWaited) > shortQueue
      : oldestWaited > shortQueue && wait > maxEstimatedWaitMillis();
    if (tooLong && !urgent.test(command)) {
      recordMachineFull(now);
      throw new RejectedException(RejectedException.Reason.OVERLOADED, "the state machine is overloaded: " + ahead
        + " commands wait to be applied, which takes about " + Math.max(wait, oldestWaited) + " ms. Retry a little"
        + " later", nodeId);
    }
  }

  private void recordMachineFull(long at) {
    if (smallCommands.exist(at)) {
      machineFullAt = Math.max(machineFullAt, at);
    }
  }

  /** Returns the rejection of a command that has waited too long before the log, unless it is urgent. */
  Optional<RejectedException> expired(long waited, Envelope command) {
    if (urgent.test(command)) {
      return Optional.empty();
    }
    // the end of a single burst is no lasting overload
    recordMachineFull(lastQueuedAt);
    return Optional.of(new RejectedException(RejectedException.Reason.OVERLOADED, "the state machine is overloaded: the"
      + " command has waited " + waited + " ms for earlier commands. Retry a little later", nodeId));
  }

  /**
   * Rejects a command that would wait too long behind so many uncommitted bytes, unless it is urgent. One command at a
   * time is timed, with the bytes that were in front of it.
   *
   * <p>A long wait alone proves no overload: the way may be long, or a disk may have paused. So it takes a slow commit,
   * a slower one after it while the queue moves and grows, and more bytes than its speed would carry within the
   * timeout. Or it takes a command that has waited in the queue for nearly its whole timeout.
   */
  void admitToCommit(long now, long inTerm, long waiting, Envelope command) {
    movedAt = moved ? now : movedAt;
    moved = false;
    // a small command that has not waited says nothing about the speed for large ones
    boolean queued = Math.max(took, index == 0 ? 0 : now - since) - unqueued > shortQueue / 4;
    boolean overloaded = queued
      && (now - commitsFullAt < CALM_MILLIS || took > timeout - timeout / TIMEOUT_MARGIN_DIVISOR);
    boolean slowing = took > shortQueue && index != 0 && now - since > Math.max(took, timeout / 4)
      && now - movedAt < timeout / 5 && waiting > bytes;
    if (inTerm != term || carried == 0 || !(overloaded || slowing)) {
      return;
    }
    long wait = overloaded ? waiting * took / carried : waiting * (now - since) / Math.max(1, bytes + behind - waiting);
    long most = overloaded ? Math.min(Math.max(shortQueue, 2 * unqueued), timeout / 2)
      : timeout - timeout / TIMEOUT_MARGIN_DIVISOR;
    if (wait > most && !urgent.test(command)) {
      commitsFullAt = now;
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
