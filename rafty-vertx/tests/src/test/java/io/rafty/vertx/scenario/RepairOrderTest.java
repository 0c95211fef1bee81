package io.rafty.vertx.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An operator's order must not cost the cluster its majority. */
class RepairOrderTest extends Story {

  private static SimCluster started(SimCluster cluster, String... ids) {
    cluster.repairing().start(ids);
    write(cluster, "first");
    cluster.run(500);
    return cluster;
  }

  @Test
  void aServerThatGetsNoPermitAfterAllGoesOnWithItsData() {
    SimCluster cluster = started(newCluster(), "a", "b", "c");
    List<SimServer> both = followers(cluster);
    cluster.await(leader(cluster).node().repair(both.get(0).id()));
    cluster.run(200);
    both.get(1).crash();
    cluster.run(30_000);

    write(cluster, "second");
  }

  @Test
  void ordersForAFollowerAndForTheLeaderStopOnlyOneOfThem() {
    List<String> down = new ArrayList<>();
    for (long seed = 1; seed <= 20; seed++) {
      SimCluster cluster = started(SimCluster.of(seed), "a", "b", "c");
      SimServer leader = leader(cluster);
      SimServer follower = followers(cluster).get((int) seed % 2);
      long micros = seed * 20_000;
      follower.disk().latency(() -> micros);
      List<Future<Void>> orders = List.of(leader.node().repair(follower.id()), leader.node().repair(leader.id()));
      cluster.run(5_000);
      if (orders.stream().allMatch(Future::succeeded)) {
        down.add("seed " + seed + (cluster.leader().isEmpty() ? ", no leader" : ""));
      }
    }
    assertEquals(List.of(), down);
  }

  @Test
  void aRefusedOrderLeavesTheLeader() {
    SimCluster cluster = started(newCluster(), "a", "b", "c");
    followers(cluster).get(0).crash();
    cluster.run(3_000);
    SimServer leader = leader(cluster);
    Future<Void> order = leader.node().repair(leader.id());
    cluster.run(5_000);

    assertTrue(order.failed());
    assertEquals(leader.id(), leader(cluster).id());
  }

  @Test
  void aRepairThatIsLongOverHoldsUpNoOther() {
    SimCluster cluster = started(newCluster(), "a", "b", "c", "d", "e");
    List<SimServer> two = followers(cluster).subList(0, 2);
    cluster.await(leader(cluster).node().repair(two.get(0).id()));
    cluster.run(120_000);
    two.get(0).disk().stall(true);
    for (int i = 0; i < 30; i++) {
      write(cluster, "c" + i);
      cluster.run(1_000);
    }

    cluster.await(leader(cluster).node().repair(two.get(1).id()));
  }
}
