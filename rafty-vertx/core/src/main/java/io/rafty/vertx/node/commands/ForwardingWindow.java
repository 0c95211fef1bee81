package io.rafty.vertx.node.commands;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.Env;

/**
 * Limits the commands that a follower has forwarded without a response. Further commands wait on the follower, which
 * can still reject them. Without this limit, the queue to a busy leader grows until every command times out in it, and
 * the leader works only for callers that have given up.
 */
final class ForwardingWindow {

  private static final int MIN_COMMANDS = 1024;
  private static final int PENDING_REQUESTS_DIVISOR = 16;
  private static final long NONE = -1;

  private final int capacity;
  private final long timeoutMillis;
  private final long shortQueueMillis;
  private final long minResponseGapMillis;
  private int forwarded;
  /** The number of the command whose response is being timed. */
  private long timed = NONE;
  private long timedSince;
  private long responseMillis;
  private long overloadedAt = Long.MIN_VALUE / 2;
  /** The highest number of a command that has its result, now and at the previous {@link #checkProgress}. */
  private long lastAnswered;
  private long lastChecked;
  private long progressAt = Long.MIN_VALUE / 2;

  ForwardingWindow(RaftOptions options) {
    this.capacity = capacity(options);
    this.timeoutMillis = options.getRequestTimeout();
    this.shortQueueMillis = OverloadGuard.shortQueueMillis(options);
    this.minResponseGapMillis = options.getMaxElectionTimeout();
  }

  static int capacity(RaftOptions options) {
    return Math.max(MIN_COMMANDS, options.getMaxPendingRequests() / PENDING_REQUESTS_DIVISOR);
  }

  boolean isFull() {
    return forwarded >= capacity;
  }

  void enter() {
    forwarded++;
  }

  /** Times the response to a command that has just entered, unless another command is being timed. */
  void time(long now, long number) {
    if (timed == NONE) {
      timed = number;
      timedSince = now;
    }
  }

  void leave(Env env, long number) {
    forwarded--;
    if (number == timed) {
      timed = NONE;
      responseMillis = env.now() - timedSince;
    }
  }

  void answered(long number) {
    lastAnswered = Math.max(lastAnswered, number);
  }

  /** Called periodically, which saves reading the clock for each response. */
  void checkProgress(long now) {
    progressAt = lastAnswered > lastChecked ? now : progressAt;
    lastChecked = lastAnswered;
  }

  /**
   * True if the leader is still responding to earlier commands, and has not responded to a later command. The command
   * is then queued rather than lost, and sending it again would only add to the leader's work. When the responses
   * stop, the command counts as lost after half of its remaining time, limited to one to two election timeouts.
   */
  boolean isQueuedAtLeader(long now, long number, long deadline) {
    long gap = Math.max(minResponseGapMillis, Math.min(2 * minResponseGapMillis, deadline - now));
    return number > lastAnswered && now - progressAt < gap;
  }

  /** The earlier response times say nothing about a new leader. */
  void forgetResponseTime() {
    timed = NONE;
    responseMillis = 0;
    lastChecked = lastAnswered;
    progressAt = Long.MIN_VALUE / 2;
  }

  /** True if a command that is forwarded now would probably get its response after its deadline. */
  boolean isTooLate(long now, long deadline) {
    return deadline - now < marginMillis();
  }

  private long marginMillis() {
    return Math.min(timeoutMillis / 2, timeoutMillis / 10 + 2 * responseMillis);
  }

  /**
   * True if a new command would wait too long behind so many commands. As in {@link OverloadGuard}, a burst may use
   * nearly the whole timeout, but the queue is kept short during sustained overload.
   */
  boolean isQueueTooLong(long now, long ahead, long oldestWaitedMillis) {
    return oldestWaitedMillis > shortQueueMillis && (now - overloadedAt < OverloadGuard.CALM_MILLIS
      || ahead * responseMillis / capacity > timeoutMillis - marginMillis());
  }

  void rejectedNewCommand(long now) {
    overloadedAt = now;
  }

  RejectedException rejection() {
    return new RejectedException(RejectedException.Reason.OVERLOADED, "the leader is overloaded: the command would wait"
      + " too long behind " + capacity + " forwarded commands. Retry a little later");
  }
}
