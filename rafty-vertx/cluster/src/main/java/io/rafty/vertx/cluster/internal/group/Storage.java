package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/** The log and the snapshots of a replica, with their folder if they are on disk. */
public record Storage(Log log, SnapshotStore snapshots, Optional<DataFolderRepairOperations> folder) {

  public Storage(Log log, SnapshotStore snapshots) {
    this(log, snapshots, Optional.empty());
  }

  public static Storage in(DataFolderRepairOperations folder) {
    return new Storage(folder.log(), folder.snapshots(), Optional.of(folder));
  }

  public static Storage inMemory() {
    return new Storage(InMemoryLog.create(), InMemorySnapshots.create());
  }

  /** Whose log this is, and of which cluster. */
  public Future<HardState> owner() {
    return contents().map(RecoveredLog::hardState);
  }

  /** A damaged log appears to have no entries. The damage is left to the replica, which may repair it. */
  Future<RecoveredLog> contents() {
    return log.open().eventually(log::close).recover(cause -> cause instanceof CorruptLogException && folder.isPresent()
      ? folder.get().salvage().map(salvaged -> new RecoveredLog(salvaged.owner(), 0, List.of(), List.of()))
      : Future.failedFuture(cause));
  }

  /** The latest configuration of a log with that content; none if it cannot be read. */
  Future<Configuration> configuration(RecoveredLog content) {
    if (content.configurations().isEmpty()) {
      return content.lastIndex() == 0 ? Future.succeededFuture(Configuration.NONE)
        : snapshots.open().map(newest -> newest.map(SnapshotMeta::configuration).orElse(Configuration.NONE))
          .eventually(snapshots::close).otherwise(Configuration.NONE);
    }
    return Future.succeededFuture(content.configurations())
      .map(entries -> Configuration.fromBuffer(entries.get(entries.size() - 1).data())).otherwise(Configuration.NONE);
  }

  /** Makes the log, empty or not, that of a new cluster with one member, as {@code rafty recover} does. */
  public Future<Void> found(ClusterId cluster, Member founder) {
    return log.open().compose(found -> {
      long term = found.hardState().term() + 1;
      Buffer alone = new Configuration(cluster.text(), List.of(founder)).toBuffer();
      return log.append(new HardState(founder.serverId(), cluster.text(), term, ServerId.NONE),
        List.of(new LogEntry(found.lastIndex() + 1, term, EntryType.CONFIGURATION, alone)));
    }).eventually(log::close);
  }

  /** The term of the last entry, which has that index; 0 unless the storage is in memory, and so answers at once. */
  long termInMemory(long lastIndex) {
    if (!log.inMemory() || lastIndex == 0) {
      return 0;
    }
    Future<Long> term = log.read(lastIndex, 1, Long.MAX_VALUE).compose(last -> !last.isEmpty()
      ? Future.succeededFuture(last.get(0).term()) : snapshots.newest().map(Optional::orElseThrow)
      .compose(reader -> reader.close().map(reader.meta().lastIncludedTerm())));
    return term.succeeded() ? term.result() : 0;
  }

  /** For storage in memory: the same content, with a snapshot that names another cluster. */
  Future<Storage> passedTo(ClusterId cluster) {
    SnapshotStore copy = InMemorySnapshots.create();
    return Future.all(snapshots.open(), copy.open()).compose(open -> snapshots.newest())
      .compose(newest -> newest.map(reader -> {
        SnapshotMeta meta = reader.meta();
        return copy.create(new SnapshotMeta(meta.lastIncludedIndex(), meta.lastIncludedTerm(),
          meta.configuration().of(cluster.text()), meta.configurationIndex())).compose(writer -> copy(reader, writer));
      }).orElse(Future.succeededFuture())).eventually(copy::close).map(new Storage(log, copy));
  }

  /** A loop, because stores in memory answer at once: composed Futures would overflow the stack. */
  private static Future<Void> copy(SnapshotStore.Reader from, SnapshotStore.Writer to) {
    for (long offset = 0; offset < from.size(); ) {
      Buffer chunk = from.read(offset, SnapshotOptions.DEFAULT_CHUNK_BYTES).result();
      to.write(chunk);
      offset += chunk.length();
    }
    return to.commit();
  }
}
