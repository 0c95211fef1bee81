package io.rafty.vertx.testkit;

import io.rafty.vertx.ChunkSource;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A correct {@link Tally} whose state is in a file, and whose work is done on the workers of Vert.x. */
class FileTally extends Tally {

  private final Vertx vertx;
  private final Path file;

  FileTally(TestServer server) {
    this.vertx = server.vertx();
    this.file = server.folder().resolve("state.json");
  }

  @Override
  public Future<Long> lastApplied() {
    return vertx.executeBlocking(() -> {
      if (!Files.exists(file)) {
        return 0L;
      }
      JsonObject stored = new JsonObject(Files.readString(file));
      load(stored.getJsonObject("counts"));
      return stored.getLong("index");
    });
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return vertx.executeBlocking(() -> {
      long count = add(command);
      store(index);
      return Buffer.buffer(Long.toString(count));
    });
  }

  void store(long index) throws IOException {
    Files.writeString(file, new JsonObject().put("index", index).put("counts", save()).encode());
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return vertx.executeBlocking(() -> Optional.of(ChunkSource.of(save().toBuffer())));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    return json(chunks).compose(saved -> vertx.executeBlocking(() -> {
      load(saved);
      store(index);
      return null;
    }));
  }
}
