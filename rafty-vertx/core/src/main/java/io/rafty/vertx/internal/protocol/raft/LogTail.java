package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.internal.util.Invariant;
import java.util.ArrayList;
import java.util.List;

/** The newest entries of the log, in memory: a ring buffer of runs that grows as needed and is trimmed at the front. */
final class LogTail {

  private static final int SMALLEST = 8;

  private EncodedEntryRange[] ring = new EncodedEntryRange[SMALLEST];
  /** For each run, the bytes of all earlier entries, counted from some point in the past. */
  private long[] totals = new long[SMALLEST];
  /** The same, up to the last entry. */
  private long total;
  private int head;
  private int runs;
  private long firstIndex;
  private long lastIndex;

  /** Creates an empty tail; the next entry has {@code nextIndex}. */
  LogTail(long nextIndex) {
    this.firstIndex = nextIndex;
    this.lastIndex = nextIndex - 1;
  }

  long firstIndex() {
    return firstIndex;
  }

  long lastIndex() {
    return lastIndex;
  }

  long bytes() {
    return bytesAfter(firstIndex - 1);
  }

  /** The bytes of the entries after {@code index} that are in the tail. */
  long bytesAfter(long index) {
    long upTo = Math.max(index, firstIndex - 1);
    if (upTo >= lastIndex) {
      return 0;
    }
    int slot = slot(runWith(upTo + 1));
    return total - totals[slot] - ring[slot].bytesUpTo(upTo);
  }

  void append(EncodedEntryRange run) {
    Invariant.check(run.firstIndex() == lastIndex + 1, "entries are contiguous", run.firstIndex(), lastIndex + 1);
    if (runs == ring.length) {
      grow();
    }
    int slot = slot(runs++);
    ring[slot] = run;
    totals[slot] = total;
    total += run.bytes();
    lastIndex = run.lastIndex();
  }

  /** Removes all entries from {@code index} on. Entries before the tail are not in memory anyway. */
  void truncateFrom(long index) {
    while (runs > 0 && lastIndex >= index) {
      int slot = slot(--runs);
      EncodedEntryRange last = ring[slot];
      ring[slot] = null;
      total = totals[slot];
      lastIndex = last.firstIndex() - 1;
      if (last.firstIndex() < index) {
        append(last.part(last.firstIndex(), index - 1));
      }
    }
    lastIndex = Math.min(lastIndex, index - 1);
    firstIndex = Math.min(firstIndex, index);
  }

  /** Removes the oldest entries up to {@code upTo}, while the tail has more than {@code keepBytes}. */
  void trim(long upTo, long keepBytes) {
    while (runs > 0 && firstIndex <= upTo && total - totals[head] > keepBytes) {
      EncodedEntryRange oldest = ring[head];
      long last = Math.min(upTo, oldest.lastWithin(total - totals[head] - keepBytes - 1) + 1);
      if (last >= oldest.lastIndex()) {
        firstIndex = oldest.lastIndex() + 1;
        ring[head] = null;
        head = slot(1);
        runs--;
      } else {
        firstIndex = last + 1;
        ring[head] = oldest.part(firstIndex, oldest.lastIndex());
        totals[head] += oldest.bytesUpTo(last);
      }
    }
  }

  /** Removes all entries; the next one has {@code nextIndex}. */
  void resetTo(long nextIndex) {
    truncateFrom(firstIndex);
    firstIndex = nextIndex;
    lastIndex = nextIndex - 1;
  }

  /** Entries from {@code from} on, which must be in the tail: as many as both limits allow, but at least one. */
  EncodedEntryList slice(long from, int maxEntries, long maxBytes) {
    if (from > lastIndex) {
      return EncodedEntryList.NONE;
    }
    long last = Math.min(lastIndex(), from + maxEntries - 1);
    int firstRun = runWith(from);
    if (ring[slot(firstRun)].lastIndex() >= last) {
      // the usual case: the entries of one turn
      return EncodedEntryList.ofRun(ring[slot(firstRun)].part(from, last)).within(maxBytes);
    }
    List<EncodedEntryRange> parts = new ArrayList<>();
    long bytes = 0;
    for (int i = firstRun; i < runs && ring[slot(i)].firstIndex() <= last
      && (bytes < maxBytes || bytes == 0); i++) {
      EncodedEntryRange run = ring[slot(i)];
      EncodedEntryRange part = run.part(Math.max(from, run.firstIndex()), Math.min(last, run.lastIndex()));
      parts.add(part);
      bytes += part.bytes();
    }
    return EncodedEntryList.ofRuns(parts).within(maxBytes);
  }

  /** The number of the run that has an entry, counted from the oldest. */
  private int runWith(long index) {
    int low = 0;
    for (int high = runs - 1; low < high; ) {
      int middle = (low + high) >>> 1;
      if (ring[slot(middle)].lastIndex() < index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private int slot(int number) {
    return (head + number) & (ring.length - 1);
  }

  private void grow() {
    EncodedEntryRange[] more = new EncodedEntryRange[ring.length * 2];
    long[] sizes = new long[more.length];
    for (int i = 0; i < runs; i++) {
      more[i] = ring[slot(i)];
      sizes[i] = totals[slot(i)];
    }
    ring = more;
    totals = sizes;
    head = 0;
  }
}
