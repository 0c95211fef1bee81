package io.rafty.vertx.node;

import io.rafty.vertx.protocol.raft.Ready;

/**
 * One feature of a running node. The loop calls it on the node's thread, at every tick, and in every turn that may
 * concern it. A feature that gives the protocol input at any other time calls {@link NodeContext#wake}.
 */
public interface Feature {

  /** A turn begins: gives the protocol what has waited for it. */
  default void beforeTurn() {
  }

  /** Carries out its share of what the protocol has decided. */
  void turn(Ready ready);

  /** When {@link #tick} must be called next, at the latest. */
  default long deadline() {
    return Long.MAX_VALUE;
  }

  /** The deadline of some feature, or of the protocol, has come. */
  default void tick(long now) {
  }

  /** The node is about to stop: ends all open requests. */
  default void abandon(String why) {
  }
}
