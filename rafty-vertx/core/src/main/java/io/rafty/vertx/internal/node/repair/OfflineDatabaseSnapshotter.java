package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Supplier;

/** Writes a snapshot of a database to a separate store while the node is stopped. Fails before the disk is full. */
final class OfflineDatabaseSnapshotter {

  private static final long SPACE_CHECK_INTERVAL_BYTES = 16 << 20;

  private final NodeContext context;
  private final DataFolderRepairOperations folder;
  private final SnapshotStore store;
  private final Promise<Void> done = Promise.promise();
  private Optional<SnapshotStore.Writer> writer = Optional.empty();
  private Optional<ChunkSource> chunks = Optional.empty();
  /** The call in progress, which may use the writer or the chunks on another thread. */
  private Future<?> last = Future.succeededFuture();
  private long bytes;
  private long measuredAt;

  OfflineDatabaseSnapshotter(NodeContext context, DataFolderRepairOperations folder, SnapshotStore store) {
    this.context = context;
    this.folder = folder;
    this.store = store;
  }

  Future<Void> run(SnapshotMeta meta) {
    step(store::open).compose(none -> step(() -> store.create(meta).map(made -> writer = Optional.of(made))))
      .compose(created -> step(() -> context.machine().snapshot().map(found -> chunks = found)))
      .onComplete(begun -> next(), done::fail);
    return done.future();
  }

  private <T> Future<T> step(Supplier<Future<T>> work) {
    Future<T> begun = ExceptionSafeCalls.call(work);
    last = begun;
    return context.step(() -> begun);
  }

  private void next() {
    step(() -> chunks.orElseThrow(() -> new IllegalStateException(
      "the state machine does not support snapshots")).next())
      .compose(chunk -> chunk.isPresent() ? write(chunk.get()).map(true)
        : step(() -> folder.requireRoom(2 * bytes)).compose(enough -> step(writer.orElseThrow()::commit)).map(false))
      .onComplete(more -> context.later(more ? this::next : done::complete), done::fail);
  }

  /**
   * Writes a chunk, and regularly checks the free space. The disk needs room for twice the bytes written so far,
   * because the leader's snapshot and the database that is restored from it will each be about as large.
   */
  private Future<Void> write(Buffer chunk) {
    bytes += chunk.length();
    Future<Void> written = step(() -> writer.orElseThrow().write(chunk));
    if (bytes - measuredAt < SPACE_CHECK_INTERVAL_BYTES) {
      return written;
    }
    measuredAt = bytes;
    return written.compose(stored -> step(() -> folder.requireRoom(2 * bytes)));
  }

  /** Closes the chunks and the store. Called on completion, after a failure, or when the node stops. */
  Future<?> close() {
    return last.transform(over -> {
      chunks.ifPresent(source -> ExceptionSafeCalls.run(source::close));
      return writer.filter(unfinished -> !done.future().succeeded())
        .map(unfinished -> ExceptionSafeCalls.call(unfinished::abort))
        .orElse(Future.succeededFuture());
    }).eventually(store::close);
  }
}
