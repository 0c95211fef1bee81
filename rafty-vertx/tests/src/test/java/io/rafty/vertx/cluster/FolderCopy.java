package io.rafty.vertx.cluster;

import io.rafty.vertx.cluster.internal.group.Storage;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.List;
import java.util.function.Function;

/** Reads simulated data folders, even while their nodes have them open. */
final class FolderCopy {

  private FolderCopy() {
  }

  /** Returns a copy of the folder, like a snapshot of its volume. */
  static Storage of(Storage original) {
    Storage copy = Storage.inMemory();
    return reading(original, log -> {
      copy.log().open();
      copy.log().compact(log.baseIndex(), log.baseTerm());
      copy.log().append(log.hardState(), entries(original, log));
      copy.log().close();
      copy.snapshots().open();
      original.snapshots().newest().result().ifPresent(reader -> {
        SnapshotStore.Writer writer = copy.snapshots().create(reader.meta()).result();
        writer.write(reader.read(0, Integer.MAX_VALUE).result());
        writer.commit();
      });
      copy.snapshots().close();
      return copy;
    });
  }

  /** Whether the log or the snapshot contains this text. */
  static boolean contains(Storage folder, String text) {
    return reading(folder, log -> entries(folder, log).stream()
      .anyMatch(entry -> entry.data().toString().contains(text)) || folder.snapshots().newest().result()
      .filter(reader -> reader.read(0, Integer.MAX_VALUE).result().toString().contains(text)).isPresent());
  }

  private static List<LogEntry> entries(Storage folder, RecoveredLog log) {
    return folder.log().read(log.baseIndex() + 1, Integer.MAX_VALUE, Long.MAX_VALUE).result();
  }

  /**
   * Reopens the folder's log, because only opening a log returns its hard state. A log in memory can be closed and
   * opened without its node noticing.
   */
  private static <T> T reading(Storage folder, Function<RecoveredLog, T> read) {
    boolean logWasClosed = folder.log().open().succeeded();
    boolean snapshotsWereClosed = folder.snapshots().open().succeeded();
    folder.log().close();
    T result = read.apply(folder.log().open().result());
    if (logWasClosed) {
      folder.log().close();
    }
    if (snapshotsWereClosed) {
      folder.snapshots().close();
    }
    return result;
  }
}
