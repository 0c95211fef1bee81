package io.rafty.vertx.internal.spi;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import java.util.Optional;

/**
 * A refusal that only means "not yet". Like a rejection, it must stay out of the log, where it would become the
 * permanent result for its idempotency key. The state machine therefore returns it as the cause of a rejection, and the
 * node unwraps it for the caller.
 */
public final class EarlyRefusal {

  private EarlyRefusal() {
  }

  /** Returns a rejection that carries the refusal. */
  public static RejectedException wrap(CommandFailedException refusal) {
    RejectedException rejection = RejectedException.overloaded(OverloadCause.UPGRADE,
      String.valueOf(refusal.getMessage()));
    rejection.initCause(refusal);
    return rejection;
  }

  /** The refusal that a rejection carries; empty for an ordinary rejection. */
  public static Optional<CommandFailedException> in(RejectedException rejection) {
    return rejection.getCause() instanceof CommandFailedException refusal ? Optional.of(refusal) : Optional.empty();
  }
}
