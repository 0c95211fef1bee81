package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;

/** All times of a node, in milliseconds. They follow from one option, so that they always fit each other. */
public record Timing(long nodeTimeout) {

  public static Timing of(RaftClusterOptions options) {
    return new Timing(options.getNodeTimeout());
  }

  /** Between two heartbeats, and between two looks at what is due. */
  public long tick() {
    return nodeTimeout / 50;
  }

  /** Between two proofs that this node reaches a majority. */
  public long contact() {
    return nodeTimeout / 10;
  }

  /** The longest election timeout, and the longest wait for another node's answer. */
  public long answer() {
    return nodeTimeout / 5;
  }

  /** How long the same new nodes must have answered before one of them founds a cluster. */
  public long founding() {
    return nodeTimeout * 2 / 5;
  }

  /** How long a silent address keeps nodes from founding an event bus. A running cluster calls more often. */
  public long silence() {
    return nodeTimeout + answer();
  }

  /** Without a majority for so long, a node is isolated. The other half is for undeploying its HA verticles. */
  long isolation() {
    return nodeTimeout / 2;
  }

  /** The same for a node that is short of processor time, or whose leader is. */
  long isolationWhenBusy() {
    return nodeTimeout - answer();
  }

  RaftOptions raftOptions() {
    return new RaftOptions().setHeartbeatInterval(tick()).setMinElectionTimeout(answer() / 2)
      .setMaxElectionTimeout(answer()).setRequestTimeout(nodeTimeout);
  }
}
