package io.rafty.vertx.internal.memory;

/** How much of the heap the states of all services and key-value stores in a process may take. */
public final class StateQuotaSizes {

  private static final long SMALL_HEAP_MARGIN = 16L << 20;
  private static final long LARGE_HEAP_MARGIN = 256L << 20;
  /**
   * The share of the heap by which timers, migrations and consumers may exceed the quota, so that a full cluster can
   * still free itself. The reserve is at most half of the quota.
   */
  private static final double RESERVE_SHARE = 0.15;

  private StateQuotaSizes() {
  }

  /** The default quota: a little less than half of a small heap, and nearly three quarters of a large heap. */
  public static long byDefault(long heap) {
    return Math.max(heap / 8, Math.max(heap / 2 - SMALL_HEAP_MARGIN, heap - heap / 4 - LARGE_HEAP_MARGIN));
  }

  /** The largest quota that fits into a heap, together with its reserve, the node, and room for the collector. */
  public static long largest(long heap) {
    return Math.max(byDefault(heap), heap - heap / 4 - SMALL_HEAP_MARGIN);
  }

  /** The memory for the writes of one handler, until they are encoded. It is about as large as the reserve. */
  public static long handlerWrites(long heap) {
    return heap == Long.MAX_VALUE ? HeapShare.AMPLE_BYTES : Math.max(SMALL_HEAP_MARGIN, heap / 8);
  }

  /** The largest step by which some kinds of work may exceed the limit of a service's backlog. */
  public static long backlogStep(long heap) {
    return heap / 16;
  }

  /** How far timers, migrations and the commands of consumers may exceed a quota. */
  public static long reserve(long heap, long quota) {
    return Math.min((long) (heap * RESERVE_SHARE), quota / 2);
  }

  /** Formats a size for use in a message. */
  public static String mebibytes(long bytes) {
    return bytes < 1 << 20 ? bytes + " bytes" : (bytes >> 20) + " MiB";
  }
}
