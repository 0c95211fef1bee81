package io.rafty.vertx.log;

import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.journal.Backlog;
import io.rafty.vertx.internal.storage.journal.JournalRecord;
import io.rafty.vertx.internal.storage.segments.Damage;
import io.rafty.vertx.internal.storage.segments.ReadLimit;
import io.rafty.vertx.internal.storage.segments.StateRecord;
import io.rafty.vertx.internal.storage.segments.Storage;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.spi.AppliedMark;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The log of one group: its own {@link FileLog}, continued by a {@link Backlog} that is durable in the server's {@link
 * Journal}. A checkpoint moves the backlog into the group's files, as one append. Three rules make this safe:
 *
 * <ol>
 * <li>Only entries that extend the log go to the journal. Term and vote are always in the group's files.
 * <li>They are written under a <i>ticket</i>, a number that is never used again. It begins in the journal, is then
 * stored with the group's hard state, and only then used. It leaves the hard state after the files have its entries,
 * and only then ends in the journal. So a folder with a ticket that the journal lacks is refused, and the entries of
 * any other ticket are ignored.
 * <li>The ticket is given up before a tail is replaced or the log is compacted. So a log only grows under one ticket,
 * and recovery appends whatever comes after the end of the files, however often it is interrupted.
 * </ol>
 *
 * <p><b>Threading.</b> Methods may be called from any thread. An operation begins when the one before it has ended, and
 * only the current one uses the fields.
 */
final class JournaledLog implements Log, BuiltInMarker {

  /** A ticket costs five syncs. A log gets or renews one after this many appends that could have shared theirs. */
  static final int BUSY_APPENDS = 8;

  /** To write an append of this size twice would cost more than its own sync, and delay the other groups. */
  static final int LARGE_BYTES = 128 << 10;

  private final Journal journal;
  private final String group;
  private final Disk disk;
  private final FileLog files;
  private final AtomicReference<Future<?>> lastOperation = new AtomicReference<>(Future.succeededFuture());
  private Optional<Throwable> failure = Optional.empty();
  private Optional<Backlog> backlog = Optional.empty();
  private HardState hardState = HardState.EMPTY;
  private long lastIndex;
  private long sharedAppends;
  private long countedIn;

  JournaledLog(Journal journal, String group, Disk disk, int segmentBytes) {
    this.journal = journal;
    this.group = group;
    this.disk = disk;
    this.files = FileLog.ofMany(disk, segmentBytes);
  }

  @Override
  public Future<RecoveredLog> open() {
    return change(() -> journal.open().compose(open -> files.openWithTicket()).compose(this::replay).compose(found -> {
      hardState = found.hardState();
      lastIndex = found.lastIndex();
      return journal.discard(owner()).map(found);
    })).recover(cause -> close().transform(closed ->
      Future.failedFuture(cause instanceof IOException e ? files.unavailable(e) : cause)));
  }

  /** Names this folder. Another one of the same group may only be unmounted or renamed, and needs its entries. */
  private String owner() {
    return group + "." + Long.toHexString(hardState.server().incarnation());
  }

  private Future<RecoveredLog> replay(RecoveredLog found) {
    return files.inspect(Storage::ticket).compose(ticket -> ticket == StateRecord.NO_TICKET
      ? Future.succeededFuture(found)
      : journal.find(ticket).compose(left ->
        files.change(storage -> left.orElseThrow(() -> Damage.withoutJournal(disk)).replay(storage, disk))));
  }

  @Override
  public Future<Void> append(HardState next, List<LogEntry> entries) {
    Objects.requireNonNull(next, "hardState");
    EncodedEntryList batch = EncodedEntryList.of(entries);
    return change(() -> write(next, batch).map(durable -> {
      hardState = next;
      lastIndex = batch.isEmpty() ? lastIndex : batch.lastIndex();
      return null;
    }));
  }

  private Future<?> write(HardState next, EncodedEntryList entries) {
    if (entries.isEmpty()) {
      return files.append(next, entries);
    }
    Storage.checkContiguous(entries, 0, lastIndex);
    if (entries.firstIndex() <= lastIndex) {
      return leaveJournal().compose(left -> files.append(next, entries));
    }
    if (entries.bytes() >= LARGE_BYTES || !next.equals(hardState) || !journal.hasRoom()) {
      return toFiles(next, entries);
    }
    countAppend();
    if (backlog.isPresent()) {
      return toJournal(entries);
    }
    return deservesTicket() ? takeTicket().compose(taken -> toJournal(entries)) : toFiles(next, entries);
  }

  /** A group that writes now and then must not save up for a ticket. */
  private void countAppend() {
    if (backlog.isEmpty() && countedIn != journal.period()) {
      countedIn = journal.period();
      sharedAppends = 0;
    }
    sharedAppends += journal.alternates(group) ? 1 : 0;
  }

  private boolean deservesTicket() {
    return sharedAppends >= BUSY_APPENDS && journal.works() && journal.hasRoom();
  }

  private Future<?> toJournal(EncodedEntryList entries) {
    Backlog own = backlog.orElseThrow();
    JournalRecord record = JournalRecord.of(own.ticket(), entries);
    return journal.add(record).map(durable -> own.records().add(record));
  }

  private Future<?> toFiles(HardState next, EncodedEntryList entries) {
    return files.change(storage -> {
      flush(storage, next, entries);
      return true;
    });
  }

