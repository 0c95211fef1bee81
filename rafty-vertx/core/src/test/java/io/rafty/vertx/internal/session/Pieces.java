package io.rafty.vertx.internal.session;

import io.rafty.vertx.ChunkSource;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** Bytes cut into pieces. */
record Pieces(Buffer bytes, int size, int[] position) implements ChunkSource {

  Pieces(Buffer bytes, int size) {
    this(bytes, size, new int[] {0});
  }

  @Override
  public Future<Optional<Buffer>> next() {
    int start = position[0];
    position[0] = Math.min(bytes.length(), start + size);
    return Future.succeededFuture(start == bytes.length() ? Optional.empty()
      : Optional.of(bytes.getBuffer(start, position[0])));
  }

  static Buffer all(ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    for (Optional<Buffer> next = chunks.next().result(); next.isPresent(); next = chunks.next().result()) {
      all.appendBuffer(next.get());
    }
    return all;
  }
}
