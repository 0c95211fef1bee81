package io.rafty.vertx.internal.storage.entries;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * An immutable list of entries that consists of {@link EncodedEntryRange}s. The protocol, the codec, the file log and
 * the applier work directly on these ranges, which are also called runs. For any other log or peer, this is an ordinary
 * list whose entries are created on demand.
 *
 * <p>A leader encodes the commands of one turn directly in the wire format, into arrays of up to 256 KiB. The protocol
 * makes each decision once for such a run, and messages and log writes copy from its array. A follower keeps the
 * received bytes as its run. This code path avoids streams, iterators and capturing lambdas, because they allocate
 * memory, and are slow until the JVM has fully compiled them.
 */
public final class EncodedEntryList extends AbstractList<LogEntry> implements RandomAccess {

  /** The empty list. */
  public static final EncodedEntryList NONE = new EncodedEntryList(new EncodedEntryRange[0]);

  private static final EntryType[] TYPES = EntryType.values();

  private final EncodedEntryRange[] runs;
  /** For each run, the number of entries before it, followed by the total number of entries. */
  private final int[] before;
  private final long bytes;

  private EncodedEntryList(EncodedEntryRange[] runs) {
    this.runs = runs;
    this.before = new int[runs.length + 1];
    long sum = 0;
    for (int i = 0; i < runs.length; i++) {
      before[i + 1] = before[i] + runs[i].count();
      sum += runs[i].bytes();
    }
    this.bytes = sum;
  }

  /** The entries of a single run. */
  public static EncodedEntryList ofRun(EncodedEntryRange run) {
    return new EncodedEntryList(new EncodedEntryRange[] {run});
  }

  /** The entries of these runs. */
  public static EncodedEntryList ofRuns(List<EncodedEntryRange> runs) {
    EncodedEntryRange[] all = new EncodedEntryRange[runs.size()];
    for (int i = 0; i < all.length; i++) {
      all[i] = runs.get(i);
    }
    return new EncodedEntryList(all);
  }

  /**
   * Returns the list itself if it is an {@code EncodedEntryList}, and otherwise an encoded copy. The entries need not
   * be contiguous.
   */
  public static EncodedEntryList of(List<LogEntry> entries) {
    return entries instanceof EncodedEntryList own ? own : entries.isEmpty()
      ? NONE : LogEntryEncoder.copy(List.copyOf(entries));
  }

  /**
   * Parses {@code count} encoded entries, starting at array position {@code from}. Validates the bytes, and does not
   * copy them.
   *
   * @throws IllegalArgumentException if the bytes are anything else
   */
  public static EncodedEntryList read(ArrayBackedBuffer bytes, int from, int count) {
    if (count > (bytes.end() - from) / EncodedEntryRange.HEADER_BYTES) {
      throw new IllegalArgumentException(count + " entries do not fit into " + (bytes.end() - from) + " bytes");
    }
    int[] starts = new int[count + 1];
    starts[0] = from;
    List<EncodedEntryRange> runs = new ArrayList<>(1);
    for (int first = 0; first < count; first += runs.get(runs.size() - 1).count()) {
      runs.add(readRun(bytes, starts, first));
    }
    return ofRuns(runs);
  }

  private static EncodedEntryRange readRun(ArrayBackedBuffer bytes, int[] starts, int first) {
    byte[] array = bytes.array();
    int at = starts[first];
    starts[first + 1] = endOfEntry(bytes, at);
    long index = ArrayBackedBuffer.longAt(array, at);
    long term = ArrayBackedBuffer.longAt(array, at + EncodedEntryRange.TERM_OFFSET);
    int type = Byte.toUnsignedInt(array[at + EncodedEntryRange.TYPE_OFFSET]);
    if (index < 1 || index > Long.MAX_VALUE - starts.length || term < 1 || type >= TYPES.length) {
      throw new IllegalArgumentException("an entry has index " + index + ", term " + term + " and type " + type
        + ": index and term must be 1 or more, and type must be below " + TYPES.length);
    }
    int count = 1;
    for (; first + count < starts.length - 1 && TYPES[type] == EntryType.COMMAND; count++) {
      at = starts[first + count];
      starts[first + count + 1] = endOfEntry(bytes, at);
      if (ArrayBackedBuffer.longAt(array, at) != index + count
        || ArrayBackedBuffer.longAt(array, at + EncodedEntryRange.TERM_OFFSET) != term
        || array[at + EncodedEntryRange.TYPE_OFFSET] != type) {
        break;
      }
    }
    return new EncodedEntryRange(bytes, starts, first, count, index, term, TYPES[type]);
  }

