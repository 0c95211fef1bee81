package io.rafty.vertx.sim;

import io.rafty.vertx.internal.server.RepairableFolder;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.concurrent.Callable;

/** Presents the disks of a machine as one data folder. A file in a subfolder has its whole path as its name. */
record SimFolder(SimDisks disks, boolean twoFileSystems) implements RepairableFolder.Disks {

  @Override
  public Disk at(String path) {
    return path.isEmpty() ? disks.log() : disks.snapshots();
  }

  @Override
  public <T> Future<T> run(Disk disk, Callable<T> work) {
    return disk.submit(work);
  }

  @Override
  public boolean canMoveSnapshotsUp() {
    return !twoFileSystems;
  }

  @Override
  public String volume(String path) {
    return twoFileSystems ? path : "";
  }

  @Override
  public boolean exists(String path) {
    return true;
  }

  @Override
  public SnapshotStore store(String path) {
    disks.reopenSnapshots();
    return path.equals(RepairableFolder.SNAPSHOTS) ? FileSnapshots.create(disks.snapshots()) : disks.databaseCopy(path);
  }
}
