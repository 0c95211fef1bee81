package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.internal.storage.journal.JournalFolder;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.internal.storage.verify.Verifier.Mode;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.tool.internal.migration.LegacyDataMigration;
import io.rafty.vertx.tool.internal.migration.MigrationFileOperations;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ProgressBar;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The folders of one server.
 *
 * @param log       the folder of the log
 * @param snapshots the folder of the snapshots, which need not exist
 * @param prefix    the text before the names of snapshots in reports
 */
public record DataFolder(Path log, Path snapshots, String prefix) {

  private static final int PIECE = 1 << 20;

  /** The folders of a server whose snapshots are in its data folder or elsewhere. */
  public static DataFolder of(Path log, Optional<Path> elsewhere) {
    return elsewhere.map(folder -> new DataFolder(log, folder, folder + "/"))
      .orElseGet(() -> new DataFolder(log, log.resolve("snapshots"), "snapshots/"));
  }

  /** Reads and checks all files, with a progress bar. */
  public FolderReport verify(ToolContext context, boolean progress) throws IOException {
    return verify(context, progress, Mode.STOPPED);
  }

  /** The mode applies to the log and the journal, unless a running server uses the journal. */
  public FolderReport verify(ToolContext context, boolean progress, Mode mode) throws IOException {
    requireOneLog();
    try (ProgressBar bar = new ProgressBar(context.err(), progress && context.terminal(), "Reading",
      bytes(log) + bytes(snapshots))) {
      Disk logDisk = FolderDisk.readOnly(log, bar::add);
      Optional<Disk> snapshotDisk = Files.isDirectory(snapshots)
        ? Optional.of(FolderDisk.readOnly(snapshots, bar::add)) : Optional.empty();
      Optional<Disk> journal = journal();
      try {
        return Verifier.verify(logDisk, snapshotDisk, prefix, journal,
          journal.isPresent() && inUse() ? Mode.RUNNING : mode);
      } finally {
        logDisk.close();
        snapshotDisk.ifPresent(Disk::close);
        journal.ifPresent(Disk::close);
      }
    }
  }

  void requireOneLog() throws IOException {
    if (!Files.isDirectory(log)) {
      throw new ToolException(ExitCode.NO_INPUT, "there is no folder " + log);
    }
    refuseOldGroups();
    refuseServerOfGroups();
  }

  /** A server of groups has no log of its own, so that nothing else would recognize its release. */
  private void refuseOldGroups() throws IOException {
    if (LegacyDataMigration.hasOldGroups(log)) {
      throw new ToolException(ExitCode.NO_INPUT, log + " has groups that were written by release af37554, and need a"
        + " migration. Keep them as they are: stop all servers, and run 'rafty migrate' on the data folder of each");
    }
  }

  /** A journal would pass for a log, and get advice that costs all its groups their entries. */
  private void refuseServerOfGroups() throws IOException {
    Path real = log.toAbsolutePath().normalize();
    Path server = real.endsWith(Journal.FOLDER) ? real.getParent() : real;
    if (Files.isDirectory(server.resolve("groups")) && Files.isDirectory(server.resolve(Journal.FOLDER))
      && (!server.equals(real) || bytes(server) == 0)) {
      throw new ToolException(ExitCode.NO_INPUT, log + " is shared by several groups: name the folder of one group in "
        + server.resolve("groups") + ". Its entries in the journal are included");
    }
  }

  /** The journal of the server, if this is the folder of one of its groups. */
  Optional<Disk> journal() {
    return Optional.of(log.toAbsolutePath().resolve("../..").resolve(Journal.FOLDER).normalize())
      .filter(Files::isDirectory).map(folder -> FolderDisk.readOnly(folder, bytes -> { }));
  }

  /** Copies the entries that only the journal has into the log. */
  public void replayJournal(boolean dropsDamagedWrite) {
    journal().ifPresent(journal -> {
      try {
        Journal.replay(FolderDisk.of(log), new JournalFolder(journal, dropsDamagedWrite));
      } finally {
        journal.close();
      }
    });
  }

  /**
   * Rewrites the newest snapshot, if there is one, with the id of the new cluster: a server does not start with a
   * snapshot of another cluster. Does nothing if the snapshot has that id already.
   */
  public void relabelSnapshot(String clusterId) {
    if (!Files.isDirectory(snapshots)) {
      return;
    }
    SnapshotStore store = FileSnapshots.create(FolderDisk.of(snapshots));
    try {
      Optional<SnapshotMeta> newest = store.open().await();
      if (newest.filter(meta -> !meta.configuration().clusterId().equals(clusterId)).isPresent()) {
        SnapshotStore.Reader reader = store.newest().await().orElseThrow();
        SnapshotMeta meta = reader.meta();
        SnapshotStore.Writer writer = store.create(new SnapshotMeta(meta.lastIncludedIndex(),
          meta.lastIncludedTerm(), meta.configuration().of(clusterId), meta.configurationIndex())).await();
        for (long offset = 0; offset < reader.size();) {
          Buffer piece = reader.read(offset, PIECE).await();
          writer.write(piece).await();
          offset += piece.length();
        }
        writer.commit().await();
        reader.close().await();
      }
    } finally {
      store.close();
    }
  }

  public boolean inUse() throws IOException {
    return FolderDisk.inUse(log);
  }

  private static long bytes(Path folder) throws IOException {
    long bytes = 0;
    for (Path file : MigrationFileOperations.list(folder)) {
      bytes += Files.isRegularFile(file) ? Files.size(file) : 0;
    }
    return bytes;
  }
}
