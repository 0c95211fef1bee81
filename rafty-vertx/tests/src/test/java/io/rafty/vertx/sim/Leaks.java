package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets.Part;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets.Parts;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a node gives back what it has taken. A lock or a byte that has leaked changes no response until it blocks
 * later work, which a short run may never reach.
 */
final class Leaks {

  private static final String INVARIANT = "no leaks";
  private static final long MAX_SETTLING_MILLIS = 30_000;

  private final SimCluster cluster;
  /** The budgets of each server's current process, as another group on that server sees them. */
  private final Map<String, Parts> neighbours = new HashMap<>();

  Leaks(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** Checks the budgets of a new process when its node has stopped. */
  void watch(SimServer server, RaftNode node, SharedHeapBudgets budgets) {
    Parts neighbour = budgets.join(0);
    neighbours.put(server.id(), neighbour);
    node.ended().onComplete(end -> cluster.judges().observe(server, () -> {
      if (isUsed(neighbour.requests()) || isUsed(neighbour.entries())) {
        throw new Violation(INVARIANT, server.id() + " has stopped, but still holds memory of the other groups");
      }
    }));
  }

  /** A request of any size fits into a budget that nobody uses. */
  private static boolean isUsed(Part budget) {
    return budget.lacks(Integer.MAX_VALUE);
  }

  /** Checks that each server comes to rest. No request may be open, and no fault may be left. */
  void check(List<SimServer> servers) {
    for (SimServer server : servers) {
      for (long waited = 0; !leftovers(server).isEmpty(); waited += 10) {
        if (waited >= MAX_SETTLING_MILLIS) {
          throw new Violation(INVARIANT, server.id() + " has nothing to do, but " + leftovers(server));
        }
        cluster.run(10);
      }
    }
  }

  private String leftovers(SimServer server) {
    Parts neighbour = neighbours.get(server.id());
    Set<NodeStates> states = NodeStates.observe(server);
    // delivered results are forgotten only with the next entry, and a failed snapshot only with the next snapshot
    states.removeAll(EnumSet.of(NodeStates.LEADING, NodeStates.RESULTS_HELD, NodeStates.SNAPSHOTS_FAIL));
    return !states.isEmpty() ? "stays in the states " + states
      : isUsed(neighbour.inbox()) || isUsed(neighbour.requests()) ? "holds memory for requests" : "";
  }
}
