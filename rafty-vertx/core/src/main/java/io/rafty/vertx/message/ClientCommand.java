package io.rafty.vertx.message;

import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/**
 * A command of a client that finds the leader itself, and repeats each command until it knows the outcome. The command
 * is applied once.
 *
 * @param session the client's unique session id, or an idempotency key, which is for one command only
 * @param number  the number of the command in its session, from 1; 0 for an idempotency key
 * @param lowest  the client will not repeat any command below this number. It is less than 65,536 below {@code number};
 *                0 for an idempotency key
 * @param since   an index that some server had applied before the command was first sent
 * @param command the command for the state machine
 */
public record ClientCommand(String session, long number, long lowest, long since, Buffer command) {

  /**
   * No value may be null.
   *
   * @throws IllegalArgumentException if the session or a number is not valid
   */
  public ClientCommand {
    Objects.requireNonNull(command, "command");
    if (!FixedLimits.isKey(session)) {
      throw new IllegalArgumentException("a session or key must have 1 to " + FixedLimits.MAX_KEY_CHARS
        + " printable ASCII characters without spaces, not '" + session + "'");
    }
    if (number == 0) {
      FixedLimits.requireCallerKey(session);
    }
    if (lowest < Math.min(1, number) || number < lowest || number - lowest >= FixedLimits.SESSION_WINDOW || since < 0) {
      throw new IllegalArgumentException("the numbers of a client's command are not valid: number " + number
        + ", lowest " + lowest + ", since " + since);
    }
  }

  /** True if the session is an idempotency key. */
  public boolean hasKey() {
    return number == 0;
  }
}
