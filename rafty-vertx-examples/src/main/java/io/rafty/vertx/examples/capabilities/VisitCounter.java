package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

// tag::machine[]
/** A replicated counter. A command is an int to add. A result or a snapshot is the total, as a long. */
final class VisitCounter implements StateMachine {

  private long total;

  @Override
  public String application() {
    return "visit counter";
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    // validate first, because a CommandFailedException does not roll anything back
    if (command.length() != Integer.BYTES || command.getInt(0) < 1) {
      throw new CommandFailedException("the command must be a positive number of 4 bytes");
    }
    total += command.getInt(0);
    return Future.succeededFuture(encodedTotal());
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return Future.succeededFuture(encodedTotal());
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    // the buffer is a copy, so later commands do not change the snapshot
    return Future.succeededFuture(Optional.of(ChunkSource.of(encodedTotal())));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Buffer snapshot = Buffer.buffer();
    return chunks.forEach(snapshot::appendBuffer).map(end -> {
      total = snapshot.getLong(0);
      return null;
    });
  }

  private Buffer encodedTotal() {
    return Buffer.buffer().appendLong(total);
  }
}
// end::machine[]
