package io.rafty.vertx.guard;

/** A state machine has failed in scheduled work. The entry that advanced the cluster time is not the cause. */
public final class ScheduledWorkFailure extends IllegalStateException {

  public ScheduledWorkFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
