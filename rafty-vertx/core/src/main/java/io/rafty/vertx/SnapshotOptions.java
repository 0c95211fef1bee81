package io.rafty.vertx;

import io.rafty.vertx.internal.options.OptionTable;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;

/** When snapshots are taken, and how they are sent. Part of {@link RaftOptions}. */
@DataObject
public final class SnapshotOptions {

  /** Default of {@link #getLogBytes()}. */
  public static final long DEFAULT_LOG_BYTES = 64L << 20;

  /** Default of {@link #getInterval()}. */
  public static final long DEFAULT_INTERVAL = 0;
  /** Default of {@link #getChunkBytes()}. */
  public static final int DEFAULT_CHUNK_BYTES = 256 << 10;

  /** Default of {@link #getMaxBytesPerSecond()}. */
  public static final long DEFAULT_MAX_BYTES_PER_SECOND = 128L << 20;

  private long logBytes = DEFAULT_LOG_BYTES;
  private long interval = DEFAULT_INTERVAL;
  private int chunkBytes = DEFAULT_CHUNK_BYTES;
  private long maxBytesPerSecond = DEFAULT_MAX_BYTES_PER_SECOND;

  /** Options with every default. */
  public SnapshotOptions() {
  }

  SnapshotOptions(SnapshotOptions other) {
    fill(other, new JsonObject());
  }

  /**
   * Options from JSON, with the names of the setters; sizes such as {@code "64MB"}, or bytes.
   *
   * @throws IllegalArgumentException for an unknown name or a value of the wrong type
   */
  public SnapshotOptions(JsonObject json) {
    fill(this, json);
  }

  /** All options, defaults included. */
  public JsonObject toJson() {
    return table().toJson();
  }

  OptionTable table() {
    return new SnapshotOptions().fill(this, new JsonObject());
  }

  /** Sets each option to its value in {@code json}, or else to that in {@code from}. */
  private OptionTable fill(SnapshotOptions from, JsonObject json) {
    OptionTable table = OptionTable.of("snapshots.", json);
    logBytes = table.bytes("logBytes", from.logBytes, 0, 1L << 50);
    interval = table.millis("interval", from.interval, 0, 1L << 40);
    chunkBytes = table.intBytes("chunkBytes", from.chunkBytes, 1, 1 << 26);
    maxBytesPerSecond = table.bytes("maxBytesPerSecond", from.maxBytesPerSecond, 1, 1L << 50);
    return table.end();
  }

  /**
   * A snapshot is taken whenever this many bytes of commands were applied since the last one; 0 for never. If the log
   * is on disk and the last snapshot was larger than this and at least 1 MiB, the size of that snapshot is used
   * instead.
   *
   * <p>The log keeps about twice as much, or more for a follower that lags, so that it does not need a snapshot.
   * After a snapshot of at least 8 MiB, the voters take turns, and each may be up to a quarter early.
   *
   * <p>A leader gives up on the entries that a live follower needs only when the log reaches back further than its last
   * 16 snapshots, and is also more than 16 times as large as the last snapshot that it has sent. On a disk with little
   * free space, the log reaches back only 4 snapshots.
   */
  public long getLogBytes() {
    return logBytes;
  }

  /** Sets {@link #getLogBytes()}. */
  public SnapshotOptions setLogBytes(long logBytes) {
    this.logBytes = logBytes;
    return this;
  }

  /**
   * A snapshot is also taken this long after the last snapshot or the start, if a command was applied since; 0 for
   * never. That shortens the restart of a server with few commands.
   */
  public long getInterval() {
    return interval;
  }

  /** Sets {@link #getInterval()}. */
  public SnapshotOptions setInterval(long interval) {
    this.interval = interval;
    return this;
  }

  /**
   * The maximum number of snapshot bytes in one message.
   *
   * <p>A follower accepts chunks up to its own value or 1/8 of its heap, whichever is larger. A transfer resumes after
   * a brief disconnection. It starts over after a leader change, or after 10 x {@code maxElectionTimeout} without
   * progress. One snapshot is enough if the follower can take in entries faster than new commands arrive.
   */
  public int getChunkBytes() {
    return chunkBytes;
  }

  /** Sets {@link #getChunkBytes()}. */
  public SnapshotOptions setChunkBytes(int chunkBytes) {
    this.chunkBytes = chunkBytes;
    return this;
  }

  /**
   * The maximum number of snapshot bytes per second that a leader sends to one follower, to leave room for entries and
   * heartbeats.
   */
  public long getMaxBytesPerSecond() {
    return maxBytesPerSecond;
  }

  /** Sets {@link #getMaxBytesPerSecond()}. */
  public SnapshotOptions setMaxBytesPerSecond(long maxBytesPerSecond) {
    this.maxBytesPerSecond = maxBytesPerSecond;
    return this;
  }
}
