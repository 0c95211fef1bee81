package io.rafty.vertx.testkit;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.storage.snapshots.BackupReader;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What sets the server of a rehearsal apart: its data folder on a real disk, and the work that it must hold back. */
final class RehearsedServer {

  /**
   * The id lacks the suffix of a restored cluster. A restored server converts the data of {@code Service.of}, which the
   * servers of a rolling upgrade would reject.
   */
  private static final String CLUSTER_ID = "rehearsal";

  private final Path folder;
  /** Closes each log and snapshot store that was created. A simulated process ends without closing them. */
  private final List<Runnable> closers = new ArrayList<>();
  private Optional<Throwable> lastException = Optional.empty();
  private boolean holdsMigrationsAndEvents = true;
  private boolean holdsTimers = true;

  RehearsedServer(Path folder) {
    this.folder = folder;
  }

  /** Creates the data folder of the server {@code id} as {@code rafty restore} does, but raises no numbers. */
  void restore(Path backup, String id) {
    if (Files.isDirectory(backup)) {
      throw new IllegalArgumentException(backup + " is a folder, but a rehearsal needs a file that 'rafty backup' has"
        + " written. It cannot use a server's data folder. From a backup of all groups, pass the file of one group");
    }
    try {
      BackupReader.whyNotABackup(backup).ifPresent(why -> {
        throw new IllegalArgumentException(why);
      });
      BackupReader reader = new BackupReader(backup, bytes -> { });
      SnapshotMeta original = reader.read(block -> { }).meta();
      Log log = newLog();
      SnapshotStore store = newSnapshots();
      log.open().await();
      store.open().await();
      reader.restore(BackupReader.inNewCluster(original, CLUSTER_ID, new Member(id, id, MemberRole.VOTER).in(1)),
        List.of(), log, store);
    } catch (CorruptLogException e) {
      throw new IllegalArgumentException(backup + " is damaged: " + e.what() + " at byte " + e.offset()
        + ". Copy the file again, or take another backup", e);
    } catch (IOException e) {
      throw new UncheckedIOException("the test kit cannot copy " + backup + " to " + folder + ": " + e, e);
    } finally {
      closeFiles();
    }
  }

  Log newLog() {
    Log log = FileLog.create(FolderDisk.of(folder.resolve("log")), RaftOptions.DEFAULT_SEGMENT_BYTES);
    closers.add(log::close);
    return log;
  }

  SnapshotStore newSnapshots() {
    SnapshotStore store = FileSnapshots.create(FolderDisk.of(folder.resolve("snapshots")));
    closers.add(store::close);
    return store;
  }

  void closeFiles() {
    closers.forEach(Runnable::run);
    closers.clear();
  }

  void logged(Throwable exception) {
    lastException = Optional.of(exception);
  }

  /** The exception that the server has logged last. */
  Optional<Throwable> lastException() {
    return lastException;
  }

  boolean holdsMigrationsAndEvents() {
    return holdsMigrationsAndEvents;
  }

  void releaseMigrationsAndEvents() {
    holdsMigrationsAndEvents = false;
  }

  boolean holdsTimers() {
    return holdsTimers;
  }

  void releaseTimers() {
    holdsTimers = false;
  }
}
