package io.rafty.vertx;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The only command of a batch, for callers of a {@link BatchStateMachine} that pass one command at a time. */
record SingleCommandBatch(long index, long clusterMillis, Buffer bytes, AtomicReference<Future<Buffer>> answer)
  implements CommandBatch.Command {

  @Override
  public void succeed(@Nullable Buffer result) {
    answer.set(Future.succeededFuture(result == null ? Buffer.buffer() : result));
  }

  @Override
  public void refuse(CommandFailedException why) {
    answer.set(Future.failedFuture(why));
  }

  Future<Buffer> outcome() {
    Future<Buffer> outcome = answer.get();
    return outcome != null ? outcome : Future.failedFuture(new IllegalStateException("the batch has completed, but"
      + " entry " + index + " has no outcome: use CommandBatch.applyEach, or call succeed or refuse for each command"));
  }
}
