package io.rafty.vertx;

import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/**
 * A state machine's next deadline in cluster time, and the command that the leader submits at that deadline. See
 * {@link StateMachine#nextAlarm()}.
 *
 * @param clusterMillis the deadline; the command is applied at this cluster time or later
 * @param command       must do the work that is due at its cluster time, and nothing if that work is already done; its
 *                      bytes must not change
 */
public record Alarm(long clusterMillis, Buffer command) {

  /** The command must not be null. */
  public Alarm {
    Objects.requireNonNull(command, "command");
  }
}
