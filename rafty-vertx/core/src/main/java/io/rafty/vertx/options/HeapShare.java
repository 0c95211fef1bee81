package io.rafty.vertx.options;

/**
 * All that the library keeps in memory under load, as parts of the heap. No other class divides the heap, so that
 * {@code HeapShareTest} can add the parts up. What they leave is for the state machine, its sessions and the
 * garbage collector.
 */
public enum HeapShare {

  /** The bodies of clients' requests, from their announcement until their answer. */
  BODIES(16),
  /** Messages of servers and operators that are arriving. They may also use what the bodies leave. */
  MESSAGES(16),
  /** Answers that clients have not read yet. */
  ANSWERS(16),
  /** The same for servers, which may also use what the clients leave. */
  ANSWERS_TO_SERVERS(16),
  /** Open connections with their headers: the default of {@code maxConnections}. */
  CONNECTIONS(16),
  /** Connections whose next request waits until the client reads. */
  WAITING_CONNECTIONS(32),
  /** Open requests: {@code maxPendingBytes}. That option also limits the next two, so their shares must be the same. */
  REQUESTS(16),
  /** Requests on their way to the node's thread. */
  INBOX(16),
  /** Entries that are not committed, or not on disk. */
  UNCOMMITTED(16),
  /** Committed entries that are still needed: {@code tailBytes}. */
  TAIL(32),
  /** The results of a batch that a state machine is applying. */
  RESULTS(32),
  /** Entries that were read from the log for two followers that lag: {@code maxAppendsInFlight}. */
  IN_FLIGHT(16),
  /** The entries in the journal of groups. */
  JOURNAL(16),
  /** The items of shared data: the default of {@code maxHeapShare}. */
  SHARED_DATA(4),
  /** Calls on the maps of the cluster manager that wait for their turn. */
  CLUSTER_CALLS(8),
  /** Their answers, while the threads of their callers are busy. */
  CLUSTER_ANSWERS(8);

  /** No share that must hold a single message, or a queue of calls, gains from being larger than this. */
  public static final int AMPLE_BYTES = 64 << 20;

  private final int divisor;

  HeapShare(int divisor) {
    this.divisor = divisor;
  }

  /** The largest size of this process's heap, in bytes. */
  public static long heap() {
    return Runtime.getRuntime().maxMemory();
  }

  /** The bytes of the largest message that fits into such a heap, if nothing else is arriving. */
  public static int largestMessage(long heap) {
    return (int) Math.min(AMPLE_BYTES, BODIES.of(heap) + MESSAGES.of(heap));
  }

  /** The bytes of this share in this process. */
  public long bytes() {
    return of(heap());
  }

  /** The bytes of this share in a heap of so many. */
  public long of(long heap) {
    return heap / divisor;
  }

  /** The limit that an option sets in such a heap: its default gives way to this share, any other value holds. */
  public long limit(long heap, long value, long byDefault) {
    return value == byDefault ? Math.min(value, of(heap)) : value;
  }
}
