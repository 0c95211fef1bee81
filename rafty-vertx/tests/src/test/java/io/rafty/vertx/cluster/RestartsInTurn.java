package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import java.util.List;
import java.util.Optional;

/**
 * A platform restarts all nodes in turn, each at its address, with the default {@code joinTimeout}. The first rollout
 * has no faults, so each node must become ready. The second rollout continues through a partition that outlasts the
 * timeout.
 */
final class RestartsInTurn {

  private final Fleet fleet;

  RestartsInTurn(Fleet fleet) {
    this.fleet = fleet;
  }

  void play() {
    fleet.data.neverApart();
    fleet.platform.supervise();
    fleet.options.setDataFolder(fleet.random.nextBoolean() ? "data" : "");
    Ordeal.begin(fleet, fleet.random.nextInt(2, 6));
    for (SimNode old : fleet.some(fleet.nodes().size())) {
      SimNode next = restart(old);
      fleet.await(Guarantee.IN_TIME, 6 * NODE_TIMEOUT, () -> Optional.of(next).filter(node -> !node.ready())
        .map(node -> node + " is not ready after its restart: " + node.manager.overview().trouble()));
      fleet.run(Ordeal.moment(fleet, 3000));
    }
    Ordeal.begin(fleet, 0);
    restartDuringPartition();
  }

  private void restartDuringPartition() {
    if (fleet.random.nextBoolean()) {
      fleet.errors.failCutLinksWith(PeerError.ofSeed(fleet.world.seed()));
    }
    List<SimNode> side = fleet.some(fleet.random.nextInt(1, fleet.nodes().size()));
    // If only new nodes are left on one side, they cannot join, and the platform restarts them again and again.
    List<SimNode> restarted = fleet.random.nextBoolean() ? side
      : fleet.some(fleet.random.nextInt(1, fleet.nodes().size() + 1));
    fleet.isolate(side);
    for (SimNode old : restarted) {
      fleet.run(Ordeal.moment(fleet, 20_000));
      // During a partition, closing a node can have the same effect as killing it.
      Ordeal.mayDie(fleet, old);
      SimNode next = restart(old);
      fleet.runUntil(fleet.random.nextInt(40_000), next::ready);
    }
    fleet.run(fleet.random.nextLong(fleet.options.getJoinTimeout(), 3 * fleet.options.getJoinTimeout()));
  }

  /** The platform kills a node that takes too long to close, or that has failed its liveness probe. */
  private SimNode restart(SimNode old) {
    if (fleet.random.nextInt(4) == 0) {
      Ordeal.mayDie(fleet, old);
      fleet.kill(old);
    } else {
      old.leave();
      fleet.await(Guarantee.IN_TIME, fleet.options.getLeaveTimeout() + NODE_TIMEOUT,
        () -> Optional.of(old + " has not left").filter(open -> old.alive()));
    }
    fleet.run(Ordeal.moment(fleet, 8000));
    return fleet.startAt(old.address);
  }
}
