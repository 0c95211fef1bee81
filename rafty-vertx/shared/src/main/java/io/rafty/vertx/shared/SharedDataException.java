package io.rafty.vertx.shared;

import io.rafty.vertx.RaftException;
import io.rafty.vertx.http.Statuses;
import java.util.Objects;

/** A lock, permit, registration or watch of shared data was not granted, or is lost. */
public final class SharedDataException extends RaftException implements Statuses.HttpFailure {

  /** The reason of a failure. */
  public enum Reason {
    /** It was in use for all of the timeout; the message says who holds it, and how many wait. Nothing is held. */
    TIMEOUT,
    /** No majority of the cluster has answered in time. Nothing is held. */
    NO_MAJORITY,
    /** The lease has expired, or may have: another server may hold the lock by now. */
    LEASE_LOST,
    /** A limit of the shared state is reached; see the message. Nothing was changed. */
    FULL,
    /** The semaphore is in use with another number of permits. Nothing was changed. */
    PERMITS_DIFFER,
    /** The watcher was too slow and has missed changes: read the map again, and watch it from that revision. */
    WATCHER_LAGS,
    /** The {@link RaftSharedData} is closed, see {@link RaftSharedData#close()}; or a {@link Candidacy} has ended. */
    CLOSED
  }

  private final Reason reason;

  /** Creates an exception with a reason for programs and a message for people. */
  public SharedDataException(Reason reason, String message) {
    super(message);
    this.reason = Objects.requireNonNull(reason, "reason");
  }

  /** The reason. */
  public Reason reason() {
    return reason;
  }

  @Override
  public int httpStatus() {
    return reason == Reason.PERMITS_DIFFER ? 409 : 503;
  }

  @Override
  public String httpError() {
    return reason.name();
  }
}
