package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.spi.RaftMeasurements.HandlerKind;
import io.rafty.vertx.spi.RaftMeasurements.HandlerOutcome;

/** Times the handlers of one service. All methods are called on the node's thread. */
public interface HandlerTimer {

  /** The timer of a state machine without a node. */
  HandlerTimer NONE = new HandlerTimer() {
  };

  /** Returns the start time of a call, in nanoseconds. */
  default long start() {
    return 0;
  }

  /** Counts a call, and its time since {@link #start}. */
  default void stop(HandlerKind kind, Object request, HandlerOutcome outcome, long started) {
  }

  /** Adds the time of an attempt that will be repeated to the next call of its handler, without counting a call. */
  default void suspend(HandlerKind kind, Object request, long started) {
  }
}
