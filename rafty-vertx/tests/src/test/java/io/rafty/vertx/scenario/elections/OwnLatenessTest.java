package io.rafty.vertx.scenario.elections;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.BusyServers;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.invariant.SteadyLeader;
import io.rafty.vertx.sim.transport.Host;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A server that was delayed itself does not blame other servers for the delay. That tolerance must not keep a cluster
 * from failing over.
 */
@Simulated
class OwnLatenessTest {

  private static final long SEEDS = Depth.seedCount(10, 100);
  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final long EXCUSED = 3 * TIMEOUT;

  private static void check(Consumer<BusyServers> run) {
    Seeds.check("OwnLatenessTest", SEEDS, seed -> {
      BusyServers servers = new BusyServers(seed, Plant.NONE, 3, 1, options -> options.setLeaseReads(seed % 2 == 1));
      servers.settle().sendSteadily(20);
      run.accept(servers);
    });
  }

  /**
   * The survivor refuses its vote for a limited time, and then has to wait for a CPU time slice at each step of the
   * election.
   */
  @Test
  void aFrozenLeaderIsReplacedWithTheVoteOfAStarvedSurvivor() {
    long wait = 800;
    check(servers -> {
      servers.starve((servers.numberOf(servers.leader()) + 1) % 3, wait);
      servers.run(2_000);
      assertWithin(EXCUSED + 2 * TIMEOUT + 4 * wait, LeaderLoss.FROZEN.failover(servers));
    });
  }

  @Test
  void aLeaderThatAloneIsStarvedIsReplacedAsSoonAsAFrozenOne() {
    check(servers -> {
      SimServer leader = servers.leader();
      servers.starve(servers.numberOf(leader), 4_000);
      assertWithin(2 * TIMEOUT, LeaderLoss.untilReplaced(servers, leader));
    });
  }

  @Test
  void aStarvedLeaderThatIsCutOffStepsDown() {
    check(servers -> {
      SimServer leader = servers.leader();
      leader.cluster().isolate(leader.id());
      servers.starve(servers.numberOf(leader), 800);
      servers.runUntil("it steps down", TIMEOUT + EXCUSED + 900, () -> !leader.state().isLeader());
    });
  }

  @Test
  @Tag("full")
  void aPauseOfAllServersCausesNoElectionOverHttp() {
    SimCluster cluster = SimCluster.of(1).overHttp(Host.Tuning.PLAIN).start("1", "2", "3");
    try {
      cluster.run(5_000);
      cluster.watch(new SteadyLeader(cluster.leader().orElseThrow()));
      for (int i = 1; i <= 9; i++) {
        cluster.request("1", "command " + i);
        cluster.runMicros(300L * i);
        cluster.servers().forEach(SimServer::pause);
        cluster.run(300L * i);
        cluster.servers().forEach(SimServer::resume);
        cluster.run(2_030);
      }
    } finally {
      cluster.close();
    }
  }

  private static void assertWithin(long mostMillis, long millis) {
    if (millis > mostMillis) {
      throw new Violation("liveness", "the failover took " + millis + " ms instead of at most " + mostMillis);
    }
  }
}
