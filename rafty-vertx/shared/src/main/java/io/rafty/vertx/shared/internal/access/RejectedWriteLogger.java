package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.Failures;
import java.util.Optional;

/**
 * Logs writes that were rejected by a limit, since some callers ignore the failure, such as the session handler of
 * Vert.x Web. Logs at most one line every ten seconds.
 */
final class RejectedWriteLogger {

  static final long QUIET_MILLIS = 10_000;

  private final Env env;
  private long quietUntil;
  private int unreported;

  RejectedWriteLogger(Env env) {
    this.env = env;
    this.quietUntil = env.now();
  }

  /** Logs the failure of a write to {@code target}, and returns it. */
  <E extends RuntimeException> E logged(String target, E failure) {
    if (env.now() < quietUntil) {
      unreported++;
    } else {
      env.log(Env.Level.WARNING, "shared data: " + target + " was rejected: " + Failures.message(failure)
        + (unreported == 0 ? "" : " (and " + unreported + " more since the last such line)"), Optional.empty());
      quietUntil = env.now() + QUIET_MILLIS;
      unreported = 0;
    }
    return failure;
  }
}
