package io.rafty.vertx.internal.storage.journal;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.ReadLimit;
import io.rafty.vertx.internal.storage.segments.Recovery;
import io.rafty.vertx.internal.storage.segments.Scan;
import io.rafty.vertx.internal.storage.segments.Segment;
import io.rafty.vertx.internal.storage.segments.StateRecord;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.LogEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads the log entries of a data folder without changing the folder. This includes the entries that are so far only in
 * the shared journal. Reading blocks the calling thread.
 */
public final class OfflineLogReader {

  private static final int MAX_ENTRIES_PER_READ = 1024;
  private static final int MAX_BYTES_PER_READ = 1 << 20;

  private final Disk disk;
  private final StateRecord state;
  private final Scan scan;
  private final List<LogEntry> journaled;

  /** Reads all files of the log once. */
  public OfflineLogReader(Disk disk, Optional<Disk> journal) throws IOException {
    this.disk = disk;
    this.state = HardStateFile.find(disk);
    this.scan = Scan.of(disk, state);
    Optional<Backlog> backlog = state.ticket() == StateRecord.NO_TICKET || journal.isEmpty() ? Optional.empty()
      : new JournalFolder(journal.get()).find(state.ticket());
    this.journaled = backlog.<List<LogEntry>>map(found -> found.after(scan.whole().index(), disk)).orElse(List.of());
  }

  /** The index of the first entry in the log. Earlier entries have been replaced by a snapshot. */
  public long firstIndex() {
    return state.base().index() + 1;
  }

  /** The last entry that can be read; less than the first index if there is none. */
  public long lastIndex() {
    return scan.whole().index() + journaled.size();
  }

  /** True if later entries may be in a journal that was not read. */
  public boolean needsJournal() {
    return state.ticket() != StateRecord.NO_TICKET && journaled.isEmpty();
  }

  /** Passes each entry between two indexes, inclusive, to the action. Stops as soon as the action returns false. */
  public void forEach(long from, long to, Predicate<LogEntry> action) throws IOException {
    long next = Math.max(from, firstIndex());
    long lastInFiles = Math.min(to, scan.whole().index());
    for (Segment segment : scan.segments()) {
      while (next <= Math.min(lastInFiles, segment.last())) {
        List<LogEntry> entries = new ArrayList<>();
        segment.read(next,
          new ReadLimit((int) Math.min(MAX_ENTRIES_PER_READ, lastInFiles - next + 1), MAX_BYTES_PER_READ), entries);
        if (entries.isEmpty() || !entries.stream().allMatch(action)) {
          return;
        }
        next += entries.size();
      }
      segment.close();
    }
    for (LogEntry entry : journaled) {
      if (entry.index() >= from && entry.index() <= to && !action.test(entry)) {
        return;
      }
    }
  }

  /** Throws a {@link CorruptLogException} if the readable entries are followed by durable entries that are damaged. */
  public void requireIntact() throws IOException {
    Recovery.examine(disk, state);
  }
}
