package io.rafty.vertx.internal.node.checks;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A log in a sorted map, with one of the mistakes that people make when they write a log for a database. */
final class FlawedLog implements Log {

  enum Flaw {
    NONE, DATA_AS_TEXT, UPSERT, INSERT_OR_IGNORE, SKIPS_EMPTY_APPEND, NO_BASE, NO_TERM_RUNS, GROUPS_TERM_RUNS,
    NO_CONFIGURATIONS, ONE_CONFIGURATION, NO_HARD_STATE, NO_SERVER, NO_INCARNATION, NO_CLUSTER, NO_TERM, NO_VOTE,
    NO_TYPE, NO_COMPACTION, COMPACTION_KEEPS_TAIL, READS_FROM_NEXT_ENTRY, READS_AFTER_INDEX, READS_WITH_GAPS,
    STRICT_MAX_BYTES, IGNORES_MAX_ENTRIES, CUTS_LARGE_DATA
  }

  private final TreeMap<Long, LogEntry> rows = new TreeMap<>();
  private final Flaw flaw;
  private HardState state = HardState.EMPTY;
  private long baseIndex;
  private long baseTerm;
  private boolean usable;

  FlawedLog(Flaw flaw) {
    this.flaw = flaw;
  }

  private long lastIndex() {
    return rows.isEmpty() ? baseIndex : rows.lastKey();
  }

  @Override
  public Future<RecoveredLog> open() {
    usable = true;
    List<TermRun> runs = new ArrayList<>();
    for (LogEntry entry : rows.values()) {
      if (flaw == Flaw.GROUPS_TERM_RUNS ? runs.stream().noneMatch(run -> run.term() == entry.term())
        : runs.isEmpty() || runs.get(runs.size() - 1).term() != entry.term()) {
        runs.add(new TermRun(entry.index(), entry.term()));
      }
    }
    List<LogEntry> all = rows.values().stream().filter(entry -> entry.type() == EntryType.CONFIGURATION).toList();
    int reported = flaw == Flaw.NO_CONFIGURATIONS ? 0 : flaw == Flaw.ONE_CONFIGURATION ? 1 : 2;
    return Future.succeededFuture(new RecoveredLog(state, flaw == Flaw.NO_BASE ? 0 : baseIndex,
      flaw == Flaw.NO_BASE ? 0 : baseTerm, lastIndex(), flaw == Flaw.NO_TERM_RUNS ? List.of() : runs,
      all.subList(Math.max(0, all.size() - reported), all.size())));
  }

  @Override
  public Future<Void> append(HardState next, List<LogEntry> entries) {
    long index = entries.isEmpty() ? 0 : Math.max(baseIndex + 1, Math.min(entries.get(0).index(), lastIndex() + 1));
    for (LogEntry entry : entries) {
      usable &= entry.index() == index++;
    }
    if (!usable) {
      return Future.failedFuture("the log is closed, or an entry is out of place");
    }
    state = entries.isEmpty() && flaw == Flaw.SKIPS_EMPTY_APPEND ? state : stored(next);
    if (!entries.isEmpty() && !List.of(Flaw.UPSERT, Flaw.INSERT_OR_IGNORE, Flaw.GROUPS_TERM_RUNS).contains(flaw)) {
      rows.tailMap(entries.get(0).index()).clear();
    }
    entries.forEach(entry -> rows.merge(entry.index(), stored(entry),
      (old, replacement) -> flaw == Flaw.INSERT_OR_IGNORE ? old : replacement));
    return Future.succeededFuture();
  }

  private HardState stored(HardState next) {
    ServerId server = flaw == Flaw.NO_INCARNATION ? new ServerId(next.server().name(), 0) : next.server();
    return flaw == Flaw.NO_HARD_STATE ? HardState.EMPTY : new HardState(flaw == Flaw.NO_SERVER ? ServerId.NONE : server,
      flaw == Flaw.NO_CLUSTER ? "" : next.clusterId(), flaw == Flaw.NO_TERM ? 0 : next.term(),
      flaw == Flaw.NO_VOTE ? ServerId.NONE : next.votedFor());
  }

  private LogEntry stored(LogEntry entry) {
    Buffer data = flaw == Flaw.CUTS_LARGE_DATA ? entry.data().slice(0, Math.min(entry.data().length(), 65_535))
      : entry.data();
    return new LogEntry(entry.index(), entry.term(), flaw == Flaw.NO_TYPE ? EntryType.COMMAND : entry.type(),
      flaw == Flaw.DATA_AS_TEXT ? Buffer.buffer(data.toString()) : data);
  }

  @Override
  public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
    List<LogEntry> found = new ArrayList<>();
    long bytes = 0;
    if (rows.containsKey(fromIndex) || flaw == Flaw.READS_FROM_NEXT_ENTRY) {
      for (LogEntry entry : rows.tailMap(fromIndex, flaw != Flaw.READS_AFTER_INDEX).values()) {
        bytes += entry.size();
        if ((found.size() == maxEntries && flaw != Flaw.IGNORES_MAX_ENTRIES)
          || (bytes > maxBytes && (!found.isEmpty() || flaw == Flaw.STRICT_MAX_BYTES))) {
          break;
        }
        found.add(entry);
      }
    }
    found.removeIf(entry -> flaw == Flaw.READS_WITH_GAPS && entry.data().length() == 0);
    return usable ? Future.succeededFuture(found) : Future.failedFuture("the log is closed");
  }

  @Override
  public Future<Void> compact(long index, long term) {
    if (index > baseIndex && flaw != Flaw.NO_COMPACTION) {
      boolean matches = rows.containsKey(index) && rows.get(index).term() == term;
      (matches || flaw == Flaw.COMPACTION_KEEPS_TAIL ? rows.headMap(index, true) : rows).clear();
      baseIndex = index;
      baseTerm = term;
    }
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> close() {
    usable = false;
    return Future.succeededFuture();
  }
}
