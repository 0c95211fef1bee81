package io.rafty.vertx.log;

import io.rafty.vertx.internal.storage.StorageLocation;
import io.rafty.vertx.internal.storage.snapshots.SnapshotFolder;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Snapshots in the files of one folder, one file each. The package documentation describes the files.
 *
 * <p><b>Cost.</b> Writing and reading keep a few blocks of 64 KiB in memory, however large the snapshot is. Written
 * data is synced every 4 MiB. A read verifies what it returns, and reads little more of the file. Opening reads the
 * beginning and the end of the newest file.
 *
 * <p><b>Threading.</b> Methods may be called from any thread and never block. One thread of the {@link Disk} at a time
 * does all work on the files. Futures complete where the disk completes them.
 */
public final class FileSnapshots implements SnapshotStore, BuiltInMarker {

  private final Disk disk;
  private final SnapshotFolder folder;
  private final Optional<StorageLocation<SnapshotStore>> origin;
  private final AtomicBoolean opened = new AtomicBoolean();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final Promise<Void> closed = Promise.promise();

  private FileSnapshots(Disk disk, Optional<StorageLocation<SnapshotStore>> origin) {
    this.origin = origin;
    this.disk = Objects.requireNonNull(disk, "disk");
    this.folder = new SnapshotFolder(disk, closing::get);
  }

  /**
   * Creates a snapshot store in a folder, with a worker thread of its own until the store is closed. {@link #open()}
   * creates the folder if it does not exist.
   *
   * @param folder the folder, which nothing else may use, not even the log
   */
  public static FileSnapshots create(Vertx vertx, String folder) {
    return new FileSnapshots(new SharedDisk(vertx, folder),
      Optional.of(new StorageLocation<>(folder, path -> create(vertx, path), 0)));
  }

  /**
   * Creates a snapshot store in a folder that shares worker threads with others and uses one at a time.
   *
   * @param workers the shared threads, which are not closed with the store
   * @param folder  the folder, which nothing else may use, not even the log
   */
  public static FileSnapshots create(WorkerExecutor workers, String folder) {
    return new FileSnapshots(new SharedDisk(workers, folder),
      Optional.of(new StorageLocation<>(folder, path -> create(workers, path), 0)));
  }

  /** Creates a snapshot store on any disk. Closing the store closes the disk. */
  public static FileSnapshots create(Disk disk) {
    return new FileSnapshots(disk, Optional.empty());
  }

  /**
   * Not part of the API. Empty for a store on a {@link Disk} of the application.
   *
   * @hidden
   */
  public Optional<StorageLocation<SnapshotStore>> origin() {
    return origin;
  }

  /** {@inheritDoc} After any failure, the folder is unlocked again. */
  @Override
  public Future<Optional<SnapshotMeta>> open() {
    if (!opened.compareAndSet(false, true)) {
      return Future.failedFuture(new IllegalStateException("the snapshots in " + disk.describe()
        + " were opened before"));
    }
    return folder.open().recover(cause -> close().transform(ignored -> Future.failedFuture(cause)));
  }

  @Override
  public Future<Writer> create(SnapshotMeta meta) {
    return folder.begin(meta, false);
  }

  @Override
  public Future<Writer> replace(SnapshotMeta meta) {
    return folder.begin(meta, true);
  }

  @Override
  public Future<Optional<Reader>> newest() {
    return folder.newest();
  }

  @Override
  public Future<Optional<DiskUsage>> usage() {
    return closing.get() ? Future.succeededFuture(Optional.empty()) : disk.usage();
  }

  @Override
  public Future<Void> close() {
    if (closing.compareAndSet(false, true)) {
      disk.close().onComplete(ignored -> closed.complete());
    }
    return closed.future();
  }
}
