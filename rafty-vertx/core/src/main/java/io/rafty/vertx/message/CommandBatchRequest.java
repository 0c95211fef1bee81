package io.rafty.vertx.message;

import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Commands that a follower forwards together. Each is carried out as if it were a {@link CommandRequest} of its own.
 * Only the built-in HTTP transport has this message.
 *
 * @param clusterId the cluster that the commands are for
 * @param commands  from 1 to {@link #MAX_COMMANDS} commands of one state machine, none known to be urgent
 * @param hops      how often the commands were forwarded
 */
public record CommandBatchRequest(String clusterId, List<Buffer> commands, int hops) {

  /** A batch may exceed a connection's limit on commands, and must then leave most of the room for heartbeats. */
  public static final int MAX_COMMANDS = 128;

  /** Checks the number of commands. */
  public CommandBatchRequest {
    if (commands.isEmpty() || commands.size() > MAX_COMMANDS) {
      throw new IllegalArgumentException("a batch has " + commands.size() + " commands; allowed: 1 to " + MAX_COMMANDS);
    }
  }
}