  /** Appends the backlog and further entries to the group's files. */
  private void flush(Storage storage, HardState next, EncodedEntryList further) throws IOException {
    storage.append(next, backlog.map(own -> own.after(storage.lastIndex(), disk).then(further)).orElse(further));
    backlog.ifPresent(own -> own.records().clear());
  }

  private void checkpoint(Backlog due) {
    change(() -> backlog.filter(own -> own == due).isEmpty() ? Future.succeededFuture()
      : deservesTicket() ? takeTicket() : leaveJournal());
  }

  /** After a failure, the folder may have either ticket. */
  private Future<Void> takeTicket() {
    return journal.begin(owner(), this::checkpoint).compose(next -> switchTo(Optional.of(next))
      .recover(cause -> journal.park(next).transform(parked -> Future.failedFuture(cause))));
  }

  private Future<Void> leaveJournal() {
    return backlog.isEmpty() ? Future.succeededFuture() : switchTo(Optional.empty());
  }

  private Future<Void> switchTo(Optional<Backlog> next) {
    return files.change(storage -> {
      flush(storage, hardState, EncodedEntryList.NONE);
      storage.ticket(next.map(Backlog::ticket).orElse(StateRecord.NO_TICKET));
      return true;
    }).compose(switched -> {
      // Nothing is lost if the end is not recorded. But with it, an older copy of the folder is refused.
      Future<Void> ended = backlog.map(journal::end).orElse(Future.succeededFuture());
      backlog = next;
      sharedAppends = 0;
      return ended.otherwiseEmpty();
    });
  }

  @Override
  public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
    return inTurn(() -> failure.isPresent() ? Future.failedFuture(failure.get()) : files.inspect(storage -> {
      ReadLimit limit = new ReadLimit(maxEntries, maxBytes);
      List<LogEntry> entries = storage.read(fromIndex, limit);
      if (fromIndex + entries.size() > storage.lastIndex()) {
        backlog.ifPresent(own -> own.read(fromIndex, limit, entries));
      }
      return entries;
    }));
  }

  /** The backlog is left out: it is in memory too, and soon in the group's files. */
  @Override
  public Future<Long> check(long fromIndex, long maxBytes) {
    return inTurn(() -> failure.isPresent() ? Future.failedFuture(failure.get()) : files.check(fromIndex, maxBytes));
  }

  @Override
  public Future<Void> compact(long index, long term) {
    return change(() -> leaveJournal().compose(left -> {
      // the next operation need not wait until files are removed
      Future<Void> removed = files.compact(index, term);
      return files.change(storage -> lastIndex = storage.lastIndex()).map(removed);
    })).compose(removed -> removed.recover(cause -> change(() -> Future.failedFuture(cause))));
  }

  /** The backlog goes to the files first, or the next segment would get the present entries. */
  @Override
  public Future<Void> eraseOnCompaction() {
    journal.eraseAtCheckpoints();
    return change(() -> leaveJournal().compose(left -> files.eraseOnCompaction()));
  }

  @Override
  public Future<Void> writeAppliedMark(AppliedMark mark) {
    return files.writeAppliedMark(mark);
  }

  @Override
  public Future<Optional<AppliedMark>> readAppliedMark() {
    return files.readAppliedMark();
  }

  @Override
  public Future<Optional<DiskUsage>> usage() {
    return files.usage();
  }

  @Override
  public Future<Void> close() {
    return inTurn(() -> end(new IllegalStateException("the log in " + disk.describe() + " is closed"))
      .transform(ended -> files.close()));
  }

  /** Refuses all further operations, and frees the journal of this log, even if the group's files have failed. */
  private Future<Void> end(Throwable why) {
    failure = Optional.of(failure.orElse(why));
    return leaveJournal().recover(cause -> {
      Backlog stranded = backlog.orElseThrow();
      backlog = Optional.empty();
      return journal.park(stranded);
    });
  }

  /** Runs an operation whose failure is final. */
  private <T> Future<T> change(Supplier<Future<T>> operation) {
    return new Operation<>(operation, true).queue();
  }

  private <T> Future<T> inTurn(Supplier<Future<T>> operation) {
    return new Operation<>(operation, false).queue();
  }

  /** An operation that begins when the one before it has ended. */
  private final class Operation<T> implements Completable<T> {

    private final Supplier<Future<T>> work;
    private final boolean changes;
    /** Without the result, which would keep the entries of a read in memory. */
    private final Promise<Void> ended = Promise.promise();
    private final Promise<T> result = Promise.promise();

    private Operation(Supplier<Future<T>> work, boolean changes) {
      this.work = work;
      this.changes = changes;
    }

    private Future<T> queue() {
      Future<?> before = lastOperation.getAndSet(ended.future());
      if (before.isComplete()) {
        begin();
      } else {
        before.onComplete(over -> begin());
      }
      return result.future();
    }

    private void begin() {
      if (changes && failure.isPresent()) {
        finish(null, failure.get());
        return;
      }
      try {
        work.get().onComplete(this);
      } catch (Throwable e) {
        complete(null, e);
      }
    }

    @Override
    public void complete(T value, Throwable cause) {
      if (cause != null && changes) {
        end(cause).onComplete(over -> finish(null, cause));
      } else {
        finish(value, cause);
      }
    }

    private void finish(T value, Throwable cause) {
      ended.complete();
      result.complete(value, cause);
    }
  }
}
