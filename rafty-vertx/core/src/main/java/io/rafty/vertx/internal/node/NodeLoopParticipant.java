package io.rafty.vertx.internal.node;

import io.rafty.vertx.internal.protocol.raft.Ready;

/**
 * One feature of a running node. The loop calls it on the node's thread, at every tick, and in every turn that may
 * concern it. A feature that gives the protocol input at any other time calls {@link NodeContext#wake}.
 */
public interface NodeLoopParticipant {

  /** Called at the start of a turn, to pass any queued input to the protocol. */
  default void beforeTurn() {
  }

  /** Carries out this feature's part of the protocol's output. */
  void turn(Ready ready);

  /** When {@link #tick} must be called next, at the latest. */
  default long deadline() {
    return Long.MAX_VALUE;
  }

  /** Called when the deadline of any feature, or of the protocol, is reached. */
  default void tick(long now) {
  }

  /** Called when the node is about to stop, to end all pending requests. */
  default void abandon(String why) {
  }
}
