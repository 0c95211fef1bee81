package io.rafty.vertx.testkit;

import io.rafty.vertx.RaftOptions;

/** Options of a {@link TestCluster}, a {@link StateMachineCheck} or a {@link Rehearsal}. */
public final class TestOptions {

  private static final int MAX_SERVERS = 9;
  /** No server runs in a smaller heap, so a smaller value was probably not meant as bytes. */
  private static final long MIN_HEAP_BYTES = 16L << 20;

  private int servers = 3;
  private long seed = 1;
  private boolean compareSnapshots = true;
  private boolean reportLikelyMistakes = true;
  private long callTimeout = 30_000;
  private long heapBytes = Long.MAX_VALUE;
  private RaftOptions raftOptions = new RaftOptions();

  /** Creates the default options. */
  public TestOptions() {
  }

  /** Copies other options. */
  public TestOptions(TestOptions other) {
    servers = other.servers;
    seed = other.seed;
    compareSnapshots = other.compareSnapshots;
    reportLikelyMistakes = other.reportLikelyMistakes;
    callTimeout = other.callTimeout;
    heapBytes = other.heapBytes;
    raftOptions = new RaftOptions(other.raftOptions);
  }

  /** The number of servers, from 1 to 9; by default 3. */
  public int getServers() {
    return servers;
  }

  /** Sets {@link #getServers()}. */
  public TestOptions setServers(int servers) {
    if (servers < 1 || servers > MAX_SERVERS) {
      throw new IllegalArgumentException("servers is " + servers + "; allowed: 1 to " + MAX_SERVERS);
    }
    this.servers = servers;
    return this;
  }

  /** Determines all elections, delays and faults; by default 1. A check begins with this seed, and counts up. */
  public long getSeed() {
    return seed;
  }

  /** Sets {@link #getSeed()}. */
  public TestOptions setSeed(long seed) {
    this.seed = seed;
    return this;
  }

  /**
   * Whether equal states must have snapshots of the same bytes, in any order; by default true. This applies only to a
   * state machine without a digest. If false, its states are compared by results and queries alone.
   */
  public boolean isCompareSnapshots() {
    return compareSnapshots;
  }

  /** Sets {@link #isCompareSnapshots()}. */
  public TestOptions setCompareSnapshots(boolean compareSnapshots) {
    this.compareSnapshots = compareSnapshots;
    return this;
  }

  /**
   * Whether a test fails if a backfill of a {@code Service} changes something when its function is called for an entry
   * a second time, or if a handler writes an entry without the new value after a backfill has ended; by default true.
   *
   * <p>{@link StateMachineCheck#upgradeTo} then also fails for handlers that lack a check of {@code step.version()}.
   */
  public boolean isReportLikelyMistakes() {
    return reportLikelyMistakes;
  }

  /** Sets {@link #isReportLikelyMistakes()}. */
  public TestOptions setReportLikelyMistakes(boolean reportLikelyMistakes) {
    this.reportLikelyMistakes = reportLikelyMistakes;
    return this;
  }

  /** The real time after which a call to the state machine counts as stuck, in milliseconds; by default 30,000. */
  public long getCallTimeout() {
    return callTimeout;
  }

  /** Sets {@link #getCallTimeout()}; raise it when using a debugger. */
  public TestOptions setCallTimeout(long callTimeout) {
    if (callTimeout < 1) {
      throw new IllegalArgumentException("callTimeout is " + callTimeout + " ms; allowed: 1 or more");
    }
    this.callTimeout = callTimeout;
    return this;
  }

  /**
   * The heap from which each server derives its quota and its other memory limits, in bytes; by default unlimited. It
   * is independent of the heap of the JVM that runs the test.
   */
  public long getHeapBytes() {
    return heapBytes;
  }

  /**
   * Sets {@link #getHeapBytes()} to what {@code Runtime.maxMemory()} returns on the real servers. With G1, that is
   * {@code 2L << 30} for {@code -Xmx2g}. The serial and parallel collectors leave up to an eighth less.
   */
  public TestOptions setHeapBytes(long heapBytes) {
    if (heapBytes < MIN_HEAP_BYTES) {
      throw new IllegalArgumentException("heapBytes is " + heapBytes + "; allowed: " + MIN_HEAP_BYTES + " (16 MiB) or"
        + " more. For 2 GiB, write 2L << 30");
    }
    this.heapBytes = heapBytes;
    return this;
  }

  /** The options of every node. The kit sets id and address; a check also sets the snapshot options. */
  public RaftOptions getRaftOptions() {
    return raftOptions;
  }

  /** Sets {@link #getRaftOptions()}. */
  public TestOptions setRaftOptions(RaftOptions raftOptions) {
    this.raftOptions = new RaftOptions(raftOptions);
    return this;
  }
}
