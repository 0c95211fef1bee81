package io.rafty.vertx.node;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.options.FixedLimits;
import java.util.function.LongSupplier;

/**
 * Limits the requests of an overloaded group while other groups are busy too. The limits of a group are sized for a
 * burst that has the server to itself. If many groups reach those limits at once, the server has far more work than it
 * can finish before the timeouts, and spends its CPU on requests that have already failed.
 *
 * <p>The limit ends one timeout after the last sign of overload. Its own rejections do not extend it, or a group that
 * has recovered would stay limited for as long as its callers retry. May be called from any thread.
 */
final class GroupOverloadLimit {

  /** The memory of the other groups' requests, beyond which an overloaded group rejects new requests. */
  static final long MAX_BYTES_OF_OTHERS = 4 << 20;
  /** A group may always have so many requests, so that other groups cannot starve it. */
  static final int MIN_REQUESTS = 64;
  /** The inbox accepts more, because only the node's thread can ask the state machine whether a command is urgent. */
  static final int MIN_REQUESTS_AT_INBOX = FixedLimits.URGENT_REQUESTS;
  /** A request should not wait for the node's thread for longer than this fraction of its timeout. */
  private static final int INBOX_WAIT_DIVISOR = 10;

  private final SharedGroupHeapBudgets.Parts shared;
  private final LongSupplier clock;
  private final long timeout;
  private volatile long inboxLimitedUntil = Long.MIN_VALUE;
  private volatile long openLimitedUntil = Long.MIN_VALUE;

  GroupOverloadLimit(SharedGroupHeapBudgets.Parts shared, LongSupplier clock, long requestTimeout) {
    this.shared = shared;
    this.clock = clock;
    this.timeout = requestTimeout;
  }

  /** Starts or extends the limit, because a command has timed out or was rejected as overloaded. */
  void recordOverload() {
    openLimitedUntil = clock.getAsLong() + timeout;
    inboxLimitedUntil = openLimitedUntil;
  }

  /** A long wait limits only new requests. The requests in the inbox may be a burst that is still in time. */
  void recordInboxWait(long millis) {
    if (millis > timeout / INBOX_WAIT_DIVISOR) {
      inboxLimitedUntil = clock.getAsLong() + timeout;
    }
  }

  /** True if a request must not enter the inbox of a group that has so many waiting or open requests. */
  boolean rejectsAtInbox(int requests) {
    return requests >= MIN_REQUESTS_AT_INBOX
      && shared.inbox().usageOfOthers() + shared.requests().usageOfOthers() > MAX_BYTES_OF_OTHERS
      && clock.getAsLong() < inboxLimitedUntil;
  }

  /** The same on the node's thread. Requests in an inbox may be behind this request, and do not count. */
  boolean rejectsOpen(int open) {
    return open >= MIN_REQUESTS && shared.requests().usageOfOthers() > MAX_BYTES_OF_OTHERS && limitsOpen(open);
  }

  /** True if this group was overloaded recently and has too many open requests, whatever the other groups hold. */
  boolean limitsOpen(int open) {
    return open >= MIN_REQUESTS && clock.getAsLong() < openLimitedUntil;
  }

  RejectedException rejection(int requests, String leaderId) {
    return new RejectedException(RejectedException.Reason.OVERLOADED, "this group is overloaded and has " + requests
      + " requests in progress, while other groups of this server are busy too. Retry a little later", leaderId);
  }
}
