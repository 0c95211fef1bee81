package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.cluster.internal.group.Timing;
import io.vertx.core.Future;
import java.util.List;

/**
 * A node stands still twice, and must keep its cluster. After the first time it lacks a proof of its majority, so it
 * begins a roll call. It has the proof again when it answers itself, and so names a leader. A silent address keeps the
 * roll call open until after the second time, when the proof is too old again, and that answer is the only one.
 */
public final class InterruptedRollCall {

  private InterruptedRollCall() {
  }

  /** Throws the violation of a guarantee, if there is one. */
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
