package io.rafty.vertx.internal.memory;

/**
 * The memory budgets of the library's buffers under load, as fractions of the heap. {@code HeapShareTest} adds them up.
 * {@link StateQuotaSizes} has the parts of the heap for the state. Together they can exceed a small heap, because the
 * buffers are not expected to be full at the same time. {@link HeapUsage} lets large answers and events borrow the part
 * of the quota that the state leaves free.
 */
public enum HeapShare {

  /** The bodies of client requests, also in decoded form, from the arrival of their headers until their response. */
  BODIES(16),
  /** Incoming messages from servers and operators. They may also use the unused part of {@link #BODIES}. */
  MESSAGES(16),
  /** Responses that clients have not read yet. */
  ANSWERS(16),
  /** Responses that servers have not read yet. They may also use the unused part of {@link #ANSWERS}. */
  ANSWERS_TO_SERVERS(16),
  /** Answers that wait for the thread of their caller. They may also use the heap that the state leaves free. */
  QUEUED_ANSWERS(64),
  /** The events that all services keep for their readers and consumers: see {@link EventMemory}. */
  EVENTS(16),
  /** Events of change feeds on their way to browsers. */
  EVENT_STREAMS(64),
  /** Open connections with their headers. This share determines the default of {@code maxConnections}. */
  CONNECTIONS(16),
  /** Connections whose next request waits until the client reads. */
  WAITING_CONNECTIONS(32),
  /**
   * Open requests: {@code maxPendingBytes}. That option also limits {@link #INBOX} and {@link #UNCOMMITTED}, so all
   * three shares must be the same.
   */
  REQUESTS(16),
  /** Requests that are queued for the node's thread. */
  INBOX(16),
  /** Entries that are not committed, or not on disk. */
  UNCOMMITTED(16),
  /** Committed entries that are still needed. This share caps the default of {@code tailBytes}. */
  TAIL(32),
  /** The results of a batch that a state machine is applying. */
  RESULTS(32),
  /** Entries that were read from the log for two followers that lag: {@code maxAppendsInFlight}. */
  IN_FLIGHT(16),
  /** The entries in the journal of groups. */
  JOURNAL(16),
  /**
   * The digests of the idempotency keys of all groups. The leader rejects new keys beyond this share, and lets retries
   * use as much again.
   */
  KEY_DIGESTS(10),
  /** The items of shared data. This share is the default of {@code maxHeapShare}. */
  SHARED_DATA(4),
  /** Queued calls on the maps of the cluster manager. */
  CLUSTER_CALLS(8),
  /** The responses to the calls of {@link #CLUSTER_CALLS}, while the threads of their callers are busy. */
  CLUSTER_ANSWERS(8);

  /** A budget for a single message, or for a queue of calls, gains nothing from being larger than this. */
  public static final int AMPLE_BYTES = 64 << 20;

  private final int divisor;

  HeapShare(int divisor) {
    this.divisor = divisor;
  }

  /** The maximum heap size of this process, in bytes. */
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

  /** The bytes of this share in a heap of the given size. */
  public long of(long heap) {
    return heap / divisor;
  }

  /** The effective limit of an option: the default value is capped at this share, and any other value is used as is. */
  public long limit(long heap, long value, long byDefault) {
    return value == byDefault ? Math.min(value, of(heap)) : value;
  }
}
