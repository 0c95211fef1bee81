package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.spi.LogEntry;
import java.util.List;

/**
 * The newest entries of the log, in memory: a ring buffer that grows as needed and is trimmed at the front. Entry sizes
 * are stored separately, so that limits can be checked without access to the entries.
 */
final class LogTail {

  private static final int SMALLEST = 64;

  private LogEntry[] ring = new LogEntry[SMALLEST];
  /** For each entry, the bytes of it and all earlier entries, counted from some point in the past. */
  private long[] totals = new long[SMALLEST];
  private long firstIndex;
  private int count;
  private long forgotten;

  /** Creates an empty tail; the next entry has {@code nextIndex}. */
  LogTail(long nextIndex) {
    this.firstIndex = nextIndex;
  }

  long firstIndex() {
    return firstIndex;
  }

  long lastIndex() {
    return firstIndex + count - 1;
  }

  long bytes() {
    return total(lastIndex()) - forgotten;
  }

  /** The bytes of the entries after {@code index} that are in the tail. */
  long bytesAfter(long index) {
    return total(lastIndex()) - total(Math.min(index, lastIndex()));
  }

  private long total(long index) {
    return index < firstIndex ? forgotten : totals[slot(index)];
  }

  void append(LogEntry entry) {
    Invariant.check(entry.index() == firstIndex + count, "entries are contiguous", entry.index(), firstIndex + count);
    if (count == ring.length) {
      grow();
    }
    long before = total(lastIndex());
    count++;
    int slot = slot(entry.index());
    ring[slot] = entry;
    totals[slot] = before + entry.size();
  }

  /** Removes all entries from {@code index} on. Entries before the tail are not in memory anyway. */
  void truncateFrom(long index) {
    while (count > 0 && lastIndex() >= index) {
      ring[slot(lastIndex())] = null;
      count--;
    }
    if (count == 0 && firstIndex > index) {
      firstIndex = index;
    }
  }

  /** Removes the oldest entries up to {@code upTo}, while the tail has more than {@code keepBytes}. */
  void trim(long upTo, long keepBytes) {
    while (count > 0 && firstIndex <= upTo && bytes() > keepBytes) {
      int slot = slot(firstIndex);
      forgotten = totals[slot];
      ring[slot] = null;
      firstIndex++;
      count--;
    }
  }

  /** Removes all entries; the next one has {@code nextIndex}. */
  void resetTo(long nextIndex) {
    truncateFrom(firstIndex);
    firstIndex = nextIndex;
  }

  /** Entries from {@code from} on, which must be in the tail: as many as both limits allow, but at least one. */
  List<LogEntry> slice(long from, int maxEntries, long maxBytes) {
    if (from > lastIndex()) {
      return List.of();
    }
    long before = total(from - 1);
    long last = Math.min(lastIndex(), from + maxEntries - 1);
    long end = total(last) - before <= maxBytes ? last : from;
    while (end < last && total(end + 1) - before <= maxBytes) {
      end++;
    }
    LogEntry[] slice = new LogEntry[(int) (end - from + 1)];
    int untilWrapped = Math.min(slice.length, ring.length - slot(from));
    System.arraycopy(ring, slot(from), slice, 0, untilWrapped);
    System.arraycopy(ring, 0, slice, untilWrapped, slice.length - untilWrapped);
    return List.of(slice);
  }

  private int slot(long index) {
    return (int) (index & (ring.length - 1));
  }

  private void grow() {
    LogEntry[] entries = new LogEntry[ring.length * 2];
    long[] sizes = new long[entries.length];
    for (long index = firstIndex; index <= lastIndex(); index++) {
      int slot = (int) (index & (entries.length - 1));
      entries[slot] = ring[slot(index)];
      sizes[slot] = totals[slot(index)];
    }
    ring = entries;
    totals = sizes;
  }
}
