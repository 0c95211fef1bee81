package io.rafty.vertx.guard;

/** A state machine has failed at work that was due. The entry that has brought the time is not to blame. */
public final class ScheduledWorkFailure extends IllegalStateException {

  public ScheduledWorkFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
