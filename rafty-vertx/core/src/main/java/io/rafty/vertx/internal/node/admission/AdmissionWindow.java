package io.rafty.vertx.internal.node.admission;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rule for overload: once a node has more requests than it can complete before their deadlines, it admits only as
 * many as it completes in a short time. The others are rejected on their callers' threads, before they cost anything.
 *
 * <p>The rule compares the open requests with the speed at which requests complete. It therefore needs no knowledge of
 * the bottleneck, which may be the state machine, a disk, a link, the leader, or other groups on the same CPU. Requests
 * that are admitted stay admitted, so a burst may use its whole timeout.
 *
 * <p>Only {@link #rejects} may be called from other threads.
 */
final class AdmissionWindow {

  /** How a request has ended. */
  enum End {
    /** The request has its result. */
    COMPLETED,
    /** The request has timed out, although there is a leader. */
    EXPIRED,
    /** The request has failed for a reason that says nothing about the node's speed. */
    OTHER
  }

  /** How many requests an overloaded node admits if it has completed nothing, and so has no measured speed. */
  static final int UNMEASURED_REQUESTS = 64;
  /** The limit is lifted when it has rejected no request for this long. */
  static final long CALM_MILLIS = 1000;

  /** The cost of a request is its size in bytes plus this value. */
  private static final long REQUEST_COST = 4 << 10;
  /**
   * The node counts as overloaded only after this many slow periods, in which at least {@link #MIN_SLOW_REQUESTS}
   * requests have ended. A single pause can slow down two periods, and a few slow requests do not prove an overload.
   */
  private static final int MIN_SLOW_PERIODS = 3;
  private static final int MIN_SLOW_REQUESTS = 8;
  /**
   * The node counts as overloaded only after it has been busy for the timeout divided by this value. That lets a burst
   * arrive while a cold JVM is still much slower than it will be.
   */
  private static final int GRACE_DIVISOR = 4;
  /**
   * A period is slow if the open requests would need more than the timeout minus a margin. The margin is the timeout
   * divided by this value, and allows for requests that are slower than the measured requests.
   */
  private static final int MARGIN_DIVISOR = 3;
  private static final long UNKNOWN = Long.MAX_VALUE;

  private record Limit(int requests, long cost) {
  }

  private final Env env;
  private final long timeout;
  private final long shortQueue;
  private final IntSupplier inboxRequests;
  private final LongSupplier inboxBytes;
  private final AtomicInteger open = new AtomicInteger();
  private final AtomicLong smallCost = new AtomicLong();
  private final AtomicLong largeCost = new AtomicLong();
  /** The current limit for open requests; null unless the node is overloaded. */
  private volatile @Nullable Limit limit;
  private volatile boolean hasRejected;
  private long rejectedAt = Long.MIN_VALUE / 2;
  private boolean busy;
  private long busySince;
  private long measuredSince;
  /**
   * The start of the current period. A period lasts for half of {@link Deadlines#shortQueueMillis}, and at least until
   * a request has completed or expired.
   */
  private long periodBegan;
  private long completedCost;
  private int ended;
  /**
   * The number of slow periods, in which the open requests would have been late at the measured speed. Each fast period
   * subtracts one. The next field counts the requests that ended in the slow periods.
   */
  private int slowPeriods;
  private long slowRequests;
  /**
   * The total cost of the completed requests in all periods. The next field has the total duration of these periods. In
   * both sums, each new period halves the weight of the earlier periods.
   */
  private double recentCost;
  private double recentMillis;
  /** The latency of the quickest request, which is taken as the latency without any queue. */
  private long unqueuedMillis = UNKNOWN;

  /**
   * Creates the window. The suppliers return the number and the bytes of the requests that wait for the node's thread.
   * They are called from any thread.
   */
  AdmissionWindow(Env env, RaftOptions options, IntSupplier inboxRequests, LongSupplier inboxBytes) {
    this.env = env;
    this.timeout = options.getRequestTimeout();
    this.shortQueue = Deadlines.shortQueueMillis(options);
    this.inboxRequests = inboxRequests;
    this.inboxBytes = inboxBytes;
  }

  /**
   * True if a new request of the given size must be rejected. Large requests do not count against a small request,
   * which adds little to their queue.
   *
   * @param behindInbox false if the request is on the node's thread already
   */
  boolean rejects(long bytes, boolean behindInbox) {
    Limit current = limit;
    if (current == null) {
      return false;
    }
    int queued = behindInbox ? inboxRequests.getAsInt() : 0;
    long small = smallCost.get() + queued * REQUEST_COST;
    long large = largeCost.get() + (behindInbox ? inboxBytes.getAsLong() : 0);
    boolean full = open.get() + queued >= current.requests || (bytes < BulkWork.SMALL_BYTES
      ? small > 0 && small + REQUEST_COST + bytes > current.cost
      : large >= BulkWork.SMALL_BYTES && small + large + REQUEST_COST + bytes > current.cost);
    if (full && !hasRejected) {
      hasRejected = true;
    }
    return full;
  }

  /** Counts a request of the given size as open, until {@link #leave} is called. */
  void enter(long now, int bytes) {
    count(1, bytes);
    if (!busy) {
      busy = true;
      busySince = now;
      beginMeasuring(now);
    }
    tick(now);
  }

  void leave(int bytes, long deadline, End end) {
    count(-1, bytes);
    if (end == End.COMPLETED) {
      completedCost += REQUEST_COST + bytes;
      // once the lowest latency is this short, a still shorter latency would not change the window, so the clock is not
      // read
      if (unqueuedMillis > shortQueue / 2) {
        unqueuedMillis = Math.min(unqueuedMillis, env.now() - Math.max(measuredSince, deadline - timeout));
      }
    }
    ended += end == End.OTHER ? 0 : 1;
    if (open.get() == 0 && inboxRequests.getAsInt() == 0) {
      busy = false;
      slowPeriods = 0;
      slowRequests = 0;
      if (limit != null) {
        // end the period now, because idle time would make the node look slow, and keep it limited
        long now = env.now();
        endPeriod(now);
        tick(now);
      }
    }
  }

  private void count(int requests, int bytes) {
    open.lazySet(open.get() + requests);
    AtomicLong cost = bytes < BulkWork.SMALL_BYTES ? smallCost : largeCost;
    cost.lazySet(cost.get() + requests * (REQUEST_COST + bytes));
  }

  /** Forgets the latency of the previous leader, and the time that was spent waiting for the new leader. */
  void restart(long now) {
    beginMeasuring(now);
    unqueuedMillis = UNKNOWN;
  }

  private void beginMeasuring(long now) {
    periodBegan = now;
    measuredSince = now;
    completedCost = 0;
    ended = 0;
    if (limit == null) {
      recentCost = 0;
      recentMillis = 0;
    } else {
      // measure the latency again, because the window may have run empty when every request became slower than the
      // target
      unqueuedMillis = UNKNOWN;
    }
  }

  void tick(long now) {
    if (busy && ended > 0 && now - periodBegan >= shortQueue / 2) {
      endPeriod(now);
    }
    if (limit != null) {
      if (hasRejected) {
        hasRejected = false;
        rejectedAt = now;
      }
      if (slowPeriods == 0 && now - rejectedAt >= CALM_MILLIS) {
        limit = null;
      }
    }
  }

  private void endPeriod(long now) {
    long millis = Math.max(1, now - periodBegan);
    long cost = smallCost.get() + largeCost.get() + inboxRequests.getAsInt() * REQUEST_COST + inboxBytes.getAsLong();
    long maxWait = Math.max(timeout - timeout / MARGIN_DIVISOR, targetMillis());
    boolean slow = (double) cost * millis > (double) completedCost * maxWait;
    // a fast period cancels only one slow period, so that a run of cheap requests cannot hide an overload
    slowPeriods = slow ? Math.min(MIN_SLOW_PERIODS, slowPeriods + 1) : Math.max(0, slowPeriods - 1);
    slowRequests = slowPeriods == 0 ? 0 : slowRequests + (slow ? ended : 0);
    if (completedCost > 0) {
      recentCost = recentCost / 2 + completedCost;
      recentMillis = recentMillis / 2 + millis;
    }
    boolean overloaded = slowPeriods >= MIN_SLOW_PERIODS && slowRequests >= MIN_SLOW_REQUESTS
      && now - busySince >= timeout / GRACE_DIVISOR;
    if (overloaded || (limit != null && completedCost > 0)) {
      limit = recentCost == 0 ? new Limit(UNMEASURED_REQUESTS, Long.MAX_VALUE)
        : new Limit(Integer.MAX_VALUE, (long) (recentCost / recentMillis * targetMillis()));
    }
    periodBegan = now;
    completedCost = 0;
    ended = 0;
  }

  /**
   * An overloaded node admits as much work as it can complete in this time. The time must be longer than the latency of
   * a request that meets no queue, or the window would shrink with each period.
   */
  private long targetMillis() {
    return unqueuedMillis == UNKNOWN ? shortQueue
      : Math.max(shortQueue, Math.min(2 * unqueuedMillis, (unqueuedMillis + timeout) / 2));
  }

  /** The number of requests that are open, or are waiting for the node's thread. */
  int requests() {
    return open.get() + inboxRequests.getAsInt();
  }
}
