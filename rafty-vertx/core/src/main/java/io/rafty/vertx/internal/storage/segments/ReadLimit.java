package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.spi.LogEntry;

/** Limits the entries and bytes that one read returns. At least one entry is always returned. */
public final class ReadLimit {

  private final long maxBytes;
  private int entriesLeft;
  private long bytes;
  private boolean full;

  public ReadLimit(int maxEntries, long maxBytes) {
    if (maxEntries < 1) {
      throw new IllegalArgumentException("maxEntries " + maxEntries + " must be 1 or more");
    }
    this.entriesLeft = maxEntries;
    this.maxBytes = maxBytes;
  }

  public static ReadLimit none() {
    return new ReadLimit(Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  /** True if the next entry is part of the result. */
  public boolean take(LogEntry entry) {
    full = full || bytes > 0 && bytes + entry.size() > maxBytes;
    if (full) {
      return false;
    }
    bytes += entry.size();
    entriesLeft--;
    full = entriesLeft == 0;
    return true;
  }

  public boolean full() {
    return full;
  }

  /** An estimate of the bytes still to be read. */
  long expect(long averageEntry) {
    return Math.max(averageEntry, Math.min(maxBytes - bytes, averageEntry * entriesLeft));
  }
}
