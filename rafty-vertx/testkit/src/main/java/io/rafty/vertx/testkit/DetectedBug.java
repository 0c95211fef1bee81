package io.rafty.vertx.testkit;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A bug found in the application. It is converted to a {@link StateMachineError} before it reaches the test. */
final class DetectedBug extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final @Nullable String differing;

  private DetectedBug(String message, @Nullable Throwable cause, @Nullable String differing) {
    super(message, cause);
    this.differing = differing;
  }

  static DetectedBug of(String message) {
    return new DetectedBug(message, null, null);
  }

  static DetectedBug of(String message, Throwable cause) {
    return new DetectedBug(message, cause, null);
  }

  /** The replicas of a state machine differ, for a reason that is not known yet. */
  static DetectedBug difference(String machine, String message) {
    return new DetectedBug(message, null, machine);
  }

  /** The name of the state machine, if this is a {@link #difference}. */
  Optional<String> differing() {
    return Optional.ofNullable(differing);
  }
}
