package io.rafty.vertx;

import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/**
 * When a state machine next needs the cluster time, and the command that brings it: see {@link
 * StateMachine#nextAlarm()}.
 *
 * @param clusterMillis the command gets this cluster time, or a later one
 * @param command       does whatever is due at its time, and nothing if that has been done; its bytes must not change
 */
public record Alarm(long clusterMillis, Buffer command) {

  /** The command must not be null. */
  public Alarm {
    Objects.requireNonNull(command, "command");
  }
}
