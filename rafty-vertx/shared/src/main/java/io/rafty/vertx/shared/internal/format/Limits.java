package io.rafty.vertx.shared.internal.format;

/** The limits that are the same on every server. {@code SharedDataOptions} sets lower ones for some of them. */
public final class Limits {

  /** The most bytes of a name in UTF-8, or of a prefix that is watched. */
  public static final int NAME_BYTES = 512;

  /** The most bytes of a key. */
  public static final int KEY_BYTES = 64 << 10;

  /** The most bytes of a value. It must fit among the changes that are kept for watchers. */
  public static final int VALUE_BYTES = 2 << 20;

  /** The most items: entries of maps, counters, leases and places in queues together. */
  public static final int ITEMS = 10_000_000;

  /** The most bytes of all items together. */
  public static final long BYTES = 16L << 30;

  /** The most permits of a semaphore. */
  public static final int PERMITS = 10_000;

  /** The most requests that may wait for one semaphore. */
  public static final int WAITING = 10_000;

  /** The most changes that are kept for watchers. */
  public static final int CHANGES = 10_000;

  /** The most bytes of these changes. */
  public static final long CHANGE_BYTES = 4L << 20;

  /** The most changes in one answer. */
  public static final int CHANGES_AT_ONCE = 256;

  /** An answer takes no further changes when it has so many bytes. */
  public static final int BYTES_AT_ONCE = 256 << 10;

  /** The shortest lease, in milliseconds. */
  public static final long SHORTEST_LEASE = 100;

  /** The longest lease or time to live, in milliseconds: a thousand years. */
  public static final long MILLIS = 1000L * 365 * 86_400_000;

  /** The highest number to which tokens can be raised: they must never overflow. */
  static final long FLOOR = 1L << 62;

  /** The most requests for locks and permits that a {@code RaftSharedData} has open, and the most listings. */
  public static final int REQUESTS = 16_384;

  /** The most watches of a {@code RaftSharedData}. */
  public static final int WATCHES = 10_000;

  /** The most long polls that may be open at this server: more than those requests and watches need. */
  public static final int PENDING = 32_768;

  private Limits() {
  }
}
