package io.rafty.vertx.internal.storage.entries;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;

/**
 * A run of entries: either consecutive commands of one term, or a single entry of another type. The protocol can
 * therefore treat all entries of a run like its first entry. The entries are stored in one array, each as index (8
 * bytes), term (8), type (1), data length (4) and data. Messages and the journal use this layout, so it must not
 * change. Immutable. Methods identify an entry by its log index.
 */
public final class EncodedEntryRange {

  /** The bytes before the data of an entry. */
  public static final int HEADER_BYTES = 21;

  static final int TERM_OFFSET = 8;
  static final int TYPE_OFFSET = 16;
  /** The offset of the data length from the start of an entry. */
  public static final int LENGTH_OFFSET = 17;

  private final ArrayBackedBuffer memory;
  /** The start offsets of the entries in the array, followed by the end offset. Shared with neighbouring runs. */
  private final int[] starts;
  private final int first;
  private final int count;
  private final long firstIndex;
  private final long term;
  private final EntryType type;

  /** Creates a run. {@code first} is the position of its first entry in {@code starts}. */
  EncodedEntryRange(ArrayBackedBuffer memory, int[] starts, int first, int count, long firstIndex, long term,
                    EntryType type) {
    this.memory = memory;
    this.starts = starts;
    this.first = first;
    this.count = count;
    this.firstIndex = firstIndex;
    this.term = term;
    this.type = type;
  }

  public long firstIndex() {
    return firstIndex;
  }

  public long lastIndex() {
    return firstIndex + count - 1;
  }

  /** The number of entries, at least one. */
  public int count() {
    return count;
  }

  public long term() {
    return term;
  }

  public EntryType type() {
    return type;
  }

  /** The buffer that contains these entries, and possibly others. It must not be changed. */
  public ArrayBackedBuffer memory() {
    return memory;
  }

  /**
   * The position in the array at which an entry begins. For the index after the last entry, this is the end of the run.
   */
  public int start(long index) {
    return starts[first + (int) (index - firstIndex)];
  }

  /** The length of an entry's data. */
  public int length(long index) {
    return start(index + 1) - start(index) - HEADER_BYTES;
  }

  /** Returns the data of an entry without copying it. The result keeps the whole array in memory. */
  public Buffer data(long index) {
    return memory.slice(start(index) + HEADER_BYTES, start(index + 1));
  }

  public LogEntry entry(long index) {
    return new LogEntry(index, term, type, data(index));
  }

  /** The sum of {@link LogEntry#size()} of all entries. */
  public long bytes() {
    return bytesUpTo(lastIndex());
  }

  /** The size of the entries up to {@code index}; 0 for the index before the first entry. */
  public long bytesUpTo(long index) {
    return start(index + 1) - starts[first] + (index + 1 - firstIndex) * (LogEntry.OVERHEAD - HEADER_BYTES);
  }

  /** The last index up to which the entries fit into the given bytes; the index before the first entry if none fits. */
  public long lastWithin(long most) {
    long low = bytes() <= most ? lastIndex() : firstIndex - 1;
    for (long high = lastIndex(); low < high; ) {
      long middle = high - (high - low) / 2;
      if (bytesUpTo(middle) <= most) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** The entries from one index up to another, both included. */
  public EncodedEntryRange part(long from, long to) {
    if (from < firstIndex || from > to || to > lastIndex()) {
      throw new IndexOutOfBoundsException("entries " + from + " to " + to + " of " + this);
    }
    return from == firstIndex && to == lastIndex() ? this
      : new EncodedEntryRange(memory, starts, first + (int) (from - firstIndex), (int) (to - from + 1), from,
        term, type);
  }

  @Override
  public String toString() {
    return "entries " + firstIndex + " to " + lastIndex() + " of term " + term;
  }
}
