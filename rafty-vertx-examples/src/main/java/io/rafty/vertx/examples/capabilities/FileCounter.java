package io.rafty.vertx.examples.capabilities;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A state machine that keeps its state on disk: it counts its commands in a file. */
final class FileCounter implements StateMachine {

  private final Vertx vertx;
  private final Path file;
  private long count;

  FileCounter(Vertx vertx, Path file) {
    this.vertx = vertx;
    this.file = file;
  }

  // tag::disk[]
  @Override
  public Future<Long> lastApplied() {
    return vertx.executeBlocking(() -> Buffer.buffer(Files.exists(file) ? Files.readAllBytes(file) : new byte[16]))
      .map(stored -> {
        count = stored.getLong(8);
        return stored.getLong(0);
      });
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return store(index, count + 1).map(stored -> Buffer.buffer(Long.toString(count)));
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    // captured here, not on a worker
    return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer().appendLong(count))));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    return chunks.forEach(all::appendBuffer).compose(end -> store(index, all.getLong(0)));
  }

  /** Writes the index and the state in one atomic step. */
  private Future<Void> store(long index, long value) {
    return vertx.executeBlocking(() -> {
      Path next = Path.of(file + ".next");
      Files.write(next, Buffer.buffer().appendLong(index).appendLong(value).getBytes(), CREATE, WRITE, SYNC);
      return Files.move(next, file, ATOMIC_MOVE);
    }).map(moved -> {
      count = value;
      return null;
    });
  }
  // end::disk[]
}
