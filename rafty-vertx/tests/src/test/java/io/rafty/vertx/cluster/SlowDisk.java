package io.rafty.vertx.cluster;

import io.rafty.vertx.cluster.internal.group.Storage;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The disk of a simulated process. It serves one sync at a time, in the order of the requests, so a write to the log
 * waits behind a piece of a snapshot. Reads take no time.
 */
final class SlowDisk {

  /** A sync takes {@code syncMillis}, plus the time to write its bytes. */
  record Speed(long bytesPerSecond, long syncMillis) {

    static final Speed FAST = new Speed(1_000_000_000, 0);

    long micros(long bytes) {
      return syncMillis * 1000 + bytes * 1_000_000 / bytesPerSecond;
    }
  }

  /** A snapshot file is synced whenever this many bytes have been written to it. */
  static final int SNAPSHOT_PIECE_BYTES = 4 << 20;

  private final World world;
  private final SimEnv env;
  private final Supplier<Speed> speed;
  private long busyUntilMicros;

  SlowDisk(World world, SimEnv env, Supplier<Speed> speed) {
    this.world = world;
    this.env = env;
    this.speed = speed;
  }

  /** Completes on the thread of the process, and never if the process dies first. */
  private Future<Void> sync(long bytes) {
    busyUntilMicros = Math.max(busyUntilMicros, world.micros()) + speed.get().micros(bytes);
    return Future.future(synced -> world.after(busyUntilMicros - world.micros(), () -> env.run(synced::complete)));
  }

  /** Syncs the last bytes of a temporary file, and then the folder in which the file was renamed. */
  Future<Void> syncAndRename(long bytes) {
    return sync(bytes).compose(synced -> sync(0));
  }

  /** Returns a view of the folder whose writes take the time of this disk. */
  Storage mount(Storage folder) {
    return new Storage(new SlowLog(folder.log()), new SlowSnapshots(folder.snapshots()));
  }

  private final class SlowLog extends ForwardingLog {

    private HardState stored = HardState.EMPTY;

    SlowLog(Log log) {
      super(log);
    }

    @Override
    public Future<RecoveredLog> open() {
      return super.open().onSuccess(recovered -> stored = recovered.hardState());
    }

    @Override
    public Future<Void> append(HardState hardState, List<LogEntry> entries) {
      // The hard state has two copies.
      Future<?> hardStateSynced = hardState.equals(stored) ? Future.succeededFuture() : Future.all(sync(0), sync(0));
      stored = hardState;
      long bytes = entries.stream().mapToLong(entry -> entry.data().length()).sum();
      return super.append(hardState, entries).compose(written -> hardStateSynced)
        .compose(synced -> entries.isEmpty() ? Future.succeededFuture() : sync(bytes));
    }
  }

  private final class SlowSnapshots implements SnapshotStore {

    private final SnapshotStore store;

    SlowSnapshots(SnapshotStore store) {
      this.store = store;
    }

    @Override
    public Future<Optional<SnapshotMeta>> open() {
      return store.open();
    }

    @Override
    public Future<Writer> create(SnapshotMeta meta) {
      return store.create(meta).map(SlowWriter::new);
    }

    @Override
    public Future<Optional<Reader>> newest() {
      return store.newest();
    }

    @Override
    public Future<Void> close() {
      return store.close();
    }
  }

  private final class SlowWriter implements SnapshotStore.Writer {

    private final SnapshotStore.Writer writer;
    private long unsyncedBytes;

    SlowWriter(SnapshotStore.Writer writer) {
      this.writer = writer;
    }

    @Override
    public Future<Void> write(Buffer chunk) {
      unsyncedBytes += chunk.length();
      return writer.write(chunk).compose(written -> syncWholePieces());
    }

    private Future<Void> syncWholePieces() {
      if (unsyncedBytes < SNAPSHOT_PIECE_BYTES) {
        return Future.succeededFuture();
      }
      unsyncedBytes -= SNAPSHOT_PIECE_BYTES;
      return sync(SNAPSHOT_PIECE_BYTES).compose(synced -> syncWholePieces());
    }

    @Override
    public Future<Void> commit() {
      return syncAndRename(unsyncedBytes).compose(synced -> writer.commit());
    }

    @Override
    public Future<Void> abort() {
      return writer.abort();
    }
  }
}
