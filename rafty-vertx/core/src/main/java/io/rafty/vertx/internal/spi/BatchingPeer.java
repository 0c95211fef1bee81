package io.rafty.vertx.internal.spi;

import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandResponse;
import io.vertx.core.Future;
import io.vertx.core.Handler;

/** A peer of this library that can forward several commands in one message. May be called from any thread. */
public interface BatchingPeer extends BuiltInMarker {

  /** True if the server at the other end of the current connection has said that it reads batches. */
  boolean readsBatches();

  /**
   * Sends a batch, and passes its responses to the handler in their order. If the server has been replaced by one that
   * reads no batches, the batch is rejected.
   *
   * @return a rejection of the whole batch, or else an empty result after the last response. Fails if the outcomes of
   *     the remaining commands are unknown
   */
  Future<CommandResponse> commands(CommandBatchRequest batch, Handler<CommandBatchResponse> responses);
}
