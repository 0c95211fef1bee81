package io.rafty.vertx.sim;

import io.rafty.vertx.Backup;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.sim.BackupContents.Copy;
import io.rafty.vertx.sim.RequestHistory.Call;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Asks for backups and snapshots, and reads them to their end. Some readers are so slow that newer snapshots replace
 * theirs meanwhile. {@link BackupContents} restores what they have read.
 */
final class BackupRequests {

  static final String COMPLETE_BACKUPS = "complete backups";

  private static final int SLOW_PIECE_MICROS = 1_500_000;

  private final SimCluster cluster;
  private final RequestHistory history;
  private final BackupContents contents;
  private final RandomGenerator random;

  BackupRequests(SimCluster cluster, RequestHistory history, BackupContents contents) {
    this.cluster = cluster;
    this.history = history;
    this.contents = contents;
    this.random = cluster.world().split("backups");
  }

  void ask(SimServer asked) {
    boolean isFile = random.nextBoolean();
    Call call = history.begin(asked, isFile ? "a backup" : "a snapshot");
    BackupContents.Check check = contents.expectAcknowledged(call);
    RaftNode node = asked.node();
    Future<Optional<Copy>> copy = isFile ? node.backup().compose(backup -> download(call, backup))
      : node.snapshot().compose(reader -> download(call, reader));
    call.awaits(copy).onSuccess(read -> read.ifPresent(whole -> history.atTheEnd(log -> check.run(whole))))
      .onFailure(cause -> call.demand(COMPLETE_BACKUPS, cause instanceof RejectedException, "fails with " + cause));
  }

  private Future<Optional<Copy>> download(Call call, Backup backup) {
    checkMeta(call, backup.meta());
    return readAll(call, offset -> backup.next()).andThen(end -> backup.close()).map(read -> read.map(file -> {
      call.demand(COMPLETE_BACKUPS, file.length() == backup.size(),
        "announces " + backup.size() + " bytes, but has " + file.length());
      return new Copy(backup.meta(), file, true);
    }));
  }

  private Future<Optional<Copy>> download(Call call, SnapshotStore.Reader reader) {
    checkMeta(call, reader.meta());
    int pieceBytes = 1 + (int) reader.size() / (1 + random.nextInt(4));
    return readAll(call, offset -> reader.read(offset, pieceBytes)
      .map(piece -> Optional.of(piece).filter(bytes -> bytes.length() > 0)))
      .andThen(end -> reader.close()).map(read -> read.map(data -> new Copy(reader.meta(), data, false)));
  }

  private void checkMeta(Call call, SnapshotMeta meta) {
    long index = meta.lastIncludedIndex();
    call.demand(COMPLETE_BACKUPS, index >= call.lastCommand(),
      "ends at entry " + index + ", although entry " + call.lastCommand() + " was applied before");
    history.atTheEnd(log -> call.demand(COMPLETE_BACKUPS, describes(meta, log), "does not fit the log: " + meta));
  }

  private static boolean describes(SnapshotMeta meta, List<LogEntry> log) {
    long index = meta.lastIncludedIndex();
    return index <= log.size() && log.get((int) index - 1).term() == meta.lastIncludedTerm()
      && RequestHistory.configurationsUpTo(log, index).reduce((earlier, later) -> later)
        .filter(entry -> Configuration.fromBuffer(entry.data()).equals(meta.configuration())).isPresent();
  }

  /** The result is empty if a read has failed. */
  private Future<Optional<Buffer>> readAll(Call call, Function<Integer, Future<Optional<Buffer>>> pieceAt) {
    return readOn(Buffer.buffer(), random.nextInt(3) == 0 ? SLOW_PIECE_MICROS : 100, pieceAt).map(Optional::of)
      .otherwise(cause -> {
        SimServer server = call.server();
        boolean hasStopped = call.hasRestarted(server) || !server.running() || !server.state().running();
        boolean isDamaged = cause instanceof CorruptLogException && server.disks().damagedSnapshot().isPresent();
        call.demand(COMPLETE_BACKUPS, hasStopped || isDamaged, "cannot be read: " + cause);
        return Optional.empty();
      });
  }

  private Future<Buffer> readOn(Buffer read, int maxPauseMicros, Function<Integer, Future<Optional<Buffer>>> pieceAt) {
    Promise<Void> paused = Promise.promise();
    cluster.world().after(random.nextInt(maxPauseMicros), paused::complete);
    return paused.future().compose(resumed -> pieceAt.apply(read.length())).compose(piece -> piece
      .map(bytes -> readOn(read.appendBuffer(bytes), maxPauseMicros, pieceAt)).orElse(Future.succeededFuture(read)));
  }
}
