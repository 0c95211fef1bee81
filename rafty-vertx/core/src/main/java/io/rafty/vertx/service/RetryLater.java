package io.rafty.vertx.service;

import io.rafty.vertx.RejectedException;
import java.util.List;
import java.util.Optional;

/**
 * Rejects a command, or postpones a timer. It is distinct from {@link RejectedException}, which is treated as a bug if
 * a handler throws it.
 */
final class RetryLater extends RuntimeException {

  private final String overloadCause;
  private final transient Optional<List<String>> written;

  /** For a transaction that needs a version, other code, or the end of a migration. */
  RetryLater(String overloadCause, String why) {
    this(overloadCause, why, Optional.empty());
  }

  private RetryLater(String overloadCause, String why, Optional<List<String>> written) {
    super(why, null, false, false);
    this.overloadCause = overloadCause;
    this.written = written;
  }

  /** For a transaction that needs room in the backlog or the quota, and would have changed these collections. */
  static RetryLater atLimit(String overloadCause, String why, List<String> written) {
    return new RetryLater(overloadCause, why, Optional.of(written));
  }

  /** Empty unless the transaction waits for a limit. */
  Optional<List<String>> written() {
    return written;
  }

  String why() {
    return String.valueOf(getMessage());
  }

  RejectedException toRejection() {
    return RejectedException.overloaded(overloadCause, why());
  }
}
