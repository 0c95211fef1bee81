package io.rafty.vertx.guard;

/** A state machine has failed at work that was due. The entry that has brought the time is not to blame. */
public final class ScheduledFailure extends IllegalStateException {

  public ScheduledFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
