package io.rafty.vertx.internal.server;

import io.rafty.vertx.internal.storage.StorageLocation;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Callable;

/** The folders of a log and of its snapshots in the file system. They may be on different disks. */
record StorageFolders(Vertx vertx, String log, StorageLocation<SnapshotStore> snapshots)
    implements RepairableFolder.Disks {

  private static final String PROBE = "repair-probe";

  private Path resolve(String path) {
    return path.equals(RepairableFolder.SNAPSHOTS) ? Path.of(snapshots.folder()) : Path.of(log, path);
  }

  @Override
  public Disk at(String path) {
    return FolderDisk.of(resolve(path));
  }

  @Override
  public <T> Future<T> run(Disk disk, Callable<T> work) {
    return vertx.executeBlocking(work, false);
  }

  @Override
  public boolean exists(String path) {
    return Files.isDirectory(resolve(path));
  }

  @Override
  public SnapshotStore store(String path) {
    return path.equals(RepairableFolder.SNAPSHOTS) ? snapshots.newInstance()
      : FileSnapshots.create(vertx, log + "/" + path);
  }

  /** Tries a rename, because two mounts of the same file system also reject a rename between them. */
  @Override
  public boolean canMoveSnapshotsUp() throws IOException {
    Path from = resolve(RepairableFolder.SNAPSHOTS).toAbsolutePath().normalize();
    Path parent = Path.of(log).toAbsolutePath().normalize();
    if (!parent.equals(from.getParent())) {
      return false;
    }
    Path probe = Files.write(from.resolve(PROBE), new byte[0]);
    try {
      probe = Files.move(probe, parent.resolve(PROBE), StandardCopyOption.ATOMIC_MOVE);
      return true;
    } catch (AtomicMoveNotSupportedException otherMount) {
      return false;
    } finally {
      Files.delete(probe);
    }
  }

  @Override
  public String volume(String path) throws IOException {
    return exists(path) ? Files.getFileStore(resolve(path)).toString() : "";
  }
}
