package io.rafty.vertx.scenario.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import org.junit.jupiter.api.Test;

/**
 * Commands wait for the leader's disk write in progress, unless that write is slow. The followers can then store the
 * commands while the leader's disk is busy.
 */
// tag::test[]
@Simulated
class SlowLeaderDiskTest {

  @Test
  void behindAStalledWriteEachCommandEntersTheLogWithinThreeMilliseconds() {
    SimCluster cluster = SimCluster.of(3);
    cluster.start("1", "2", "3").run(5000);
    SimServer leader = cluster.leader().orElseThrow();
    long before = leader.state().lastIndex();
    leader.disk().stall(true);
    for (int command = 1; command <= 5; command++) {
      cluster.request(leader.id(), "command " + command);
      cluster.run(3);
      assertEquals(before + command, leader.state().lastIndex());
      cluster.run(10);
    }
  }
}
// end::test[]
