package io.rafty.vertx;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** A state machine that gets the cluster time with each command, for example to let data expire. */
@FunctionalInterface
public interface TimeAwareStateMachine extends StateMachine {

  @Override
  Future<Buffer> apply(long index, long clusterMillis, Buffer command);

  /** Applies the command at the cluster time 0. The node does not call this. */
  @Override
  default Future<Buffer> apply(long index, Buffer command) {
    return apply(index, 0, command);
  }
}
