package io.rafty.vertx.log;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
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
public final class FileSnapshots implements SnapshotStore {

  private final Disk disk;
  private final AtomicBoolean opened = new AtomicBoolean();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final Promise<Void> closed = Promise.promise();
  // The following fields are only used within submitted work.
  private boolean ready;
  private Optional<StoredSnapshot> newest = Optional.empty();
  private boolean writing;
  private Optional<IOException> namesInDoubt = Optional.empty();

  private FileSnapshots(Disk disk) {
    this.disk = Objects.requireNonNull(disk, "disk");
  }

  /**
   * Creates a snapshot store in a folder, with a worker thread of its own until the store is closed. {@link #open()}
   * creates the folder if it does not exist.
   *
   * @param folder the folder, which nothing else may use, not even the log
   */
  public static FileSnapshots create(Vertx vertx, String folder) {
    return new FileSnapshots(new SharedDisk(vertx, folder));
  }

  /**
   * Creates a snapshot store in a folder that shares worker threads with others and uses one at a time.
   *
   * @param workers the shared threads, which are not closed with the store
   * @param folder  the folder, which nothing else may use, not even the log
   */
  public static FileSnapshots create(WorkerExecutor workers, String folder) {
    return new FileSnapshots(new SharedDisk(workers, folder));
  }

  /** Creates a snapshot store on any disk. Closing the store closes the disk. */
  public static FileSnapshots create(Disk disk) {
    return new FileSnapshots(disk);
  }

  /** {@inheritDoc} After any failure, the folder is unlocked again. */
  @Override
  public Future<Optional<SnapshotMeta>> open() {
    if (!opened.compareAndSet(false, true)) {
      return Future.failedFuture(new IllegalStateException("the snapshots in " + disk.describe()
        + " were opened before"));
    }
    return submit(this::recover).recover(cause -> close().transform(ignored -> Future.failedFuture(cause)));
  }

  private Optional<SnapshotMeta> recover() {
    try {
      disk.lock();
      List<String> names = disk.list();
      Optional<String> last = names.stream().filter(SnapshotFile::isName).max(String::compareTo);
      if (last.isPresent()) {
        newest = Optional.of(StoredSnapshot.open(disk, last.get()));
      }
      // A process that was killed may have renamed the newest snapshot without a sync. Until the new name is durable,
      // the older snapshot is still needed.
      disk.syncFolder();
      for (String name : names) {
        boolean older = SnapshotFile.isName(name) && !name.equals(last.orElse(""));
        if (older || SnapshotFile.isTemporaryName(name)) {
          disk.delete(name);
        }
      }
      ready = true;
      return newest.map(StoredSnapshot::meta);
    } catch (IOException e) {
      throw new LogUnavailableException("The snapshots in " + disk.describe() + " cannot be opened: " + e
        + ". Check that the disk works and has free space, and that this process may read and write the files", e);
    }
  }

  @Override
  public Future<Writer> create(SnapshotMeta meta) {
    return begin(meta, false);
  }

  @Override
  public Future<Writer> replace(SnapshotMeta meta) {
    return begin(meta, true);
  }

  private Future<Writer> begin(SnapshotMeta meta, boolean replaces) {
    Objects.requireNonNull(meta, "meta");
    return submit(() -> {
      checkReady();
      if (namesInDoubt.isPresent()) {
        throw new IOException("it is unknown which files in " + disk.describe() + " are durable, since a sync of the"
          + " folder has failed: restart the server", namesInDoubt.get());
      }
      if (writing) {
        throw new IllegalStateException("another snapshot is being written in " + disk.describe()
          + ": commit or abort it first");
      }
      long covered = newest.map(StoredSnapshot::meta)
        .filter(stored -> stored.configuration().clusterId().equals(meta.configuration().clusterId()))
        .map(SnapshotMeta::lastIncludedIndex).orElse(0L);
      if (meta.lastIncludedIndex() < covered || meta.lastIncludedIndex() == covered && !replaces) {
        throw new IllegalArgumentException("a snapshot of entry " + meta.lastIncludedIndex() + " is not needed: there"
          + " is one of entry " + covered);
      }
      SnapshotWriter writer = new SnapshotWriter(this, disk, SnapshotFile.of(meta));
      writing = true;
      return writer;
    });
  }

  /**
   * A snapshot was committed, or given up. It may have the name of the previous one, after a recovery or {@link
   * #replace}: then its file has replaced that one. Called within submitted work.
   */
  void written(Optional<StoredSnapshot> committed) {
    writing = false;
    if (committed.isPresent()) {
      newest.filter(before -> !before.name().equals(committed.get().name())).ifPresent(StoredSnapshot::retire);
      newest = committed;
    }
  }

  /** Whether the newest snapshot has that name. */
  boolean isNewest(String name) {
    return newest.filter(stored -> stored.name().equals(name)).isPresent();
  }

  /** Syncs the folder. After a failure, not even a later sync proves that new names are durable. */
  void syncFolder() throws IOException {
    try {
      disk.syncFolder();
    } catch (IOException e) {
      namesInDoubt = Optional.of(e);
      throw e;
    }
  }

  @Override
  public Future<Optional<Reader>> newest() {
    return submit(() -> {
      checkReady();
      return newest.isEmpty() ? Optional.empty() : Optional.of(newest.get().reader(this));
    });
  }

  private void checkReady() {
    if (!ready) {
      throw new IllegalStateException("the snapshots in " + disk.describe() + " are not open");
    }
  }

  <T> Future<T> submit(Callable<T> work) {
    return closing.get()
      ? Future.failedFuture(new IllegalStateException("the snapshots in " + disk.describe() + " are closed"))
      : disk.submit(work);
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
