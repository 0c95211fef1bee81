package io.rafty.vertx.testkit;

import org.jspecify.annotations.Nullable;

/** The test kit has found a mistake in a state machine. The message says where, the likely cause, and the seed. */
public final class StateMachineError extends AssertionError {

  private static final long serialVersionUID = 1L;

  private final long seed;

  StateMachineError(String message, long seed, @Nullable Throwable cause) {
    super(message, cause);
    this.seed = seed;
  }

  /** The seed of the run. */
  public long seed() {
    return seed;
  }
}
