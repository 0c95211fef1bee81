package io.rafty.vertx.internal.spi;

import io.vertx.core.buffer.Buffer;

/** A state machine that estimates the heap of its state, so that a quota can apply. Called on the node's thread. */
public interface MeasuredStateMachine {

  /** Returns the estimate in bytes. The call takes constant time. */
  long heapBytes();

  /** Whether a command would make the applied state larger. Not called for a {@link LeaderExecutedStateMachine}. */
  default boolean growsWith(Buffer command) {
    return false;
  }

  /** Releases some of the memory of deleted data, and returns true if more is left. */
  default boolean releaseDeleted() {
    return false;
  }
}
