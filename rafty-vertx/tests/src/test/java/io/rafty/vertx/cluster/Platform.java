package io.rafty.vertx.cluster;

import java.util.HashMap;
import java.util.Map;

/** Restarts a node that has failed to join, at the same address and with a growing delay, as Kubernetes does. */
final class Platform {

  private static final long FIRST_BACKOFF_MILLIS = 10_000;
  private static final long POLL_MILLIS = 100;

  private final Fleet fleet;
  private final Map<String, Integer> crashesByAddress = new HashMap<>();
  private boolean supervises;

  Platform(Fleet fleet) {
    this.fleet = fleet;
  }

  /** New nodes get the default {@code joinTimeout}, and may exceed it while there are faults. */
  void supervise() {
    supervises = true;
    fleet.options.setJoinTimeout(RaftClusterOptions.DEFAULT_JOIN_TIMEOUT);
  }

  /** Closes the node, as Vert.x does, if a platform will restart it. */
  void joinFailed(SimNode node, Throwable cause) {
    if (supervises && !node.leaving() && cause instanceof ClusterException failure
      && failure.reason() == ClusterException.Reason.NOT_JOINED) {
      fleet.happens("exits after the join timeout", node);
      int crashes = crashesByAddress.merge(node.address, 1, Integer::sum);
      Ordeal.mayDie(fleet, node);
      node.leave();
      restart(node, fleet.now() + (crashes - 1) * FIRST_BACKOFF_MILLIS);
    }
  }

  /**
   * Restarts the node after a delay. The delay ends early when the faults end, so that the final checks include this
   * node.
   */
  private void restart(SimNode node, long time) {
    if (node.alive() || (fleet.now() < time && fleet.busy())) {
      fleet.after(POLL_MILLIS, () -> restart(node, time));
    } else if (fleet.at(node.address).isEmpty()) {
      fleet.startAt(node.address);
    }
  }
}
