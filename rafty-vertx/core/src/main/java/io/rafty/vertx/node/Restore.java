package io.rafty.vertx.node;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.function.Consumer;

/** Restores the state machine from the newest snapshot. */
final class Restore {

  private Restore() {
  }

  /**
   * Restores the snapshot.
   *
   * @param success called with the last index that the restored state contains
   */
  static void run(NodeContext context, Consumer<Long> success, Consumer<Throwable> failure) {
    NodeThread thread = context.thread();
    Consumer<Throwable> failed = cause -> failure.accept(cause instanceof CorruptLogException ? cause
      : new NodeFailedException("the snapshot cannot be restored: " + cause.getMessage(), cause));
    thread.ask(context.store()::newest, found -> {
      SnapshotStore.Reader reader = found.orElseThrow(() -> new IllegalStateException("the snapshot is gone"));
      StoredChunks chunks = new StoredChunks(reader, context.options().getSnapshots().getChunkBytes());
      long index = reader.meta().lastIncludedIndex();
      thread.ask(() -> context.machine().restore(index, chunks), restored -> {
        context.machine().restored(reader.size());
        chunks.close();
        success.accept(index);
      }, failed);
    }, failed);
  }
}
