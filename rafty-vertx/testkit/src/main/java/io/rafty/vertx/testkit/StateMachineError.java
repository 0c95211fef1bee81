package io.rafty.vertx.testkit;

import org.jspecify.annotations.Nullable;

/** Thrown when the test kit finds a bug in a state machine. The message gives the place, likely cause and seed. */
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
