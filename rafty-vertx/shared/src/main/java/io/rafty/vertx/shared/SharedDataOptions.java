package io.rafty.vertx.shared;

import static io.rafty.vertx.internal.options.OptionBounds.require;

import io.rafty.vertx.internal.options.OptionTable;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Limits;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;
import java.util.Objects;

/** The options of a {@link RaftSharedData}. They may differ between the servers of a cluster. */
@DataObject
public final class SharedDataOptions {

  /** Default of {@link #getLeaseMillis()}. */
  public static final long DEFAULT_LEASE_MILLIS = 10_000;

  /** Default of {@link #getMaxClockDrift()}. */
  public static final double DEFAULT_MAX_CLOCK_DRIFT = 0.1;

  /** Default of {@link #getLockTimeout()}. */
  public static final long DEFAULT_LOCK_TIMEOUT = 10_000;

  /** Default of {@link #getTickMillis()}. */
  public static final long DEFAULT_TICK_MILLIS = 200;

  /** Default of {@link #getMaxItems()}. */
  public static final int DEFAULT_MAX_ITEMS = 100_000;

  /** Default of {@link #getMaxBytes()}. */
  public static final long DEFAULT_MAX_BYTES = 64L << 20;

  /** Default of {@link #getMaxHeapShare()}. */
  public static final double DEFAULT_MAX_HEAP_SHARE = 0.25;

  /** Default of {@link #getMaxKeyBytes()}. */
  public static final int DEFAULT_MAX_KEY_BYTES = 4 << 10;

  /** Default of {@link #getMaxValueBytes()}. */
  public static final int DEFAULT_MAX_VALUE_BYTES = 256 << 10;

  /** Default of {@link #getMaxWaiting()}. */
  public static final int DEFAULT_MAX_WAITING = 1_000;

  private long leaseMillis = DEFAULT_LEASE_MILLIS;
  private double maxClockDrift = DEFAULT_MAX_CLOCK_DRIFT;
  private long lockTimeout = DEFAULT_LOCK_TIMEOUT;
  private long tickMillis = DEFAULT_TICK_MILLIS;
  private int maxItems = DEFAULT_MAX_ITEMS;
  private long maxBytes = DEFAULT_MAX_BYTES;
  private double maxHeapShare = DEFAULT_MAX_HEAP_SHARE;
  private int maxKeyBytes = DEFAULT_MAX_KEY_BYTES;
  private int maxValueBytes = DEFAULT_MAX_VALUE_BYTES;
  private int maxWaiting = DEFAULT_MAX_WAITING;
  private String holderName = "";

  /** Creates default options. */
  public SharedDataOptions() {
  }

  /** A copy. */
  public SharedDataOptions(SharedDataOptions other) {
    fill(other, new JsonObject());
  }

  /**
   * Options from JSON, with the names of the setters and durations such as {@code "10s"}.
   *
   * @throws IllegalArgumentException if an option is unknown or has the wrong type; the message names it
   */
  public SharedDataOptions(JsonObject json) {
    fill(this, json);
  }

  /** All options, including defaults. */
  public JsonObject toJson() {
    return table().toJson();
  }

  /**
   * Checks all options. Fails with {@link IllegalArgumentException}; the message names the option and what is allowed.
   */
  public SharedDataOptions validate() {
    table().check();
    require(Bytes.length(holderName) <= Limits.NAME_BYTES, "holderName", holderName,
      "up to " + Limits.NAME_BYTES + " bytes");
    return this;
  }

  OptionTable table() {
    return new SharedDataOptions().fill(this, new JsonObject());
  }

  /** Sets each option to its value in {@code json}, or else to that in {@code from}. */
  private OptionTable fill(SharedDataOptions from, JsonObject json) {
    OptionTable table = OptionTable.of("", json);
    leaseMillis = table.millis("leaseMillis", from.leaseMillis, Limits.SHORTEST_LEASE, Limits.MILLIS);
    maxClockDrift = table.share("maxClockDrift", from.maxClockDrift, 1);
    lockTimeout = table.millis("lockTimeout", from.lockTimeout, 0, Limits.MILLIS);
    tickMillis = table.millis("tickMillis", from.tickMillis, 1, 60_000);
    maxItems = table.integer("maxItems", from.maxItems, 1, Limits.ITEMS);
    maxBytes = table.bytes("maxBytes", from.maxBytes, 1, Limits.BYTES);
    maxHeapShare = table.share("maxHeapShare", from.maxHeapShare, 1);
    maxKeyBytes = table.intBytes("maxKeyBytes", from.maxKeyBytes, 1, Limits.KEY_BYTES);
    maxValueBytes = table.intBytes("maxValueBytes", from.maxValueBytes, 1, Limits.VALUE_BYTES);
    maxWaiting = table.integer("maxWaiting", from.maxWaiting, 1, Limits.WAITING);
    holderName = table.text("holderName", from.holderName);
    return table.end();
  }

