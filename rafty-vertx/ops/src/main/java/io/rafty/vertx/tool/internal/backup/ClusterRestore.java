package io.rafty.vertx.tool.internal.backup;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.snapshots.BackupReader;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.folder.BackupFile;
import io.rafty.vertx.tool.internal.folder.DataFolder;
import io.rafty.vertx.tool.internal.folder.FileOwnershipTransfer;
import io.rafty.vertx.tool.internal.migration.MigrationFileOperations;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Creates the data folder of a new cluster from a backup. */
final class ClusterRestore {

  /** What file systems and storage servers put into the root of a new volume. */
  private static final Set<String> OF_VOLUMES = Set.of("lost+found", ".snapshot", ".snapshots", ".zfs", ".fseventsd",
    ".Spotlight-V100", ".Trashes", ".DS_Store", "System Volume Information", "$RECYCLE.BIN");

  /** Old data in such a subfolder is ignored by a server. It cannot move elsewhere if the folder is a whole volume. */
  private static final String ASIDE = "aside-";

  private final ToolContext context;
  private final Path file;
  private final boolean progress;

  ClusterRestore(ToolContext context, Path file, boolean progress) {
    this.context = context;
    this.file = file;
    this.progress = progress;
  }

  /** Creates the folders of the first member. Returns the id of the new cluster. */
  String into(DataFolder folder, Member first, NumberFloor numbers) throws IOException {
    SnapshotMeta backup = BackupFile.check(context, file, progress).meta();
    mustBeEmpty(folder.log(), folder.snapshots());
    mustBeEmpty(folder.snapshots(), folder.snapshots());
    FileOwnershipTransfer ownership = FileOwnershipTransfer.ofNewServer(folder);
    String clusterId = context.newClusterId(backup.configuration().clusterId());
    SnapshotMeta meta = BackupReader.inNewCluster(backup, clusterId, first);
    Disk disk = FolderDisk.of(folder.log());
    Log log = FileLog.create(disk, RaftOptions.DEFAULT_SEGMENT_BYTES);
    SnapshotStore store = FileSnapshots.create(FolderDisk.of(folder.snapshots()));
    try {
      log.open().await();
      store.open().await();
      new AuditLog(disk).restored(context, file.toString(), backup, meta, numbers);
      return BackupFile.withReader(context, file, progress, "Restoring", reader -> {
        reader.restore(meta, List.of(numbers.toEntry(meta.lastIncludedIndex() + 1, meta.lastIncludedTerm())), log,
          store);
        return clusterId;
      });
    } finally {
      store.close();
      log.close();
      ownership.handOver();
    }
  }

  /** The folder of the snapshots may be a volume of its own, mounted in the data folder. */
  private static void mustBeEmpty(Path folder, Path snapshots) throws IOException {
    if (Files.exists(folder) && !Files.isDirectory(folder)) {
      throw new ToolException(ExitCode.CANNOT_CREATE, folder + " is a file: name a folder");
    }
    for (Path found : MigrationFileOperations.list(folder)) {
      String name = found.getFileName().toString();
      if (!OF_VOLUMES.contains(name) && !(name.startsWith(ASIDE) && Files.isDirectory(found))
        && !found.toAbsolutePath().normalize().equals(snapshots.toAbsolutePath().normalize())) {
        throw new ToolException(ExitCode.CANNOT_CREATE, "the folder " + folder + " is not empty: it has "
          + found.getFileName() + ", and a new cluster needs an empty one. Name another folder, or move this one"
          + " aside");
      }
    }
  }
}
