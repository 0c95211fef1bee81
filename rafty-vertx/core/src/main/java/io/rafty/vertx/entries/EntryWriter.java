package io.rafty.vertx.entries;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes new entries as {@link EntryRun} describes it, into arrays of exactly their size. */
public final class EntryWriter {

  /** Only a single large entry gets a larger array. Garbage collectors handle huge arrays badly. */
  private static final int MAX_ARRAY_BYTES = 256 << 10;

  private EntryWriter() {
  }

  /** Consecutive commands of one term. */
  public static Entries commands(long firstIndex, long term, List<? extends Payload> commands) {
    List<EntryRun> runs = new ArrayList<>(1);
    for (int from = 0; from < commands.size(); from += runs.get(runs.size() - 1).count()) {
      runs.add(run(firstIndex + from, term, EntryType.COMMAND, commands, from));
    }
    return Entries.ofRuns(runs);
  }

  /** A copy of plain entries, which need not be contiguous. */
  static Entries copy(List<LogEntry> entries) {
    List<EntryRun> runs = new ArrayList<>();
    List<Payload> data = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      LogEntry entry = entries.get(i);
      data.add(Payload.of(entry.data()));
      if (i + 1 == entries.size() || !continues(entry, entries.get(i + 1))) {
        for (int from = 0; from < data.size(); from += runs.get(runs.size() - 1).count()) {
          runs.add(run(entry.index() - data.size() + 1 + from, entry.term(), entry.type(), data, from));
        }
        data.clear();
      }
    }
    return Entries.ofRuns(runs);
  }

  private static boolean continues(LogEntry entry, LogEntry next) {
    return next.index() == entry.index() + 1 && next.term() == entry.term() && entry.type() == EntryType.COMMAND
      && next.type() == EntryType.COMMAND;
  }

  /** Encodes one run, with as many entries from position {@code from} on as fit into one array. */
  private static EntryRun run(long index, long term, EntryType type, List<? extends Payload> data, int from) {
    int[] starts = new int[Math.min(data.size() - from, MAX_ARRAY_BYTES / EntryRun.HEADER_BYTES) + 1];
    int count = 0;
    for (; count + 1 < starts.length; count++) {
      long end = (long) starts[count] + EntryRun.HEADER_BYTES + data.get(from + count).length();
      if (count > 0 && end > MAX_ARRAY_BYTES) {
        break;
      }
      starts[count + 1] = Math.toIntExact(end);
    }
    ArrayBackedBuffer bytes = ArrayBackedBuffer.allocate(starts[count]);
    for (int i = 0; i < count; i++) {
      write(bytes.array(), starts[i], starts[i + 1], index + i, term, type, data.get(from + i));
    }
    return new EntryRun(bytes, count + 1 < starts.length ? Arrays.copyOf(starts, count + 1) : starts, 0, count, index,
      term, type);
  }

  private static void write(byte[] array, int start, int end, long index, long term, EntryType type, Payload data) {
    ArrayBackedBuffer.putLong(array, start, index);
    ArrayBackedBuffer.putLong(array, start + EntryRun.TERM_OFFSET, term);
    array[start + EntryRun.TYPE_OFFSET] = (byte) type.ordinal();
    ArrayBackedBuffer.putInt(array, start + EntryRun.LENGTH_OFFSET, end - start - EntryRun.HEADER_BYTES);
    data.copyTo(array, start + EntryRun.HEADER_BYTES);
  }
}
