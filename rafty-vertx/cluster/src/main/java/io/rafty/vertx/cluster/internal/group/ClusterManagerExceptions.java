package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.ClusterException;
import io.rafty.vertx.cluster.ClusterException.Reason;

/** Creates the exceptions that several parts of a node report. */
public final class ClusterManagerExceptions {

  private ClusterManagerExceptions() {
  }

  public static ClusterException noMajority() {
    return new ClusterException(Reason.NO_MAJORITY, "this node cannot reach a quorum (a majority of the cluster's"
      + " voters): retry later, and check the network and the other nodes");
  }

  public static ClusterException left() {
    return new ClusterException(Reason.LEFT, "this node has left the cluster");
  }
}
