package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.cluster.internal.group.Timing;
import io.vertx.core.Future;
import java.util.List;

/**
 * A node is paused twice, and must keep its cluster. After the first pause, its quorum is unconfirmed, so it begins a
 * roll call. By the time it responds to its own roll call, the quorum is confirmed again, so the response names a
 * leader. A silent address keeps the roll call open until after the second pause. The confirmation is then outdated
 * again, and the node's own response is the only response.
 */
public final class InterruptedRollCall {

  private InterruptedRollCall() {
  }

  /** Runs a seed, and throws if a guarantee is violated. */
  public static void play(long seed) {
    Fleet fleet = new Fleet(seed);
    SimNode node = fleet.start(1).get(0);
    fleet.settle();
    String cluster = node.replica().cluster();
    String silent = "silent:" + fleet.options.getPort();
    fleet.network.cut(node.address, silent);
    fleet.dns(1, asker -> Future.succeededFuture(List.of(node.address, silent)));

    node.freeze(NODE_TIMEOUT);
    fleet.run(NODE_TIMEOUT + Timing.of(fleet.options).answer() / 2);
    node.freeze(NODE_TIMEOUT);
    fleet.run(2 * NODE_TIMEOUT);

    fleet.settle();
    fleet.check(node.replica().cluster().equals(cluster), Guarantee.HEALS, () -> node + " has left its cluster");
    fleet.run(NODE_TIMEOUT);
  }
}
