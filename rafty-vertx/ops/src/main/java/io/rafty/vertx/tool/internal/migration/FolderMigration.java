package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Migrates the data folder of one node. A data folder is often a mount point, which cannot be renamed, so its files are
 * exchanged inside it:
 *
 * <ol>
 * <li>The new log and the new snapshot are written into work folders. Until they are complete, nothing else changes.
 * <li>A marker replaces the hard state. From now on no release starts with the folder, and a rerun goes on from here.
 * <li>The old segments move to the old hard state, and that folder gets its final name.
 * <li>The new files move in. Their hard state comes last, and replaces the marker.
 * <li>The old snapshots are kept with the old log, and the new one replaces them. Until then, servers refuse them.
 * </ol>
 */
final class FolderMigration {

  private static final String LOCK = "lock";
  /**
   * The name of a copy of the old hard state at the time of the migration. If the kept original later has a different
   * hard state, it has been used since, and {@code LegacyFormatDetector} keeps servers out of the folder.
   */
  private static final String AT_MIGRATION = OldHardState.NAME + "-" + LegacyDataMigration.ORIGINAL;

  private final Path folder;
  private final Path snapshots;
  private final Path work;
  private final Path oldLog;
  private final Path snapshotWork;
  private final Path original;
  private final MigrationFileOperations changes;
  private final MigrationProgress progress;

  FolderMigration(Path folder, Path snapshots, MigrationFileOperations changes, MigrationProgress progress) {
    this.folder = folder;
    this.snapshots = snapshots;
    this.work = folder.resolve(LegacyDataMigration.WORK);
    this.oldLog = work.resolve(LegacyDataMigration.ORIGINAL);
    this.snapshotWork = snapshots.resolve(LegacyDataMigration.WORK);
    this.original = folder.resolve(LegacyDataMigration.ORIGINAL);
    this.changes = changes;
    this.progress = progress;
  }

  /** True if the folder still uses any file of release af37554, or has the remains of an interrupted migration. */
  private boolean needed() throws IOException {
    return LegacyDataMigration.read(folder, disk -> OldHardState.isIn(disk) || OldHardState.isMarked(disk))
      || !oldSnapshots().isEmpty() || Files.exists(work) || Files.exists(snapshotWork) || originalWasUsed();
  }

  private boolean originalWasUsed() throws IOException {
    Path now = original.resolve(OldHardState.NAME);
    return Files.exists(folder.resolve(AT_MIGRATION)) && Files.exists(now)
      && Files.mismatch(folder.resolve(AT_MIGRATION), now) >= 0;
  }

  void refuseRunningServer() throws IOException {
    if (FolderDisk.inUse(folder) && needed()) {
      throw new LogUnavailableException("a running server, or another migration, uses " + folder + ": stop it first");
    }
  }

  void run() throws IOException {
    if (!needed()) {
      progress.done(folder, Optional.empty());
      return;
    }
    Disk log = FolderDisk.of(folder);
    Disk store = FolderDisk.of(snapshots);
    try {
      log.lock();
      MigrationFileOperations.adopt(folder.resolve(LOCK), folder.resolve(OldHardState.NAME));
      if (Files.isDirectory(snapshots)) {
        store.lock();
        MigrationFileOperations.adopt(snapshots.resolve(LOCK), folder.resolve(OldHardState.NAME));
      }
      migrate();
    } finally {
      store.close();
      log.close();
    }
    progress.done(folder, Optional.of(original));
  }

  private void migrate() throws IOException {
    if (LegacyDataMigration.read(folder, OldHardState::isMarked)) {
      exchangeLog();
    }
    clearWork();
    boolean withLog = LegacyDataMigration.read(folder, OldHardState::isIn);
    List<String> old = oldSnapshots();
    if (!withLog && old.isEmpty()) {
      return;
    }
    Optional<Path> snapshot;
    try {
      snapshot = prepare(withLog, old);
    } catch (Exception e) {
      // Delete the partial copy, so that it does not keep the disk full.
      clearWork();
      throw e;
    }
    if (withLog) {
      changes.move(work.resolve("marker"), folder.resolve(OldHardState.NAME));
      exchangeLog();
    }
    exchangeSnapshots(old, snapshot);
    clearWork();
  }

