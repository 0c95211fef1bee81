package io.rafty.vertx.log;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.internal.storage.StorageLocation;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.segments.AppliedIndexFile;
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
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * A log in the files of one folder: a segmented write-ahead log with a checksum for each entry. The package
 * documentation describes the files and the rules of recovery.
 *
 * <p><b>Cost.</b> An {@link #append} costs one write and one sync, however many entries it has. A changed hard state
 * adds two of each, which run at the same time; a replaced tail or a new segment adds a few. A {@link #compact} writes
 * the hard state and removes files, which delays no other operation. A {@link #read} reads a bounded part of one file,
 * whichever entry it begins with. The log keeps one offset in memory for every 64 entries, or for every 64 KiB if
 * entries are large.
 *
 * <p><b>Threading.</b> Methods may be called from any thread and never block. One thread of the {@link Disk} at a time
 * does all work on the files, except removals. Futures complete where the disk completes them.
 */
public final class FileLog implements Log, BuiltInMarker {

  /** The minimum size of a segment, in bytes. */
  public static final int MIN_SEGMENT_BYTES = 512;

  /** The size of the first segment of a log that is one of many, so that a new log costs next to nothing. */
  private static final int SMALL_SEGMENT_BYTES = 64 << 10;

  /** Blocking work on the files. */
  interface Work<T> {
    T on(Storage storage) throws IOException;
  }

  private final Disk disk;
  private final int segmentBytes;
  private final int firstSegmentBytes;
  private final AtomicBoolean opened = new AtomicBoolean();
  private final AtomicBoolean appending = new AtomicBoolean();
  private final AtomicReference<Optional<Throwable>> failure = new AtomicReference<>(Optional.empty());
  private final AtomicBoolean closing = new AtomicBoolean();
  private final Promise<Void> closed = Promise.promise();
  /** As {@link #storage}, only used within submitted work, and after the last of it. */
  private Future<Void> removing = Future.succeededFuture();
  private Optional<Storage> storage = Optional.empty();
  private Optional<StorageLocation<Log>> origin = Optional.empty();

  FileLog(Disk disk, int segmentBytes, int firstSegmentBytes) {
    if (segmentBytes < MIN_SEGMENT_BYTES) {
      throw new IllegalArgumentException("segmentBytes " + segmentBytes + " must be " + MIN_SEGMENT_BYTES + " or more");
    }
    this.disk = Objects.requireNonNull(disk, "disk");
    this.segmentBytes = segmentBytes;
    this.firstSegmentBytes = firstSegmentBytes;
  }

  /**
   * Creates a log in a folder, with a worker thread of its own until the log is closed. {@link #open()} creates the
   * folder if it does not exist.
   *
   * @param folder       the folder, which nothing else may use
   * @param segmentBytes the size of a segment file in bytes; an entry that does not fit gets a larger file of its own
   */
  public static FileLog create(Vertx vertx, String folder, int segmentBytes) {
    return create(new SharedDisk(vertx, folder), segmentBytes).from(folder, path -> create(vertx, path, segmentBytes));
  }

  /**
   * Creates a log in a folder, as one of many: the logs share worker threads, and each uses one at a time. Its first
   * file is small, and each further one is twice as large as the one before, up to {@code segmentBytes}.
   *
   * @param workers      the shared threads, which are not closed with the log; a log whose disk does not answer blocks
   *                     one of them
   * @param folder       the folder, which nothing else may use
   * @param segmentBytes the size of the largest segment files in bytes; an entry that does not fit gets a larger file
   *                     of its own
   */
  public static FileLog create(WorkerExecutor workers, String folder, int segmentBytes) {
    return ofMany(new SharedDisk(workers, folder), segmentBytes)
      .from(folder, path -> create(workers, path, segmentBytes));
  }

  private FileLog from(String folder, Function<String, Log> create) {
    origin = Optional.of(new StorageLocation<>(folder, create, segmentBytes));
    return this;
  }

  /**
   * Not part of the API. Empty for a log on a {@link Disk} of the application.
   *
   * @hidden
   */
  public Optional<StorageLocation<Log>> origin() {
    return origin;
  }

  static FileLog ofMany(Disk disk, int segmentBytes) {
    return new FileLog(disk, segmentBytes, Math.min(SMALL_SEGMENT_BYTES, segmentBytes));
  }

  /** Creates a log on any disk. Closing the log closes the disk. */
  public static FileLog create(Disk disk, int segmentBytes) {
    return new FileLog(disk, segmentBytes, segmentBytes);
  }

  /** {@inheritDoc} After any failure, the folder is unlocked again. */
  @Override
  public Future<RecoveredLog> open() {
    return open(false);
  }

  /** Opens files that a {@link Journal} may continue. */
  Future<RecoveredLog> openWithTicket() {
    return open(true);
  }

  private Future<RecoveredLog> open(boolean ticketAllowed) {
    if (!opened.compareAndSet(false, true)) {
      return Future.failedFuture(new IllegalStateException("the log in " + disk.describe() + " was opened before"));
    }
    return submit(() -> finalIfFailed(() -> openStorage(ticketAllowed)))
      .recover(cause -> close().transform(ignored -> Future.failedFuture(cause)));
  }

  private RecoveredLog openStorage(boolean ticketAllowed) {
    try {
      disk.lock();
      Storage open = Storage.open(disk, segmentBytes, firstSegmentBytes);
      if (!ticketAllowed && open.ticket() != StateRecord.NO_TICKET) {
        throw Damage.withoutJournal(disk);
      }
      storage = Optional.of(open);
      return open.recovered();
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  LogUnavailableException unavailable(IOException e) {
    return new LogUnavailableException("The log in " + disk.describe() + " cannot be opened: " + e
      + ". Check that the disk works and has free space, and that this process may read and write the files", e);
  }

  @Override
  public Future<Void> append(HardState hardState, List<LogEntry> entries) {
    Objects.requireNonNull(hardState, "hardState");
    EncodedEntryList batch = EncodedEntryList.of(entries);
    if (!appending.compareAndSet(false, true)) {
      return Future.failedFuture(new IllegalStateException("an append to the log in " + disk.describe()
        + " is still outstanding: only one is allowed at a time"));
    }
    return submit(() -> finalIfFailed(() -> {
      storage().append(hardState, batch);
      return true;
    })).transform(done -> {
      appending.set(false);
      return done.succeeded() ? Future.succeededFuture() : Future.failedFuture(done.cause());
    });
  }

  @Override
  public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
    return submit(() -> storage().read(fromIndex, new ReadLimit(maxEntries, maxBytes)));
  }

  @Override
  public Future<Long> check(long fromIndex, long maxBytes) {
    return submit(() -> {
      Optional<CorruptLogException> damage = storage().checkHardState(fromIndex);
      if (damage.isPresent()) {
        finalIfFailed(storage()::rewriteHardState);
        throw damage.get();
      }
      return storage().check(fromIndex, maxBytes);
    });
  }

  @Override
  public Future<Void> compact(long index, long term) {
    return submit(() -> finalIfFailed(() -> remove(storage().compact(new StateRecord.Base(index, term)))))
      .compose(removed -> removed);
  }

  @Override
  public Future<Void> eraseOnCompaction() {
    return change(open -> remove(open.eraseOnCompaction())).compose(removed -> removed);
  }

  /** Removes files in parallel with appends: one large file may take the file system as long as a hundred appends. */
  private Future<Void> remove(List<String> names) {
    if (names.isEmpty()) {
      return Future.succeededFuture();
    }
    Future<Void> removed = disk.submitAside(() -> finalIfFailed(() -> {
      Storage.remove(disk, names);
      return true;
    })).mapEmpty();
    removing = Future.join(removing, removed).mapEmpty();
    return removed;
  }

  /** Runs work that only reads. */
  <T> Future<T> inspect(Work<T> work) {
    return submit(() -> work.on(storage()));
  }

  /** Runs work that writes, so that its failure is final. */
  <T> Future<T> change(Work<T> work) {
    return submit(() -> finalIfFailed(() -> work.on(storage())));
  }

  boolean works() {
    return failure.get().isEmpty() && !closing.get();
  }

  private Storage storage() {
    return storage.orElseThrow(() -> new IllegalStateException("the log in " + disk.describe() + " is not open"));
  }

  private <T> Future<T> submit(Callable<T> work) {
    Optional<Throwable> failed = failure.get();
    if (failed.isPresent()) {
      return Future.failedFuture(failed.get());
    }
    if (closing.get()) {
      return Future.failedFuture(new IllegalStateException("the log in " + disk.describe() + " is closed"));
    }
    return disk.submit(work);
  }

  /**
   * Runs work whose failure is final: every later call gets the first failure, and the files are not touched again.
   * Work that was already waiting fails in the same way. A failed read is not final, since it leaves no doubt about
   * what is durable.
   */
  private <T> T finalIfFailed(Callable<T> work) throws Exception {
    Optional<Throwable> before = failure.get();
    if (before.isPresent()) {
      if (before.get() instanceof Error error) {
        throw error;
      }
      throw (Exception) before.get();
    }
    try {
      return work.call();
    } catch (Throwable e) {
      failure.set(Optional.of(e));
      throw e;
    }
  }

  @Override
  public Future<Void> writeAppliedMark(AppliedMark mark) {
    return inspect(open -> {
      AppliedIndexFile.write(disk, mark);
      return mark;
    }).mapEmpty();
  }

  @Override
  public Future<Optional<AppliedMark>> readAppliedMark() {
    return inspect(open -> AppliedIndexFile.read(disk));
  }

  @Override
  public Future<Optional<DiskUsage>> usage() {
    return closing.get() ? Future.succeededFuture(Optional.empty()) : disk.usage();
  }

  @Override
  public Future<Void> close() {
    if (closing.compareAndSet(false, true)) {
      disk.submit(this::finish).transform(ended -> removing).transform(ended -> disk.close())
        .onComplete(ended -> closed.complete());
    }
    return closed.future();
  }

  private boolean finish() throws IOException {
    if (storage.isPresent() && failure.get().isEmpty()) {
      storage.get().finish();
    }
    return true;
  }
}
