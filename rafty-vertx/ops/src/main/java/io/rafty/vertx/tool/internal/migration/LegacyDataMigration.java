package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Converts data of release af37554 to today's formats, and keeps the original. It may be killed at any moment and run
 * again, and leaves data of later releases alone. Its memory does not depend on the size of the data.
 */
public final class LegacyDataMigration {

  /** The name of the folder that keeps the original files. For a backup, it is the suffix of the kept original. */
  static final String ORIGINAL = "af37554";
  /** The name of the folder in which new files are written, or the suffix of that name. */
  static final String WORK = "rafty-migration";

  /** Reads from a folder. */
  interface Reading<T> {
    T from(Disk disk) throws IOException;
  }

  private final MigrationFileOperations changes;
  private final MigrationProgress progress;

  LegacyDataMigration(MigrationFileOperations changes, MigrationProgress progress) {
    this.changes = changes;
    this.progress = progress;
  }

  /** Creates a migration that reports to {@code progress}. */
  public static LegacyDataMigration create(MigrationProgress progress) {
    return new LegacyDataMigration(new MigrationFileOperations(), progress);
  }

  /**
   * Migrates the data folder of a stopped server, with all its groups.
   *
   * @param snapshots where the snapshots are, if not in the data folder
   * @throws MigrationException                 if the migration cannot begin or continue
   * @throws LogUnavailableException            if a running server uses the folder
   * @throws CorruptLogException                if af37554 would find data damaged; the other groups are migrated
   */
  public void folder(Path folder, Optional<Path> snapshots) throws IOException {
    if (snapshots.isPresent() && !Files.isDirectory(snapshots.get())) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, "there is no folder " + snapshots.get());
    }
    List<FolderMigration> all = new ArrayList<>();
    if (hasLog(folder)) {
      all.add(new FolderMigration(folder, snapshots.orElse(folder.resolve("snapshots")), changes, progress));
    } else if (snapshots.isPresent()) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, folder + " has no log of its own: with"
        + " --snapshots, name the folder of one server or one group");
    }
    for (Path group : MigrationFileOperations.list(folder.resolve("groups"))) {
      if (hasLog(group)) {
        all.add(new FolderMigration(group, group.resolve("snapshots"), changes, progress));
      }
    }
    if (all.isEmpty()) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, folder + " is not a data folder: it has no hard"
        + " state and no groups. Name the data folder of one server, or a backup");
    }
    // Check all groups before migrating any, because a running server may deploy another group at any time.
    for (FolderMigration each : all) {
      each.refuseRunningServer();
    }
    List<CorruptLogException> damaged = new ArrayList<>();
    for (FolderMigration each : all) {
      try {
        each.run();
      } catch (CorruptLogException e) {
        damaged.add(e);
      }
    }
    if (!damaged.isEmpty()) {
      throw new CorruptLogException(damaged.stream().map(Throwable::getMessage)
        .collect(Collectors.joining(". Also, ")));
    }
  }

  private static boolean hasLog(Path folder) {
    return Files.isRegularFile(folder.resolve(OldHardState.NAME));
  }

  /** True if the data folder of a server has a group of af37554. */
  public static boolean hasOldGroups(Path folder) throws IOException {
    for (Path group : MigrationFileOperations.list(folder.resolve("groups"))) {
      if (hasLog(group) && read(group, OldHardState::isIn)) {
        return true;
      }
    }
    return false;
  }

  /** True if a file is a backup or snapshot of af37554. */
  public static boolean isOldBackup(Path file) throws IOException {
    Path real = file.toRealPath();
    return read(real.resolve(".."), disk -> OldSnapshot.is(disk, real.getFileName().toString()));
  }

  /** Migrates a backup, or the file that a link leads to. One rename puts the new file in its place. */
  public void backup(Path named) throws IOException {
    Path file = named.toRealPath();
    String name = file.getFileName().toString();
    Path work = file.resolveSibling(name + "." + WORK);
    Path original = file.resolveSibling(name + "." + ORIGINAL);
    boolean needed = isOldBackup(file);
    if (FolderDisk.inUse(work)) {
      throw new LogUnavailableException("another process is migrating " + named + ": wait until it has ended");
    }
    changes.delete(work);
    if (needed) {
      changes.checkKeep(file, original);
      try {
        Path converted = SnapshotConversion.of(file.resolve("..").normalize(), name, work, Optional.empty(), progress)
          .file();
        MigrationFileOperations.adopt(converted, file);
        changes.keep(file, original);
        changes.move(converted, file);
      } finally {
        changes.delete(work);
      }
    }
    progress.done(named, needed ? Optional.of(original) : Optional.empty());
  }

  static <T> T read(Path folder, Reading<T> reading) throws IOException {
    Disk disk = FolderDisk.readOnly(folder, bytes -> { });
    try {
      return reading.from(disk);
    } finally {
      disk.close();
    }
  }
}
