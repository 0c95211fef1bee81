package io.rafty.vertx;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** The only command of a batch, for callers of a {@link BatchStateMachine} that pass one command at a time. */
final class SingleCommand implements CommandBatch.Command {

  private final long index;
  private final long clusterMillis;
  private final Buffer bytes;
  private @Nullable Future<Buffer> outcome;

  SingleCommand(long index, long clusterMillis, Buffer bytes) {
    this.index = index;
    this.clusterMillis = clusterMillis;
    this.bytes = bytes;
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public long clusterMillis() {
    return clusterMillis;
  }

  @Override
  public Buffer bytes() {
    return bytes;
  }

  @Override
  public void succeed(@Nullable Buffer result) {
    outcome = Future.succeededFuture(result == null ? Buffer.buffer() : result);
  }

  @Override
  public void refuse(CommandFailedException why) {
    outcome = Future.failedFuture(why);
  }

  Future<Buffer> outcome() {
    return outcome != null ? outcome : Future.failedFuture(new IllegalStateException("the batch has completed, but"
      + " entry " + index + " has no outcome: use CommandBatch.applyEach, or call succeed or refuse for each command"));
  }
}
