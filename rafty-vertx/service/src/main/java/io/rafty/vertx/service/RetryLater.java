package io.rafty.vertx.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import java.util.List;
import java.util.Optional;

/**
 * Thrown to reject a command as overloaded, or to postpone a timer. {@link RejectedException} cannot be used for this,
 * because it is treated as a bug if a handler throws it.
 */
final class RetryLater extends RuntimeException {

  /**
   * The collections and timers that a transaction has touched: {@code used} lists those that it has read or changed,
   * and {@code written} those that it has changed.
   */
  record Footprint(List<String> used, List<String> written) {
  }

  /** Makes a transaction run again as soon as all earlier transactions of its node are committed. */
  @SuppressWarnings("StaticAssignmentOfThrowable") // it is immutable, and has no stack trace
  static final RetryLater AFTER_COMMIT = new RetryLater(OverloadCause.OTHER_SERVICE,
    "the service has uncommitted transactions, so the calling handler will run again when they are committed");

  private final String overloadCause;
  private final transient Optional<Footprint> footprint;

  /**
   * Creates the exception for a transaction that must wait for a newer version, for corrected code, or for the end of a
   * migration.
   */
  RetryLater(String overloadCause, String why) {
    this(overloadCause, why, Optional.empty());
  }

  private RetryLater(String overloadCause, String why, Optional<Footprint> footprint) {
    super(why, null, false, false);
    this.overloadCause = overloadCause;
    this.footprint = footprint;
  }

  /**
   * Creates the exception for a transaction that needs room in the backlog or the quota, or that must run after a timer
   * which is waiting for such room.
   */
  static RetryLater atLimit(String overloadCause, String why, Footprint footprint) {
    return new RetryLater(overloadCause, why, Optional.of(footprint));
  }

  /** The data that the transaction has touched. It is present only if the exception was created by {@link #atLimit}. */
  Optional<Footprint> footprint() {
    return footprint;
  }

  String overloadCause() {
    return overloadCause;
  }

  String why() {
    return String.valueOf(getMessage());
  }

  RejectedException toRejection() {
    return RejectedException.overloaded(overloadCause, why());
  }
}
