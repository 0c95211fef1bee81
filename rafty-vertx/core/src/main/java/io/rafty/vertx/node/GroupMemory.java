package io.rafty.vertx.node;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.options.HeapShare;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The shares of the heap that the groups of a server have in common: the limits of a node fit the heap once, but not
 * once for each group. {@link RequestLimits} counts them here, and decides. May be called from any thread.
 */
public final class GroupMemory {

  /** What one node holds of each share. */
  public record Parts(Part inbox, Part requests, Part entries) {

    /** Those of a node that shares nothing. They count nothing, and are never short. */
    public static final Parts ALONE = new Parts(Part.NONE, Part.NONE, Part.NONE);
  }

  /** About what a request takes besides its body. */
  private static final int REQUEST_OVERHEAD_BYTES = 256;

  private final AtomicLong inbox = new AtomicLong();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong entries = new AtomicLong();

  /** Begins without groups. */
  public GroupMemory() {
  }

  /** The parts of one more group, in a heap of so many bytes. */
  public Parts join(long heap) {
    return new Parts(new Part(inbox, HeapShare.INBOX.of(heap)), new Part(requests, HeapShare.REQUESTS.of(heap)),
      new Part(entries, HeapShare.UNCOMMITTED.of(heap) + HeapShare.TAIL.of(heap)));
  }

  /** What one group holds of one share. */
  public static final class Part {

    private static final Part NONE = new Part(new AtomicLong(), Long.MAX_VALUE);

    /** A group leaves the others a quarter of what it holds, so one that is stuck cannot take all. */
    private static final int HEADROOM_DIVISOR = 4;

    private final AtomicLong all;
    private final AtomicLong own = new AtomicLong();
    private final long most;

    private Part(AtomicLong all, long most) {
      this.all = all;
      this.most = most;
    }

    /** Counts so many more requests with so many bytes in all, or fewer if both are negative. */
    public void add(int count, long bytes) {
      if (this != NONE) {
        own.addAndGet((long) count * REQUEST_OVERHEAD_BYTES + bytes);
        all.addAndGet((long) count * REQUEST_OVERHEAD_BYTES + bytes);
      }
    }

    /** Replaces what is counted. Only for a part that one thread changes. */
    public void set(long bytes) {
      if (bytes != own.get()) {
        add(0, bytes - own.get());
      }
    }

    /**
     * True if so many more bytes do not fit. One request of any size fits an empty share, and one small request fits a
     * group that holds nothing.
     */
    public boolean lacks(long more) {
      long held = all.get();
      long mine = own.get();
      return held > 0 && held + mine / HEADROOM_DIVISOR + more > most
        && (mine > 0 || more > RequestLimits.URGENT_BYTES);
    }

    /** True if the groups should give up what they only keep to be faster. */
    public boolean isTight() {
      return all.get() > most / 2;
    }

    /** The rejection of a request for which this part {@link #lacks} room. */
    public RejectedException refusal(String leaderId) {
      return new RejectedException(RejectedException.Reason.OVERLOADED, "the groups of this server hold " + all.get()
        + " bytes, this one " + own.get() + "; the heap allows " + most + ". Retry a little later", leaderId);
    }
  }
}
