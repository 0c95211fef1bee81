package io.rafty.vertx.safecalls;

/**
 * Thrown when a state machine has failed in scheduled work. The entry that advanced the cluster time is not the cause.
 */
public final class ScheduledTaskFailure extends IllegalStateException {

  public ScheduledTaskFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
