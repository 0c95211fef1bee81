package io.rafty.vertx.internal.node.admission;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.memory.HeapShare;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap budgets that the groups of a server share. The limits of a single node fit into the heap, but the sum over
 * all groups would not. {@link RequestLimits} counts the usage here, and decides on admission. May be called from any
 * thread.
 */
public final class SharedHeapBudgets {

  /** One node's usage of each budget. */
  public record Parts(Part inbox, Part requests, Part entries) {

    /** The parts for a node that shares no budget. They count nothing, and never run out. */
    public static final Parts ALONE = new Parts(Part.NONE, Part.NONE, Part.NONE);
  }

  /** The approximate memory of a request, without its body. */
  private static final int REQUEST_OVERHEAD_BYTES = 256;

  private final AtomicLong inbox = new AtomicLong();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong entries = new AtomicLong();

  /** Creates the budgets of a server that has no groups yet. */
  public SharedHeapBudgets() {
  }

  /** Creates the parts of another group, for a heap of the given size in bytes. */
  public Parts join(long heap) {
    return new Parts(new Part(inbox, HeapShare.INBOX.of(heap)), new Part(requests, HeapShare.REQUESTS.of(heap)),
      new Part(entries, HeapShare.UNCOMMITTED.of(heap) + HeapShare.TAIL.of(heap)));
  }

  /** One group's usage of one budget. */
  public static final class Part {

    private static final Part NONE = new Part(new AtomicLong(), Long.MAX_VALUE);

    /**
     * A group must leave a quarter of its own usage free for the other groups, so that a stuck group cannot take the
     * whole budget.
     */
    private static final int HEADROOM_DIVISOR = 4;

    private final AtomicLong all;
    private final AtomicLong own = new AtomicLong();
    private final long limit;

    private Part(AtomicLong all, long limit) {
      this.all = all;
      this.limit = limit;
    }

    /** Adds requests and their total bytes to the usage. Negative values subtract. */
    public void add(int count, long bytes) {
      if (this != NONE) {
        own.addAndGet((long) count * REQUEST_OVERHEAD_BYTES + bytes);
        all.addAndGet((long) count * REQUEST_OVERHEAD_BYTES + bytes);
      }
    }

    /** Replaces the usage. This is safe only if a single thread changes this part. */
    public void set(long bytes) {
      if (bytes != own.get()) {
        add(0, bytes - own.get());
      }
    }

    /**
     * True if the additional bytes do not fit. One request of any size fits into an unused budget, and one small
     * request always fits if the group holds nothing.
     */
    public boolean lacks(long more) {
      long held = all.get();
      long mine = own.get();
      return held > 0 && held + mine / HEADROOM_DIVISOR + more > limit
        && (mine > 0 || more > RequestLimits.URGENT_BYTES);
    }

    /** True if the groups should release memory that they keep only as a cache. */
    public boolean isTight() {
      return all.get() > limit / 2;
    }

    /** The rejection of a request for which this part {@link #lacks} room. */
    public RejectedException refusal(String leaderId) {
      return new RejectedException(RejectedException.Reason.OVERLOADED, "the groups of this server hold " + all.get()
        + " bytes, of which this group holds " + own.get() + "; the heap allows " + limit + ". Retry a little later",
        leaderId);
    }
  }
}
