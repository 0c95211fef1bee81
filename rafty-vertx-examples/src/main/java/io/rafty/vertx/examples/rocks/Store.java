package io.rafty.vertx.examples.rocks;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.examples.rocks.Transaction.Entry;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Values that can expire, in RocksDB. The result of a {@link Command} is a number; a query is a key. */
final class Store implements DiskStateMachine {

  static final Codec<Long> RESULT = Codec.of(number -> Buffer.buffer(number.toString()),
    bytes -> Long.valueOf(bytes.toString()));
  static final Codec<Optional<String>> ANSWER = Codec.json(value -> JsonObject.of("value", value.orElse(null)),
    json -> Optional.ofNullable(json.getString("value")));

  private final Vertx vertx;
  private final Path folder;
  @SuppressWarnings("NullAway.Init") // the node calls open first
  private RocksDB db;
  /** No value expires before this cluster time. */
  private volatile long earliest = Transaction.NEVER;

  Store(Vertx vertx, Path folder) {
    this.vertx = vertx;
    this.folder = folder;
  }

  // tag::batch[]
  @Override
  public Future<Void> apply(CommandBatch batch) {
    return onWorker(() -> {
      try (Transaction changes = new Transaction(db, earliest)) {
        batch.applyEach(each ->
          RESULT.encode(execute(Command.CODEC.command(each.bytes()), each.clusterMillis(), changes)));
        changes.commit(batch.lastIndex());
        earliest = changes.earliest();
        return null;
      }
    });
  }

  private <T> Future<T> onWorker(Callable<T> work) {
    return vertx.executeBlocking(work, false); // unordered, so that a query does not wait for a sync
  }
  // end::batch[]

  // tag::commands[]
  private static long execute(Command command, long now, Transaction changes) throws RocksDBException {
    if (command instanceof Command.Put put) {
      long deadline = put.ttlMillis() == 0 ? Transaction.NEVER : now + put.ttlMillis();
      return changes.put(put.key(), new Entry(put.value(), deadline)) ? 1 : 0;
    } else if (command instanceof Command.Add add) {
      Entry old = changes.get(add.key()).orElse(new Entry("0", Transaction.NEVER));
      long sum = sum(old.value(), add);
      changes.put(add.key(), new Entry(Long.toString(sum), old.deadline()));
      return sum;
    } else if (command instanceof Command.Delete delete) {
      return changes.delete(delete.key()) ? 1 : 0;
    }
    List<String> expired = changes.expired(now, Command.Sweep.MAX_DELETIONS);
    for (String key : expired) {
      changes.delete(key);
    }
    return expired.size();
  }
  // end::commands[]

  private static long sum(String value, Command.Add add) {
    try {
      return Math.addExact(Long.parseLong(value), add.amount());
    } catch (NumberFormatException | ArithmeticException e) {
      throw new CommandFailedException("'" + add.key() + "' is not a number, or the sum would be too large");
    }
  }

  @Override
  public Future<Buffer> query(Buffer key) {
    return onWorker(() -> ANSWER.encode(Transaction.read(db, key.toString()).map(Entry::value)));
  }

  // tag::alarm[]
  @Override
  public Optional<Alarm> nextAlarm() {
    return earliest == Transaction.NEVER ? Optional.empty()
      : Optional.of(new Alarm(earliest, Command.CODEC.encode(new Command.Sweep())));
  }
  // end::alarm[]

  // tag::disk[]
  @Override
  public Future<Long> open() {
    return ChunkSource.deleteLeftoverCheckpoints(vertx, folder.resolve("checkpoints")).compose(tidy -> onWorker(() -> {
      db = RocksDB.open(Files.createDirectories(folder.resolve("db")).toString());
      Disk parent = FolderDisk.of(folder);
      parent.syncFolder(); // RocksDB syncs the files in its folder, but not the folder's own name
      parent.close();
      earliest = Transaction.earliestIn(db);
      return Transaction.progress(db).index();
    }));
  }

  @Override
  public Future<Long> sync() {
    return onWorker(() -> {
      db.syncWal();
      return Transaction.progress(db).index();
    });
  }

  @Override
  public Future<Void> close() {
    return onWorker(() -> {
      db.closeE();
      return null;
    });
  }
  // end::disk[]

  // tag::snapshot[]
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return ChunkSource.ofCheckpoint(vertx, folder.resolve("checkpoints"), target -> {
      try (Checkpoint checkpoint = Checkpoint.create(db)) {
        checkpoint.createCheckpoint(target.toString());
      }
    }).map(Optional::of);
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    return close().compose(closed -> chunks.toFolder(vertx, folder.resolve("db"))).compose(done -> open()).mapEmpty();
  }
  // end::snapshot[]

  // tag::version[]
  @Override
  public Optional<Codec<?>> commandCodec() {
    return Optional.of(Command.CODEC);
  }

  @Override
  public int machineVersion() {
    return 1;
  }
  // end::version[]

  @Override
  public Future<OptionalLong> stateDigest() {
    return onWorker(() -> OptionalLong.of(Transaction.progress(db).digest()));
  }

  @Override
  public String application() {
    return "rocks-store";
  }
}
