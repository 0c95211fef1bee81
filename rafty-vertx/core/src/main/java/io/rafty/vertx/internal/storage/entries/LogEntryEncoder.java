package io.rafty.vertx.internal.storage.entries;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes new entries as {@link EncodedEntryRange} describes it, into arrays of exactly their size. */
public final class LogEntryEncoder {

  /**
   * The maximum size of an array, because garbage collectors handle huge arrays badly. Only a single large entry gets a
   * larger array.
   */
  private static final int MAX_ARRAY_BYTES = 256 << 10;

  private LogEntryEncoder() {
  }

  /** Encodes consecutive commands of one term. */
  public static EncodedEntryList commands(long firstIndex, long term, List<? extends EntryPayload> commands) {
    List<EncodedEntryRange> runs = new ArrayList<>(1);
    for (int from = 0; from < commands.size(); from += runs.get(runs.size() - 1).count()) {
      runs.add(run(firstIndex + from, term, EntryType.COMMAND, commands, from));
    }
    return EncodedEntryList.ofRuns(runs);
  }

  /** Returns an encoded copy of plain entries, which need not be contiguous. */
  static EncodedEntryList copy(List<LogEntry> entries) {
    List<EncodedEntryRange> runs = new ArrayList<>();
    List<EntryPayload> data = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      LogEntry entry = entries.get(i);
      data.add(EntryPayload.of(entry.data()));
      if (i + 1 == entries.size() || !continues(entry, entries.get(i + 1))) {
        for (int from = 0; from < data.size(); from += runs.get(runs.size() - 1).count()) {
          runs.add(run(entry.index() - data.size() + 1 + from, entry.term(), entry.type(), data, from));
        }
        data.clear();
      }
    }
    return EncodedEntryList.ofRuns(runs);
  }

  private static boolean continues(LogEntry entry, LogEntry next) {
    return next.index() == entry.index() + 1 && next.term() == entry.term() && entry.type() == EntryType.COMMAND
      && next.type() == EntryType.COMMAND;
  }

  /** Encodes one run, with as many entries from position {@code from} on as fit into one array. */
  private static EncodedEntryRange run(long index, long term, EntryType type, List<? extends EntryPayload> data,
                                       int from) {
    int[] starts = new int[Math.min(data.size() - from, MAX_ARRAY_BYTES / EncodedEntryRange.HEADER_BYTES) + 1];
    int count = 0;
    for (; count + 1 < starts.length; count++) {
      long end = (long) starts[count] + EncodedEntryRange.HEADER_BYTES + data.get(from + count).length();
      if (count > 0 && end > MAX_ARRAY_BYTES) {
        break;
      }
      starts[count + 1] = Math.toIntExact(end);
    }
    ArrayBackedBuffer bytes = ArrayBackedBuffer.allocate(starts[count]);
    for (int i = 0; i < count; i++) {
      write(bytes.array(), starts[i], starts[i + 1], index + i, term, type, data.get(from + i));
    }
    return new EncodedEntryRange(bytes, count + 1 < starts.length ? Arrays.copyOf(starts, count + 1) : starts, 0,
      count, index, term, type);
  }

  private static void write(byte[] array, int start, int end, long index, long term, EntryType type,
                            EntryPayload data) {
    ArrayBackedBuffer.putLong(array, start, index);
    ArrayBackedBuffer.putLong(array, start + EncodedEntryRange.TERM_OFFSET, term);
    array[start + EncodedEntryRange.TYPE_OFFSET] = (byte) type.ordinal();
    ArrayBackedBuffer.putInt(array, start + EncodedEntryRange.LENGTH_OFFSET,
      end - start - EncodedEntryRange.HEADER_BYTES);
    data.copyTo(array, start + EncodedEntryRange.HEADER_BYTES);
  }
}
