package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.admission.Deadlines;

/**
 * Limits the number and the bytes of the commands that a follower has forwarded without a response. Further commands
 * wait on the follower, which can still reject them. Without this limit, the queue to a busy leader grows until every
 * command times out in it, and the leader works only for callers that have given up.
 *
 * <p>The bytes are limited only while responses are slow, so that a distant follower can use its bandwidth.
 */
final class ForwardingWindow {

  /**
   * The window holds {@code maxPendingRequests} divided by {@link #PENDING_REQUESTS_DIVISOR}, which is 4,096 commands
   * by default, but at least this many. A follower can thus use only a small part of the leader's queue.
   */
  private static final int MIN_COMMANDS = 1024;
  private static final int PENDING_REQUESTS_DIVISOR = 16;
  /**
   * While responses are slow, the window holds {@code maxPendingBytes} divided by {@link #PENDING_BYTES_DIVISOR}, but
   * at least this many bytes. If the distance to the leader alone makes responses slow, raise {@code maxPendingBytes}.
   */
  private static final long MIN_BYTES = 2 << 20;
  private static final int PENDING_BYTES_DIVISOR = 8;
  /**
   * A response is normally timed only if this many bytes are in flight. Timing reads the clock, which would slow down a
   * few small commands.
   */
  private static final long MIN_TIMED_BYTES = MIN_BYTES / 4;
  private static final long NONE = -1;

  private final int capacity;
  private final long capacityBytes;
  private final long timeoutMillis;
  private final long shortQueueMillis;
  private final long minResponseGapMillis;
  private int forwarded;
  private long forwardedBytes;
  private long heldBytes;
  /** The number of the command whose response is being timed. */
  private long timed = NONE;
  private long timedSince;
  private boolean timedWasHeld;
  private long responseMillis;
  private long respondedAt;
  /** True while responses are so slow that the bytes are limited. */
  private boolean slow;
  /**
   * The highest number of a command that has its result. The next field has its value at the previous
   * {@link #checkProgress}.
   */
  private long lastAnswered;
  private long lastChecked;
  private long progressAt = Long.MIN_VALUE / 2;

  ForwardingWindow(RaftOptions options) {
    this.capacity = capacity(options);
    this.capacityBytes = Math.max(MIN_BYTES, options.getMaxPendingBytes() / PENDING_BYTES_DIVISOR);
    this.timeoutMillis = options.getRequestTimeout();
    this.shortQueueMillis = Deadlines.shortQueueMillis(options);
    this.minResponseGapMillis = options.getMaxElectionTimeout();
  }

  static int capacity(RaftOptions options) {
    return Math.max(MIN_COMMANDS, options.getMaxPendingRequests() / PENDING_REQUESTS_DIVISOR);
  }

  boolean isFull() {
    return forwarded >= capacity || (slow && forwardedBytes >= capacityBytes);
  }

  /** Called when a command is forwarded. {@code held} is true if the command has waited for room. */
  void enter(long now, long number, int bytes, boolean held) {
    if (forwarded == 0 && now - respondedAt > timeoutMillis) {
      responseMillis = 0;
      slow = false;
    }
    forwarded++;
    forwardedBytes += bytes;
    if (timed == NONE && (held || slow || forwardedBytes >= MIN_TIMED_BYTES)) {
      timed = number;
      timedSince = now;
      timedWasHeld = held;
    }
  }

  /**
   * Counts the bytes of a command that begins to wait for room. A negative value means that the command has stopped
   * waiting.
   */
  void countHeld(int bytes) {
    heldBytes += bytes;
  }

  /** Called when a command leaves the window, with or without a result from the leader. */
  void leave(Env env, long number, int bytes, boolean hasResult) {
    forwarded--;
    forwardedBytes -= bytes;
    if (number == timed) {
      timed = NONE;
      respondedAt = env.now();
      if (slow && !hasResult && respondedAt - timedSince <= Math.max(responseMillis, shortQueueMillis)) {
        // a quick rejection does not show that the leader has become faster
        return;
      }
      responseMillis = respondedAt - timedSince;
      // the first command of a burst has no queue in front of it, so its quick response proves nothing
      slow = responseMillis > shortQueueMillis || (slow && heldBytes > 0 && !timedWasHeld);
    }
  }

  void answered(long number) {
    lastAnswered = Math.max(lastAnswered, number);
  }

  /**
   * Notes whether the leader has responded since the last call. Doing this periodically saves reading the clock for
   * each response.
   */
  void checkProgress(long now) {
    progressAt = lastAnswered > lastChecked ? now : progressAt;
    lastChecked = lastAnswered;
    slow |= timed != NONE && now - timedSince > shortQueueMillis;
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

  /** Forgets the measured response times, because they say nothing about a new leader. */
  void forgetResponseTime() {
    timed = NONE;
    responseMillis = 0;
    slow = false;
    lastChecked = lastAnswered;
    progressAt = Long.MIN_VALUE / 2;
  }

  /**
   * Estimates how many milliseconds a command will take if it is forwarded now. The estimate includes a margin, but is
   * capped so that a new command still has enough time.
   */
  long estimatedMillis() {
    return Math.max(Math.min(timeoutMillis / 2, shortQueueMillis + 2 * responseMillis),
      Math.min(responseMillis, timeoutMillis - 2 * shortQueueMillis) + shortQueueMillis);
  }
}
