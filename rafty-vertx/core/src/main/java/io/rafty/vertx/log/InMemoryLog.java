package io.rafty.vertx.log;

import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.segments.ReadLimit;
import io.rafty.vertx.internal.storage.segments.Storage;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A log in memory, for tests and experiments: its entries are lost when the process ends. The same object can be opened
 * again after {@link #close()} and still has all entries, so that a test can restart a node.
 *
 * <p>All Futures are complete when they are returned. Not thread-safe.
 */
public final class InMemoryLog implements Log, BuiltInMarker {

  private final CompactEntries entries = new CompactEntries();
  private long baseTerm;
  private HardState hardState = HardState.EMPTY;
  private boolean open;
  private Optional<Throwable> failure = Optional.empty();

  private InMemoryLog() {
  }

  /** Creates an empty log. */
  public static InMemoryLog create() {
    return new InMemoryLog();
  }

  @Override
  public Future<RecoveredLog> open() {
    if (open) {
      return Future.failedFuture(new IllegalStateException("the log is open already"));
    }
    open = true;
    failure = Optional.empty();
    List<TermRun> runs = new ArrayList<>();
    List<LogEntry> configurations = new ArrayList<>();
    for (long index = entries.firstIndex(); index <= entries.lastIndex(); index++) {
      LogEntry entry = entries.get(index);
      if (runs.isEmpty() || runs.get(runs.size() - 1).term() != entry.term()) {
        runs.add(new TermRun(entry.index(), entry.term()));
      }
      if (entry.type() == EntryType.CONFIGURATION) {
        configurations.add(entry);
      }
    }
    return Future.succeededFuture(new RecoveredLog(hardState, baseIndex(), baseTerm, entries.lastIndex(), runs,
      configurations));
  }

  private long baseIndex() {
    return entries.firstIndex() - 1;
  }

  @Override
  public Future<Void> append(HardState newHardState, List<LogEntry> newEntries) {
    if (unusable().isPresent()) {
      return Future.failedFuture(unusable().get());
    }
    try {
      Objects.requireNonNull(newHardState, "hardState");
      Storage.checkContiguous(EncodedEntryList.of(newEntries), baseIndex(), entries.lastIndex());
    } catch (RuntimeException e) {
      failure = Optional.of(e);
      return Future.failedFuture(e);
    }
    if (!newEntries.isEmpty()) {
      entries.truncateFrom(newEntries.get(0).index());
      newEntries.forEach(entries::append);
    }
    hardState = newHardState;
    return Future.succeededFuture();
  }

  @Override
  public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
    if (unusable().isPresent()) {
      return Future.failedFuture(unusable().get());
    }
    ReadLimit limit = new ReadLimit(maxEntries, maxBytes);
    List<LogEntry> found = new ArrayList<>();
    for (long index = fromIndex; index > baseIndex() && index <= entries.lastIndex() && !limit.full(); index++) {
      LogEntry entry = entries.get(index);
      if (limit.take(entry)) {
        found.add(entry);
      }
    }
    return Future.succeededFuture(found);
  }

  @Override
  public Future<Void> compact(long index, long term) {
    if (unusable().isPresent()) {
      return Future.failedFuture(unusable().get());
    }
    if (index > baseIndex()) {
      boolean held = index <= entries.lastIndex() && entries.get(index).term() == term;
      if (!held) {
        entries.truncateFrom(index);
      }
      entries.forgetUpTo(index);
      baseTerm = term;
    }
    return Future.succeededFuture();
  }

  private Optional<Throwable> unusable() {
    return open ? failure : Optional.of(new IllegalStateException("the log is not open"));
  }

  @Override
  public boolean inMemory() {
    return true;
  }

  @Override
  public Future<Void> close() {
    open = false;
    return Future.succeededFuture();
  }
}
