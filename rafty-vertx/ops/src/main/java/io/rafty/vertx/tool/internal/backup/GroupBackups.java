package io.rafty.vertx.tool.internal.backup;

import static io.rafty.vertx.tool.internal.folder.BackupFolder.INCOMPLETE;
import static io.rafty.vertx.tool.internal.folder.BackupFolder.SUFFIX;

import io.rafty.vertx.Member;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.folder.BackupFile;
import io.rafty.vertx.tool.internal.folder.BackupFolder;
import io.rafty.vertx.tool.internal.folder.DataFolder;
import io.rafty.vertx.tool.internal.migration.MigrationFileOperations;
import io.rafty.vertx.tool.internal.remote.AllGroupsRunner;
import io.rafty.vertx.tool.internal.remote.Cluster;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The backup of all groups: a folder with an ordinary backup for each. */
record GroupBackups(ToolContext context, Format format, Path folder) {

  /** The suffix for the backup of a group that no longer exists, so that a restore does not bring the group back. */
  private static final String OLD = ".old";

  /**
   * Backs up all groups, and returns the exit code. A retry takes all backups again, because each backup must contain
   * everything that was acknowledged before the command began.
   */
  int take(Cluster.HasGroups groups, Duration timeout, boolean overwrite) throws IOException {
    if (Files.exists(folder) && (!Files.isDirectory(folder)
      || (!overwrite && !BackupFolder.groups(folder).isEmpty() && !BackupFolder.isIncomplete(folder)))) {
      throw new ToolException(ExitCode.CANNOT_CREATE, folder + " already exists: name another folder for the backups"
        + " of all groups" + (Files.isDirectory(folder) ? ", or use --overwrite" : ""));
    }
    Files.createDirectories(folder);
    Disk disk = FolderDisk.of(folder);
    try {
      disk.open(INCOMPLETE).close();
      disk.syncFolder();
      int code = new AllGroupsRunner(context, format)
        .run(groups.names(), AllGroupsRunner.HEAVY_WORK_CONCURRENCY, folder + " has new backups of", name -> {
          Cluster cluster = groups.cluster(name);
          new Download(context, cluster.reach(cluster.withState()), timeout, false)
            .to(folder.resolve(name + SUFFIX), true);
          return true;
        });
      groups.doubts().forEach(doubt -> context.err().println("rafty: the backup is incomplete: " + doubt));
      code = groups.doubts().isEmpty() ? code : Math.max(code, ExitCode.UNAVAILABLE.number());
      if (code == ExitCode.OK.number()) {
        retireAllBut(Set.copyOf(groups.names()), disk);
        disk.delete(INCOMPLETE);
        disk.syncFolder();
      }
      return code;
    } finally {
      disk.close();
    }
  }

  /** The backup of one group. */
  Path fileOf(Optional<String> group) throws IOException {
    warnIfIncomplete();
    List<String> names = BackupFolder.groups(folder);
    if (names.isEmpty()) {
      throw noBackups();
    } else if (group.isEmpty() || !names.contains(group.get())) {
      throw new ToolException(group.isEmpty() ? ExitCode.USAGE : ExitCode.NO_INPUT, folder + " has the backups of "
        + names.size() + " groups" + group.map(name -> ", but none of '" + name + "'").orElse("")
        + ": choose one, as in --group " + ShellWord.of(names.get(0)));
    }
    return folder.resolve(group.get() + SUFFIX);
  }

  private void warnIfIncomplete() {
    if (BackupFolder.isIncomplete(folder)) {
      context.err().println("rafty: warning: " + BackupFolder.describeIncomplete(folder));
    }
  }

  private ToolException noBackups() {
    return new ToolException(ExitCode.NO_INPUT, folder + " has no backups: name a file, or the folder that 'rafty"
      + " backup' has made for all groups");
  }

  private void retireAllBut(Set<String> groups, Disk disk) throws IOException {
    for (String name : BackupFolder.groups(folder)) {
      if (!groups.contains(name)) {
        disk.rename(name + SUFFIX, name + SUFFIX + OLD);
        context.err().println("rafty: the servers have no group " + name + ": its earlier backup is now "
          + folder.resolve(name + SUFFIX + OLD));
      }
    }
    disk.syncFolder();
  }

  /** Creates the folder of each group in the data folder of a server; {@code first} has the address of that server. */
  int restore(Path data, Supplier<Member> first, NumberFloor numbers) throws IOException {
    List<String> names = BackupFolder.groups(folder);
    if (names.isEmpty()) {
      throw noBackups();
    }
    warnIfIncomplete();
    return new AllGroupsRunner(context, format).run(names, 1, "Restored", name -> {
      Path backup = folder.resolve(name + SUFFIX);
      DataFolder target = DataFolder.of(data.resolve("groups").resolve(name), Optional.empty());
      Member server = first.get();
      Member member = server.at(server.address() + GroupName.path(name));
      if (!Files.exists(target.log())) {
        restoreAtOnce(backup, target.log(), member, numbers);
      } else if (isRestored(target, backup, member, numbers)) {
        return false;
      } else {
        new ClusterRestore(context, backup, false).into(target, member, numbers);
      }
      return true;
    });
  }

  /**
   * Restores into a temporary folder and renames it, because a rerun would reject a partial folder. The temporary name
   * is not a valid group name, so no server takes the folder for a group.
   */
  private void restoreAtOnce(Path backup, Path target, Member member, NumberFloor numbers) throws IOException {
    Path part = target.resolveSibling("." + target.getFileName() + ".restoring");
    MigrationFileOperations changes = new MigrationFileOperations();
    changes.delete(part);
    new ClusterRestore(context, backup, false).into(DataFolder.of(part, Optional.empty()), member, numbers);
    changes.move(part, target);
  }

  /** True if the folder was restored from this backup for this member and next id, and has not changed since. */
  private boolean isRestored(DataFolder target, Path backup, Member member, NumberFloor numbers) throws IOException {
    if (!Files.isDirectory(target.snapshots())) {
      return false;
    }
    SnapshotMeta meta = BackupFile.check(context, backup, false).meta();
    FolderReport found = target.verify(context, false);
    return found.hardState().clusterId().endsWith(HardState.successorSuffix(meta.configuration().clusterId()))
      && found.snapshot().filter(own -> own.lastIncludedIndex() == meta.lastIncludedIndex()).isPresent()
      && found.hardState().term() == meta.lastIncludedTerm() && found.lastIndex() == meta.lastIncludedIndex() + 1
      && AuditLog.isRestoredWithSameNextId(target.log(), numbers)
      && found.configuration().member(member.id()).filter(own -> Addresses.same(own.address(), member.address()))
        .isPresent();
  }
}
