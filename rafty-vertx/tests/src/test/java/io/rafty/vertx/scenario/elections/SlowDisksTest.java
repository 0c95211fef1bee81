package io.rafty.vertx.scenario.elections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader hands over to a server with a better disk, if there is one. */
@Simulated
@Tag("full")
class SlowDisksTest {

  private final SimCluster cluster = SimCluster.of(3);

  private SimServer start() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.await(cluster.request("1", "first"));
    cluster.run(3_000);
    return cluster.leader().orElseThrow();
  }

  private long term() {
    return cluster.servers().stream().mapToLong(server -> server.state().term()).max().orElseThrow();
  }

  @Test
  void aLeaderWithAStalledDiskIsReplacedWithinAnElectionTimeout() {
    SimServer leader = start();
    leader.disk().stall(true);
    Future<Buffer> waits = cluster.request(leader.id(), "x");
    cluster.runUntil("another leader", leader.options().getMaxElectionTimeout(), () -> cluster.leader()
      .filter(other -> other != leader).isPresent());
    leader.disk().stall(false);
    cluster.runUntil("the answer", 5_000, waits::isComplete);
  }

  /** As with shared storage: no server is better, and leadership must not move in circles. */
  @Test
  void ifAllDisksAreSlowTheLeaderStays() {
    SplittableRandom random = new SplittableRandom(5);
    long[] micros = {300};
    cluster.diskLatency(() -> random.nextLong(micros[0] / 2, micros[0]));
    start();
    micros[0] = 800_000;
    long before = term();
    for (int i = 0; i < 30; i++) {
      Future<Buffer> one = cluster.request("1", "x" + i);
      cluster.runUntil("an answer", 2_000, one::isComplete);
      assertTrue(one.succeeded());
    }
    assertEquals(before, term());
  }

  /** Each disk is now and then a quarter of a second ahead of the leader's, but none is ever quick. */
  @Test
  void ifAllDisksAreSlowAndUnevenTheLeaderStays() {
    SplittableRandom random = new SplittableRandom(5);
    boolean[] slow = {false};
    cluster.diskLatency(() -> slow[0] ? random.nextLong(400_000, 950_000) : 300);
    start();
    slow[0] = true;
    long before = term();
    for (int i = 0; i < 100; i++) {
      Future<Buffer> one = cluster.request("1", "x" + i);
      cluster.runUntil("an answer", 10_000, one::isComplete);
      cluster.run(1_000);
    }
    assertEquals(before, term());
  }
}