  private static int endOfEntry(ArrayBackedBuffer bytes, int at) {
    int left = bytes.end() - at - EncodedEntryRange.HEADER_BYTES;
    int length = left < 0 ? 0 : ArrayBackedBuffer.intAt(bytes.array(), at + EncodedEntryRange.LENGTH_OFFSET);
    if (length < 0 || length > left) {
      throw new IllegalArgumentException("an entry needs "
        + (EncodedEntryRange.HEADER_BYTES + Integer.toUnsignedLong(length))
        + " bytes and " + (EncodedEntryRange.HEADER_BYTES + left) + " are left");
    }
    return at + EncodedEntryRange.HEADER_BYTES + length;
  }

  public int runCount() {
    return runs.length;
  }

  /** The run with that number, counted from 0. */
  public EncodedEntryRange run(int number) {
    return runs[number];
  }

  /** The run that has the entry at a position of this list. */
  public EncodedEntryRange runAt(int position) {
    return runs[numberAt(position)];
  }

  private int numberAt(int position) {
    int found = Arrays.binarySearch(before, Objects.checkIndex(position, size()));
    return found >= 0 ? found : -found - 2;
  }

  /** The index of the first entry; the list must not be empty. */
  public long firstIndex() {
    return runs[0].firstIndex();
  }

  /** The index of the last entry; the list must not be empty. */
  public long lastIndex() {
    return runs[runs.length - 1].lastIndex();
  }

  /** The sum of {@link LogEntry#size()}. */
  public long bytes() {
    return bytes;
  }

  /** How many bytes the entries take when they are encoded. */
  public long encodedBytes() {
    return bytes - (long) size() * (LogEntry.OVERHEAD - EncodedEntryRange.HEADER_BYTES);
  }

  /** The longest prefix that fits into the given bytes, but at least one entry. */
  public EncodedEntryList within(long most) {
    long room = most;
    for (int i = 0; i < runs.length; i++) {
      if (runs[i].bytes() > room) {
        return subList(0, Math.max(1, before[i] + (int) (runs[i].lastWithin(room) + 1 - runs[i].firstIndex())));
      }
      room -= runs[i].bytes();
    }
    return this;
  }

  /** Returns a list with these entries, followed by the given entries. */
  public EncodedEntryList then(EncodedEntryList others) {
    EncodedEntryRange[] all = Arrays.copyOf(runs, runs.length + others.runs.length);
    System.arraycopy(others.runs, 0, all, runs.length, others.runs.length);
    return new EncodedEntryList(all);
  }

  @Override
  public int size() {
    return before[runs.length];
  }

  @Override
  public LogEntry get(int position) {
    int number = numberAt(position);
    return runs[number].entry(runs[number].firstIndex() + position - before[number]);
  }

  @Override
  public EncodedEntryList subList(int from, int to) {
    Objects.checkFromToIndex(from, to, size());
    if (to - from == size() || from == to) {
      return from == to ? NONE : this;
    }
    int first = numberAt(from);
    EncodedEntryRange[] parts = new EncodedEntryRange[numberAt(to - 1) + 1 - first];
    for (int i = 0; i < parts.length; i++) {
      EncodedEntryRange run = runs[first + i];
      long indexAtZero = run.firstIndex() - before[first + i];
      parts[i] = run.part(indexAtZero + Math.max(from, before[first + i]),
        indexAtZero + Math.min(to, before[first + i + 1]) - 1);
    }
    return new EncodedEntryList(parts);
  }
}
