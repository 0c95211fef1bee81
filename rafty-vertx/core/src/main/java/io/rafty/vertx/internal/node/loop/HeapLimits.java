package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.memory.HeapShare;

/** Fits the memory limits to the heap: an option that has its default value is capped at its {@link HeapShare}. */
public final class HeapLimits {

  /**
   * The number of followers for which entries may have to be read from the log. Two of five servers can lag while
   * commands are committed. The other followers get entries that are in memory anyway.
   */
  private static final int LAGGING_FOLLOWERS = 2;
  /** The minimum number of messages in flight. With only one message, a leader would wait for each response. */
  private static final int MIN_APPENDS_IN_FLIGHT = 2;

  private HeapLimits() {
  }

  /** A copy of the options, with the limits for a heap of the given size in bytes. */
  public static RaftOptions of(RaftOptions options, long heap) {
    RaftOptions fitted = new RaftOptions(options)
      .setMaxPendingBytes(HeapShare.REQUESTS.limit(heap, options.getMaxPendingBytes(),
        RaftOptions.DEFAULT_MAX_PENDING_BYTES))
      .setTailBytes(HeapShare.TAIL.limit(heap, options.getTailBytes(), RaftOptions.DEFAULT_TAIL_BYTES));
    if (options.getMaxAppendsInFlight() == RaftOptions.DEFAULT_MAX_APPENDS_IN_FLIGHT
      && options.getMaxBytesPerAppend() == RaftOptions.DEFAULT_MAX_BYTES_PER_APPEND) {
      long fitting = HeapShare.IN_FLIGHT.of(heap) / LAGGING_FOLLOWERS / options.getMaxBytesPerAppend();
      fitted.setMaxAppendsInFlight((int) Math.max(MIN_APPENDS_IN_FLIGHT,
        Math.min(options.getMaxAppendsInFlight(), fitting)));
    }
    return fitted;
  }
}
