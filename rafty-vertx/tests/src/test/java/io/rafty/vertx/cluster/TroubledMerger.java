package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import java.util.ArrayList;
import java.util.List;

/**
 * Two clusters with shared data merge while new nodes are still copying, and while a member is silent for the second
 * time. Then nodes that have set their data aside are cut off, and one of them leaves.
 */
final class TroubledMerger {

  private TroubledMerger() {
  }

  static void play(Fleet fleet, Ambushes ambushes) {
    List<SimNode> younger = new ArrayList<>();
    fleet.dns(1, asker -> Fleet.addresses(fleet.nodes().stream()
      .filter(node -> younger.contains(node) == younger.contains(asker)).toList()));
    fleet.start(4);
    fleet.run(NODE_TIMEOUT / 5);
    younger.addAll(fleet.start(3));
    fleet.run(2 * NODE_TIMEOUT);

    SimNode flickering = fleet.any(younger);
    ambushes.freezeAfter(1, flickering, NODE_TIMEOUT * 3 / 10);
    ambushes.stallCopies(3 * NODE_TIMEOUT);
    younger.addAll(fleet.start(1));
    fleet.run(NODE_TIMEOUT / 2);
    ambushes.freezeAfter(1, flickering, NODE_TIMEOUT);
    fleet.run(Ordeal.moment(fleet, 1500));
    fleet.heal();
    fleet.run(3 * NODE_TIMEOUT);

    List<SimNode> cutOff = fleet.staying().stream().filter(SimNode::setAside).limit(2).toList();
    fleet.isolate(cutOff);
    fleet.runUntil(3 * NODE_TIMEOUT, () -> cutOff.stream().anyMatch(FleetStates::isInDoubt));
    fleet.run(Ordeal.moment(fleet, 1500));
    fleet.staying().stream().filter(cutOff::contains).limit(1).forEach(ambushes::leave);
    fleet.run(NODE_TIMEOUT);
  }
}
