package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * Inserts pauses between the chunks of a snapshot, so that the Raft thread can respond to heartbeats. An in-memory
 * store completes immediately, so without pauses the thread would write or read a whole snapshot in one go.
 */
final class PacedSnapshotChunks implements ChunkSource {

  private final ChunkSource chunks;
  private final Env env;
  private long lastBytes;

  PacedSnapshotChunks(ChunkSource chunks, Env env) {
    this.chunks = chunks;
    this.env = env;
  }

  /** Adds pauses on the current Vert.x context. Without a context, returns the chunks unchanged. */
  static ChunkSource of(ChunkSource chunks) {
    Context context = Vertx.currentContext();
    return context == null ? chunks : new PacedSnapshotChunks(chunks, Env.of(context.owner()));
  }

  @Override
  public Future<Optional<Buffer>> next() {
    return BulkWork.report(env, 1, lastBytes).compose(next -> chunks.next()).map(chunk -> {
      lastBytes = chunk.map(Buffer::length).orElse(0);
      return chunk;
    });
  }

  @Override
  public void close() {
    chunks.close();
  }
}
