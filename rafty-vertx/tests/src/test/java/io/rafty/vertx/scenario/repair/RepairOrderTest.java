package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A repair that an operator orders must not cost the cluster its majority. */
@Simulated
class RepairOrderTest extends Story {

  private static SimCluster started(SimCluster cluster, String... ids) {
    cluster.repairing().start(ids);
    write(cluster, "first");
    cluster.run(500);
    return cluster;
  }

  @Test
  @Tag("full")
  void aServerDoesNotStopWithItsDataInPlace() {
    SimCluster cluster = started(newCluster(), "a", "b", "c");
    List<SimServer> both = followers(cluster);
    Future<Void> order = leader(cluster).node().repair(both.get(0).id());
    both.get(1).crash();
    cluster.run(30_000);

    assertTrue(both.get(0).running());
    if (order.succeeded()) {
      both.get(1).start();
    }
    write(cluster, "second");
  }

  @Test
  @Tag("full")
  void ordersForAFollowerAndForTheLeaderStopOnlyOneAtATime() {
    for (long seed = 1; seed <= 20; seed++) {
      SimCluster cluster = started(SimCluster.of(seed), "a", "b", "c");
      SimServer leader = leader(cluster);
      SimServer follower = followers(cluster).get((int) seed % 2);
      long micros = seed * 20_000;
      follower.disk().latency(() -> micros);
      leader.node().repair(follower.id());
      leader.node().repair(leader.id());
      long end = cluster.world().millis() + 8_000;
      cluster.runUntil("the end", 9_000, () -> {
        assertTrue(leader.state().lastIndex() > 0 || follower.state().lastIndex() > 0);
        return cluster.world().millis() > end;
      });
      write(cluster, "second");
    }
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
  @Tag("full")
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
