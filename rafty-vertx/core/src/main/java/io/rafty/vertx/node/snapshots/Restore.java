package io.rafty.vertx.node.snapshots;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Consumer;

/** Restores the state machine from the newest snapshot, which it reads from beginning to end. */
public final class Restore implements ChunkSource {

  private static final String RESTORE = "restore() of the state machine (or of a query or snapshot before it)";

  private final SnapshotStore.Reader reader;
  private final int chunkBytes;
  private long offset;

  private Restore(SnapshotStore.Reader reader, int chunkBytes) {
    this.reader = reader;
    this.chunkBytes = chunkBytes;
  }

  /**
   * Restores the snapshot.
   *
   * @param success called with the last index that the restored state contains
   */
  public static void run(NodeContext context, Consumer<Long> success, Consumer<Throwable> failure) {
    Consumer<Throwable> failed = cause -> failure.accept(cause instanceof CorruptLogException ? cause
      : new NodeFailedException("the snapshot cannot be restored: " + cause.getMessage(), cause));
    context.ask("SnapshotStore.newest()", context.store()::newest, found -> {
      SnapshotStore.Reader reader = found.orElseThrow(() -> new IllegalStateException("the snapshot is gone"));
      Restore chunks = new Restore(reader, context.options().getSnapshots().getChunkBytes());
      long index = reader.meta().lastIncludedIndex();
      context.ask(RESTORE, () -> context.machine().restore(index, chunks), restored -> {
        context.machine().restored(reader.size());
        chunks.close();
        success.accept(index);
      }, failed);
    }, failed);
  }

  /** Reads the newest snapshot to its end, without a state machine. */
  public static Future<Void> verify(NodeContext context) {
    return context.store().newest().compose(found -> {
      Restore chunks = new Restore(found.orElseThrow(), context.options().getSnapshots().getChunkBytes());
      return chunks.forEach(unused -> { }).andThen(end -> chunks.close());
    });
  }

  @Override
  public Future<Optional<Buffer>> next() {
    if (offset >= reader.size()) {
      return Future.succeededFuture(Optional.empty());
    }
    return reader.read(offset, chunkBytes).map(chunk -> {
      offset += chunk.length();
      return Optional.of(chunk);
    });
  }

  @Override
  public void close() {
    reader.close();
  }
}
