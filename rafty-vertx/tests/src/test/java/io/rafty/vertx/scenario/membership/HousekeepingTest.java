package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.Diagnosis;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the options that remove unreachable members, and take snapshots at intervals. */
@Simulated
class HousekeepingTest {

  private static final long LIMIT = 30_000;

  private static List<String> members(SimCluster cluster) {
    return cluster.leader().orElseThrow().state().configuration().members().stream().map(Member::id).toList();
  }

  private static SimCluster removing(long seed, int maxVoters) {
    SimCluster cluster = SimCluster.of(seed)
      .limits(options -> options.setMaxVoters(maxVoters).setRemoveUnreachableAfter(LIMIT));
    cluster.start("a", "b", "c").run(5_000);
    return cluster;
  }

  @Test
  void aDeadVoterIsRemovedOnlyAfterItsVoteWasReplaced() {
    for (int maxVoters : List.of(0, 3)) {
      SimCluster cluster = removing(1, maxVoters);
      cluster.server("c").kill();
      cluster.run(3 * LIMIT);
      assertEquals(List.of("a", "b", "c"), members(cluster));
      cluster.add("d", List.of("a", "b")).start();
      cluster.run(LIMIT);
      assertEquals(List.of("a", "b", "d"), members(cluster));
      assertTrue(cluster.await(Diagnosis.of(cluster.server("a").node())).isSettled());
    }
  }

  @Test
  @Tag("full")
  void votersThatAreDemotedWithoutAReplacementStayMembers() {
    SimCluster cluster = SimCluster.of(1).limits(options -> options.setRemoveUnreachableAfter(LIMIT));
    cluster.start("a", "b", "c", "d", "e").run(5_000);
    List.of("d", "e").forEach(id -> cluster.server(id).kill());
    cluster.run(2 * LIMIT);
    assertEquals(3, cluster.leader().orElseThrow().state().configuration().voters().size());
    cluster.await(cluster.server("a").node().transferLeadership());
    cluster.run(2 * LIMIT);
    assertEquals(List.of("a", "b", "c", "d", "e"), members(cluster));
  }

  @Test
  @Tag("full")
  void aShortOutageAndAPausedLeaderRemoveNobody() {
    SimCluster cluster = removing(2, 1);
    SimServer leader = cluster.leader().orElseThrow();
    SimServer learner = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    leader.pause();
    cluster.run(5 * LIMIT);
    leader.resume();
    cluster.run(LIMIT);
    cluster.isolate(learner.id());
    cluster.run(LIMIT - 5_000);
    cluster.heal();
    cluster.run(2 * LIMIT);
    assertEquals(List.of("a", "b", "c"), members(cluster));
    learner.kill();
    cluster.run(LIMIT + 5_000);
    assertEquals(2, members(cluster).size());
  }

  @Test
  @Tag("full")
  void randomOutagesNeverCostTheClusterItsData() {
    for (int seed = 0; seed < 4; seed++) {
      SimCluster cluster = removing(seed, seed % 2 * 3);
      RandomGenerator random = cluster.world().split("outages");
      for (int step = 0; step < 8; step++) {
        List<String> before = members(cluster);
        cluster.await(cluster.request(cluster.leader().orElseThrow().id(), "c" + step));
        cluster.isolate(before.get(random.nextInt(before.size())));
        cluster.add("n" + step, before).start();
        cluster.run(random.nextLong(2 * LIMIT));
        cluster.heal();
        cluster.run(10_000);
      }
      assertEquals(8, cluster.journal(cluster.leader().orElseThrow().id()).size());
      assertTrue(cluster.leader().orElseThrow().state().configuration().voters().size() >= 3);
    }
  }

  @Test
  void aSnapshotIsTakenAfterTheIntervalOnlyIfACommandWasApplied() {
    SimCluster cluster = SimCluster.of(3)
      .limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(0).setInterval(LIMIT)));
    cluster.start("a", "b", "c").run(5_000);
    List<RaftEvent> stored = new ArrayList<>();
    cluster.servers().forEach(server -> server.node().onEvent(event -> {
      if (event instanceof RaftEvent.SnapshotStored) {
        stored.add(event);
      }
    }));
    cluster.await(cluster.request("a", "first"));
    cluster.run(LIMIT / 2);
    assertEquals(0, stored.size());
    cluster.run(LIMIT / 2);
    assertEquals(3, stored.size());
    cluster.run(3 * LIMIT);
    assertEquals(3, stored.size());
    cluster.await(cluster.request("a", "second"));
    cluster.await(cluster.request("a", "third"));
    cluster.run(LIMIT / 2);
    assertEquals(6, stored.size());
  }
}
