package io.rafty.vertx.internal.storage.journal;

import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.internal.storage.segments.Damage;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.ReadLimit;
import io.rafty.vertx.internal.storage.segments.StateRecord;
import io.rafty.vertx.internal.storage.segments.Storage;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The entries of a group that are durable in the {@code Journal} under one ticket, and that the group's own files may
 * lack.
 *
 * @param owner   the name of the group, and the incarnation of its folder
 * @param records in the order of their indexes; not immutable
 */
public record Backlog(String owner, long ticket, List<JournalRecord> records) {

  public Backlog(String owner, long ticket) {
    this(owner, ticket, new ArrayList<>());
  }

  /** Adds the entries from an index on, as far as the limit allows. */
  public void read(long fromIndex, ReadLimit limit, List<LogEntry> into) {
    int first = records.size() - 1;
    while (first > 0 && records.get(first).firstIndex() > fromIndex) {
      first--;
    }
    for (int i = Math.max(0, first); i < records.size() && !limit.full(); i++) {
      for (LogEntry entry : records.get(i).entries()) {
        if (entry.index() >= fromIndex && limit.take(entry)) {
          into.add(entry);
        }
      }
    }
  }

  /**
   * The entries that continue the files of a log. A log only grows while it has a ticket, so it has all earlier ones.
   *
   * @throws io.rafty.vertx.CorruptLogException if entries are neither in the files nor here
   */
  public EncodedEntryList after(long lastIndex, Disk folder) {
    List<EncodedEntryRange> runs = new ArrayList<>();
    for (JournalRecord record : records) {
      EncodedEntryList recorded = record.entries();
      for (int i = 0; i < recorded.runCount(); i++) {
        EncodedEntryRange run = recorded.run(i);
        if (run.lastIndex() > lastIndex) {
          runs.add(run.part(Math.max(run.firstIndex(), lastIndex + 1), run.lastIndex()));
        }
      }
    }
    EncodedEntryList entries = EncodedEntryList.ofRuns(runs);
    if (!entries.isEmpty() && entries.lastIndex() != lastIndex + entries.size()) {
      throw Damage.at(folder, HardStateFile.NAME, 0, "the files end with entry " + lastIndex + ", and the journal of"
        + " the server does not continue them without a gap");
    }
    return entries;
  }

  /** Completes the files of a log that was just opened, so that it needs no journal. Returns what it has then. */
  public RecoveredLog replay(Storage storage, Disk folder) throws IOException {
    RecoveredLog found = storage.recovered();
    EncodedEntryList entries = after(found.lastIndex(), folder);
    storage.append(found.hardState(), entries);
    storage.ticket(StateRecord.NO_TICKET);
    return new RecoveredLog(found.hardState(), found.baseIndex(), found.baseTerm(), storage.lastIndex(),
      termRuns(found.termRuns(), entries), Stream.concat(found.configurations().stream(),
      entries.stream().filter(entry -> entry.type() == EntryType.CONFIGURATION)).toList());
  }

  /** Where terms begin in a log that is continued by some entries. */
  public static List<TermRun> termRuns(List<TermRun> before, List<LogEntry> entries) {
    List<TermRun> runs = new ArrayList<>(before);
    for (LogEntry entry : entries) {
      if (runs.isEmpty() || runs.get(runs.size() - 1).term() != entry.term()) {
        runs.add(new TermRun(entry.index(), entry.term()));
      }
    }
    return runs;
  }
}
