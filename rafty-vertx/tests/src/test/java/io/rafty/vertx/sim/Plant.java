package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.Log;

/**
 * Lets a mutation wrap the parts of a server, to plant a bug without changing the production code. By default, nothing
 * is changed.
 */
public interface Plant {

  /** No bug. */
  Plant NONE = new Plant() { };

  /** Creates the nodes and their logs. */
  default Nodes nodes() {
    return Nodes.PLAIN;
  }

  /** Wraps the disk of a server. */
  default Disk disk(String server, Disk disk) {
    return disk;
  }

  /** Wraps the log of a server, below what the invariants observe. */
  default Log log(String server, Log log) {
    return log;
  }

  /** Wraps the log of a server, above what the invariants observe: the node gets wrong reports of its disk. */
  default Log believed(String server, Log log) {
    return log;
  }

  /** Wraps the state machine of a server. */
  default StateMachine machine(String server, StateMachine machine) {
    return machine;
  }

  /** Wraps the node of a server. */
  default RaftNode node(SimServer server, RaftNode node) {
    return node;
  }

  /** True if the node of a server may stop itself because of what was planted. */
  default boolean excuses(SimServer server) {
    return false;
  }

  /** Replaces a request in flight. */
  default <T> T request(String from, String to, T message) {
    return message;
  }

  /** Replaces the response in flight to {@code to}, which had sent {@code request}. */
  default <T> T response(String from, String to, Object request, T message) {
    return message;
  }
}
