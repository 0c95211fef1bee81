package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.sim.Network.Weather;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Simulated clusters that meet at a bad moment, or of which only one looks for the other. */
class ReunionTest {

  private final Map<SimNode, List<SimNode>> sides = new HashMap<>();
  private Fleet fleet = new Fleet(1);

  @Test
  void aRestartedPeerReturnsToTheUnlistedNodes() {
    List<String> peers = List.of("a:7700");
    fleet.options.setDns("").setPeers(peers);
    fleet.dns(1, asker -> Future.succeededFuture(peers));
    SimNode listed = fleet.startAt(peers.get(0));
    fleet.awaitJoins();
    fleet.start(3);
    fleet.awaitJoins();
    counts(1, listed);
    listed.leave();
    fleet.run(NODE_TIMEOUT);

    SimNode restarted = fleet.startAt(listed.address);
    fleet.run(4 * NODE_TIMEOUT);
    assertEquals(4, restarted.told.size());
    counts(2, restarted);
  }

  @Test
  void oneOfTwoNodesContinuesThoughTheRestartedOneHasFoundedACluster() {
    List<SimNode> two = clusterOf(2, 1);
    fleet.heal();
    fleet.kill(two.get(0));
    fleet.run(NODE_TIMEOUT);
    SimNode restarted = fleet.startAt(two.get(0).address);
    fleet.isolate(List.of(restarted));
    fleet.awaitJoins();

    fleet.settle();
    counts(4, restarted);
  }

  @Test
  void theSurvivorOfTwoKeepsItsDataThoughTheRestartedOneHasUsedSome() {
    List<SimNode> two = clusterOf(2, 5);
    fleet.heal();
    fleet.kill(two.get(0));
    fleet.run(NODE_TIMEOUT);
    SimNode restarted = fleet.startAt(two.get(0).address);
    fleet.isolate(List.of(restarted));
    fleet.awaitJoins();
    counts(1, restarted);

    fleet.heal();
    fleet.run(4 * NODE_TIMEOUT);
    counts(6, restarted);
  }

  @Test
  void oneSideKeepsItsDataIfANodeJoinsDuringTheMerger() {
    for (int seed = 0; seed < 30; seed++) {
      fleet = new Fleet(seed);
      SimNode older = clusterOf(1, 1).get(0);
      List<SimNode> younger = clusterOf(2, 1);
      fleet.heal();
      fleet.network.weather(new Weather(0, 0, 10_000, 10_000, 0));
      fleet.runUntil(2 * NODE_TIMEOUT, () -> younger.stream().anyMatch(node -> !node.connected()));
      fleet.run(fleet.random.nextInt(100));
      fleet.start(2);
      fleet.run(4 * NODE_TIMEOUT);
      counts(2, older);
    }
  }

  @Test
  void aStrayNodeWhoseDataHasNoMajorityDoesNotDisableACluster() {
    SimNode healthy = clusterOf(3, 0).get(0);
    fleet.kill(clusterOf(2, 1).get(0));
    fleet.run(NODE_TIMEOUT);

    fleet.heal();
    fleet.run(12 * NODE_TIMEOUT);
    assertEquals("", healthy.manager.overview().trouble());
  }

  @Test
  void aNodeThatHasMovedFindsTheConsumersOfThoseThatHaveNot() {
    clusterOf(1, 0);
    SimNode first = clusterOf(1, 0).get(0);
    fleet.run(NODE_TIMEOUT / 2);
    SimNode second = fleet.start(1).get(0);
    sides.put(second, List.of(first));
    fleet.awaitJoins();
    List<SimNode> younger = List.of(first, second);
    younger.forEach(node -> node.run(() -> fleet.consumers.add(node, "a", false)));
    fleet.run(NODE_TIMEOUT);

    fleet.heal();
    for (int i = 0; i < 20; i++) {
      fleet.run(NODE_TIMEOUT / 10);
      younger.stream().filter(SimNode::connected)
        .forEach(node -> assertEquals(2, node.await(on -> on.manager.registrations("a")).await().size()));
    }
  }

  /** Nodes to which DNS shows only each other, and which have counted so far. */
  private List<SimNode> clusterOf(int size, int counted) {
    fleet.dns(1, asker -> Fleet.addresses(sides.get(asker)));
    List<SimNode> nodes = fleet.start(size);
    nodes.forEach(node -> sides.put(node, nodes));
    fleet.awaitJoins();
    for (long next = 1; next <= counted; next++) {
      counts(next, fleet.any(nodes));
    }
    fleet.run(NODE_TIMEOUT);
    return nodes;
  }

  private void counts(long expected, SimNode node) {
    Future<Long> count = node.await(fleet.data::count);
    assertEquals(expected, count.result(), () -> node + ": " + count.cause());
  }
}
