package io.rafty.vertx.internal.session;

import io.rafty.vertx.ChunkSource;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Joins several sources into one, in order. */
final class JoinedChunks implements ChunkSource {

  private final List<ChunkSource> all;
  private final Iterator<ChunkSource> later;
  private ChunkSource current;

  JoinedChunks(List<ChunkSource> all) {
    this.all = all;
    this.later = all.iterator();
    this.current = later.next();
  }

  @Override
  public Future<Optional<Buffer>> next() {
    return current.next().compose(piece -> {
      if (piece.isPresent() || !later.hasNext()) {
        return Future.succeededFuture(piece);
      }
      current = later.next();
      return next();
    });
  }

  @Override
  public void close() {
    closeAll(all.iterator());
  }

  /** Closes every source, even if one throws: a database stays open until the chunks of its snapshot are closed. */
  static void closeAll(Iterator<ChunkSource> sources) {
    if (sources.hasNext()) {
      try {
        sources.next().close();
      } finally {
        closeAll(sources);
      }
    }
  }
}