  /**
   * How long a server keeps its locks after it has last renewed its lease, in milliseconds; then others can take them.
   * With a short lease, others take over sooner after a crash, but a pause or a change of leader loses locks more
   * easily: choose several election timeouts. While a lock is held, the lease is renewed several times in this period.
   */
  public long getLeaseMillis() {
    return leaseMillis;
  }

  /** Sets {@link #getLeaseMillis()}. */
  public SharedDataOptions setLeaseMillis(long leaseMillis) {
    this.leaseMillis = leaseMillis;
    return this;
  }

  /**
   * How much faster one server's clock may run than another's, as a fraction. A holder considers its lock lost
   * correspondingly earlier.
   */
  public double getMaxClockDrift() {
    return maxClockDrift;
  }

  /** Sets {@link #getMaxClockDrift()}. */
  public SharedDataOptions setMaxClockDrift(double maxClockDrift) {
    this.maxClockDrift = maxClockDrift;
    return this;
  }

  /** How long to wait for a lock or permit, in milliseconds, unless the call says otherwise. */
  public long getLockTimeout() {
    return lockTimeout;
  }

  /** Sets {@link #getLockTimeout()}. */
  public SharedDataOptions setLockTimeout(long lockTimeout) {
    this.lockTimeout = lockTimeout;
    return this;
  }

  /**
   * Every 5 x {@code tickMillis} milliseconds, a server measures the size of the state. It also removes expired items
   * that the leader has not removed.
   */
  public long getTickMillis() {
    return tickMillis;
  }

  /** Sets {@link #getTickMillis()}. */
  public SharedDataOptions setTickMillis(long tickMillis) {
    this.tickMillis = tickMillis;
    return this;
  }

  /**
   * The maximum total number of map entries, counters, leases and places in queues. Like the other limits, it applies
   * to what this server writes. Locks and services may exceed it by 1/8 (at least 128), and counters by half as much.
   *
   * <p>Each command carries the limits of the server that sent it, so a rolling restart can change them. They protect
   * against mistakes, but not against a client that builds its own commands. A write that needs no additional space
   * never fails with {@code FULL}. During a burst, lock requests wait on their own server, and fail with {@code FULL}
   * if they time out there. If 16,384 calls are waiting to read a whole map, further calls of that kind fail with
   * {@code OVERLOADED}.
   */
  public int getMaxItems() {
    return maxItems;
  }

  /** Sets {@link #getMaxItems()}. */
  public SharedDataOptions setMaxItems(int maxItems) {
    this.maxItems = maxItems;
    return this;
  }

  /**
   * The maximum total size of all items, in bytes. An item counts as its value, twice its key, and 64 bytes. Locks and
   * services may exceed the limit by 1/8 (at least 64 KiB), and counters by half as much.
   */
  public long getMaxBytes() {
    return maxBytes;
  }

  /** Sets {@link #getMaxBytes()}. */
  public SharedDataOptions setMaxBytes(long maxBytes) {
    this.maxBytes = maxBytes;
    return this;
  }

  /**
   * The maximum fraction of this server's heap that all items may use. It counts their actual heap usage, and applies
   * in addition to {@code maxBytes}, with the same exceptions. The smallest share among the servers applies to all of
   * them. A server needs as much again while it receives a snapshot in memory.
   *
   * <p>A burst of writes can exceed this limit slightly, while {@code maxItems} and {@code maxBytes} are exact for map
   * entries.
   */
  public double getMaxHeapShare() {
    return maxHeapShare;
  }

  /** Sets {@link #getMaxHeapShare()}. */
  public SharedDataOptions setMaxHeapShare(double maxHeapShare) {
    this.maxHeapShare = maxHeapShare;
    return this;
  }

  /** The maximum size of a key, in bytes. */
  public int getMaxKeyBytes() {
    return maxKeyBytes;
  }

  /** Sets {@link #getMaxKeyBytes()}. */
  public SharedDataOptions setMaxKeyBytes(int maxKeyBytes) {
    this.maxKeyBytes = maxKeyBytes;
    return this;
  }

  /**
   * The maximum size of a value, in bytes. The node's {@code maxCommandBytes} must have room for a key and two values.
   */
  public int getMaxValueBytes() {
    return maxValueBytes;
  }

  /** Sets {@link #getMaxValueBytes()}. */
  public SharedDataOptions setMaxValueBytes(int maxValueBytes) {
    this.maxValueBytes = maxValueBytes;
    return this;
  }

  /** The maximum number of requests that wait for one lock, semaphore or election. */
  public int getMaxWaiting() {
    return maxWaiting;
  }

  /** Sets {@link #getMaxWaiting()}. */
  public SharedDataOptions setMaxWaiting(int maxWaiting) {
    this.maxWaiting = maxWaiting;
    return this;
  }

  /** The name that other callers see when this server holds a lock that they request. If empty, the id of its node. */
  public String getHolderName() {
    return holderName;
  }

  /** Sets {@link #getHolderName()}. */
  public SharedDataOptions setHolderName(String holderName) {
    this.holderName = Objects.requireNonNull(holderName, "holderName");
    return this;
  }
}
