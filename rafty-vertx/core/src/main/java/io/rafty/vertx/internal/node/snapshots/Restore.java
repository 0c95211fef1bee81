package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.memory.StateQuotaSizes;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Restores the state machine from the newest snapshot, which it reads from beginning to end. A restore counts as
 * healthy for as long as the state machine keeps reading, which it may do on any thread.
 */
public final class Restore implements ChunkSource {

  private static final String RESTORE = "restore() of the state machine (or of a query or snapshot before it)";

  private final NodeContext context;
  private final SnapshotStore.Reader reader;
  private final Consumer<String> progress;
  private final int chunkBytes;
  private long offset;
  private long reportedAt;
  private volatile long lastReadAt;

  private Restore(NodeContext context, SnapshotStore.Reader reader, Consumer<String> progress) {
    this.context = context;
    this.reader = reader;
    this.progress = progress;
    this.chunkBytes = context.options().getSnapshots().getChunkBytes();
    this.reportedAt = context.now();
    this.lastReadAt = reportedAt;
  }

  /**
   * Restores the snapshot.
   *
   * @param progress told how much has been read, once per {@link HealthConditions#PROGRESS_INTERVAL_MILLIS}
   * @param success  called with the last index that the restored state contains
   */
  public static void run(NodeContext context, Consumer<String> progress, Consumer<Long> success,
                         Consumer<Throwable> failure) {
    Consumer<Throwable> failed = cause -> failure.accept(cause instanceof CorruptLogException ? cause
      : new NodeFailedException("the snapshot cannot be restored: " + Failures.message(cause), cause));
    context.ask("SnapshotStore.newest()", context.store()::newest, found -> {
      SnapshotStore.Reader reader = found.orElseThrow(() -> new IllegalStateException("the snapshot is gone"));
      Restore chunks = new Restore(context, reader, progress);
      long index = reader.meta().lastIncludedIndex();
      Future<Void> restoring = ExceptionSafeCalls.call(RESTORE, () -> context.machine().restore(index, chunks));
      context.back(context.watch(RESTORE, restoring, () -> chunks.lastReadAt), restored -> {
        context.machine().restored(reader.size());
        chunks.close();
        success.accept(index);
      }, failed);
    }, failed);
  }

  /** Reads the newest snapshot to its end, without a state machine. */
  public static Future<Void> verify(NodeContext context) {
    return context.store().newest().compose(found -> {
      Restore chunks = new Restore(context, found.orElseThrow(), unused -> { });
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
      recordProgress();
      return Optional.of(chunk);
    });
  }

  private void recordProgress() {
    long now = context.now();
    lastReadAt = now;
    if (now - reportedAt >= HealthConditions.PROGRESS_INTERVAL_MILLIS) {
      reportedAt = now;
      String read = 100 * offset / reader.size() + " % of " + StateQuotaSizes.mebibytes(reader.size()) + " read";
      context.later(() -> progress.accept(read));
    }
  }

  @Override
  public void close() {
    reader.close();
  }
}