  /**
   * Writes all new files, and returns the new snapshot. As in af37554, the snapshot of a server without a cluster is
   * ignored.
   */
  private Optional<Path> prepare(boolean withLog, List<String> old) throws IOException {
    if (withLog && (Files.isRegularFile(original) || !MigrationFileOperations.list(original).isEmpty())) {
      throw MigrationFileOperations.occupied(original);
    }
    if (!withLog && !Files.exists(original.resolve(OldHardState.NAME))) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, "the snapshots in " + snapshots + " were written"
        + " by release af37554, but " + folder + " has no log of that release: name the data folder that belongs to"
        + " them");
    }
    OldHardState state = LegacyDataMigration.read(withLog ? folder : original, OldHardState::read);
    Optional<SnapshotConversion> snapshot = Optional.empty();
    if (!old.isEmpty() && !state.fresh()) {
      String newest = old.get(old.size() - 1);
      refuseForeign(newest, withLog ? folder : original, state);
      changes.makeFolder(snapshotWork, snapshots);
      snapshot = Optional.of(SnapshotConversion.of(snapshots, newest, snapshotWork, Optional.of(state.clusterId()),
        progress));
      MigrationFileOperations.adopt(snapshot.get().file(), snapshots.resolve(newest));
    }
    if (withLog) {
      refuseMissingSnapshots(state);
      Path hardState = folder.resolve(OldHardState.NAME);
      changes.makeFolder(work, folder);
      LogConversion.run(folder, state, snapshot, work, progress);
      changes.write(work.resolve("marker"), OldHardState.marker());
      changes.write(work.resolve(AT_MIGRATION), Files.readAllBytes(hardState));
      for (Path file : MigrationFileOperations.list(work)) {
        MigrationFileOperations.adopt(file, hardState);
      }
      changes.makeFolder(oldLog, folder);
      changes.keep(hardState, oldLog.resolve(OldHardState.NAME));
    }
    return snapshot.map(SnapshotConversion::file);
  }

  /**
   * Rejects a snapshot of another cluster, unless the log continues with a recovery: a configuration of the new cluster
   * with a single member.
   */
  private void refuseForeign(String name, Path log, OldHardState state) throws IOException {
    SnapshotMeta meta = LegacyDataMigration.read(snapshots, disk -> OldSnapshot.open(disk, name).meta());
    String cluster = meta.configuration().clusterId();
    if (!cluster.equals(state.clusterId()) && configurations(log, state).entrySet().stream()
      .filter(each -> each.getValue().clusterId().equals(state.clusterId())).findFirst()
      .filter(first -> first.getKey() > meta.lastIncludedIndex() && first.getValue().members().size() == 1).isEmpty()) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, "the snapshot " + snapshots.resolve(name)
        + " belongs to cluster " + cluster + ", but the log in " + folder + " belongs to cluster " + state.clusterId()
        + ": name the snapshots that belong to this log");
    }
  }

  /**
   * Rejects a log whose members are listed only in a missing snapshot. Without that snapshot, a member would look like
   * a server that has never caught up, and would lose its vote.
   */
  private void refuseMissingSnapshots(OldHardState state) throws IOException {
    if (!Files.isDirectory(snapshots) && state.joinIndex() > 0
      && configurations(folder, state).tailMap(state.joinIndex()).isEmpty()) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, "the log in " + folder + " does not name its"
        + " members, and there is no folder " + snapshots + ": name its snapshots with --snapshots, or an empty folder"
        + " if it has none");
    }
  }

  private static SortedMap<Long, Configuration> configurations(Path log, OldHardState state) throws IOException {
    SortedMap<Long, Configuration> found = new TreeMap<>();
    LegacyDataMigration.read(log, disk -> OldLog.read(disk, state, entry -> {
      if (entry.type() == EntryType.CONFIGURATION) {
        found.put(entry.index(), OldMembers.convert(entry.data()));
      }
    }));
    return found;
  }

  /**
   * Replaces the old log by the new log. Old and new segments have the same names, so the segments in the data folder
   * count as old until {@link #oldLog} has been renamed.
   */
  private void exchangeLog() throws IOException {
    if (!Files.exists(work.resolve(OldHardState.NAME))) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, "the migration of " + folder + " was interrupted,"
        + " and its new files in " + work + " are gone: put them back, or start again from " + original);
    }
    if (Files.exists(oldLog)) {
      for (Path segment : segments(folder)) {
        changes.move(segment, oldLog.resolve(segment.getFileName()));
      }
      Files.deleteIfExists(original);
      changes.move(oldLog, original);
    }
    for (Path file : MigrationFileOperations.list(work)) {
      if (!file.endsWith(OldHardState.NAME) && !file.endsWith(LOCK)) {
        changes.move(file, folder.resolve(file.getFileName()));
      }
    }
    changes.move(work.resolve(OldHardState.NAME), folder.resolve(OldHardState.NAME));
  }

  /**
   * Replaces the old snapshots by the converted snapshot. The newest old snapshot is replaced last, so that a rerun
   * after a crash still finds it.
   */
  private void exchangeSnapshots(List<String> old, Optional<Path> converted) throws IOException {
    Path kept = original.resolve("snapshots");
    for (String name : old) {
      changes.makeFolder(kept, snapshots);
      changes.keep(snapshots.resolve(name), kept.resolve(name));
      if (converted.isPresent() && name.equals(old.get(old.size() - 1))) {
        changes.move(converted.get(), snapshots.resolve(name));
      } else {
        changes.delete(snapshots.resolve(name));
      }
    }
  }

  private void clearWork() throws IOException {
    if (!segments(oldLog).isEmpty()) {
      throw new MigrationException(MigrationException.Reason.OCCUPIED, oldLog + " has segments of the original log, and"
        + " the hard state was replaced by hand: move them back into " + folder + ", and run the command again");
    }
    changes.delete(snapshotWork);
    changes.delete(work);
  }

  private static List<Path> segments(Path in) throws IOException {
    return MigrationFileOperations.list(in).stream().filter(file -> OldSegment.isName(file.getFileName().toString()))
      .toList();
  }

  /**
   * The names of the snapshots, oldest first, if af37554 has written them. Snapshots next to a log of af37554 always
   * count as old, even if they are too damaged to be recognized.
   */
  private List<String> oldSnapshots() throws IOException {
    if (!Files.isDirectory(snapshots)) {
      return List.of();
    }
    boolean withLog = LegacyDataMigration.read(folder, OldHardState::isIn);
    return LegacyDataMigration.read(snapshots, disk -> {
      List<String> names = disk.list().stream().filter(OldSnapshot::isName).toList();
      return withLog || (!names.isEmpty() && OldSnapshot.is(disk, names.get(names.size() - 1))) ? names : List.of();
    });
  }
}
