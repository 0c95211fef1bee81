package io.rafty.vertx.internal.storage.snapshots;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore.Reader;
import io.rafty.vertx.spi.SnapshotStore.Writer;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/** Knows which snapshot of a folder is the newest, and lets one new snapshot be written at a time. */
public final class SnapshotFolder {

  private final Disk disk;
  private final BooleanSupplier closing;
  // The following fields are accessed only by the tasks that are passed to {@link #submit}.
  private boolean ready;
  private Optional<StoredSnapshot> newest = Optional.empty();
  private boolean writing;
  private Optional<IOException> namesInDoubt = Optional.empty();

  public SnapshotFolder(Disk disk, BooleanSupplier closing) {
    this.disk = disk;
    this.closing = closing;
  }

  public Future<Optional<SnapshotMeta>> open() {
    return submit(this::recover);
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

  public Future<Writer> begin(SnapshotMeta meta, boolean replaces) {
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
      if (meta.lastIncludedIndex() < covered || (meta.lastIncludedIndex() == covered && !replaces)) {
        throw new IllegalArgumentException("a snapshot of entry " + meta.lastIncludedIndex() + " is not needed: there"
          + " is already a snapshot of entry " + covered);
      }
      SnapshotWriter writer = new SnapshotWriter(this, disk, SnapshotFile.of(meta));
      writing = true;
      return writer;
    });
  }

  /**
   * Called by a disk task when a snapshot was committed, or with empty when it was aborted. The previous snapshot is
   * retired, unless it has the same name, which happens after a recovery or a replacement. In that case, the new file
   * has already overwritten it.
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

  /**
   * Syncs the folder. A failure is remembered, because even a later successful sync would not prove that the new file
   * names are durable.
   */
  void syncFolder() throws IOException {
    try {
      disk.syncFolder();
    } catch (IOException e) {
      namesInDoubt = Optional.of(e);
      throw e;
    }
  }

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
    return closing.getAsBoolean()
      ? Future.failedFuture(new IllegalStateException("the snapshots in " + disk.describe() + " are closed"))
      : disk.submit(work);
  }
}
