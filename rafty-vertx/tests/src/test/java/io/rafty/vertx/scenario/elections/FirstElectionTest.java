package io.rafty.vertx.scenario.elections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Role;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.testkit.internal.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that start together need round trips and syncs, but no timeout: those are very long here. */
@Simulated
class FirstElectionTest {

  private static final List<String> IDS = List.of("1", "2", "3");
  private static final int SEEDS = 12;
  private static final long AT_ONCE = 100;
  private static final long HEARTBEAT = 5_000;
  private static final long TIMEOUT = 25_000;

  private static SimCluster founded(int seed) {
    SimCluster cluster = SimCluster.of(seed).limits(options -> options.setHeartbeatInterval(HEARTBEAT)
      .setMinElectionTimeout(TIMEOUT).setMaxElectionTimeout(2 * TIMEOUT).setRequestTimeout(4 * TIMEOUT));
    IDS.forEach(id -> cluster.add(id, IDS));
    start(cluster, seed, IDS.size());
    commitsWithin(AT_ONCE, cluster);
    return cluster;
  }

  /** The seed decides which server is the first, and how much later each next one starts. */
  private static void start(SimCluster cluster, int seed, int servers) {
    for (int i = 0; i < servers; i++) {
      cluster.run(seed % 4 * 50);
      cluster.server(IDS.get((seed + i) % IDS.size())).start();
    }
  }

  private static void commitsWithin(long millis, SimCluster cluster) {
    cluster.runUntil("a commit by a leader that all follow", millis, () -> cluster.leader()
      .filter(leader -> leader.state().commitIndex() == leader.state().lastIndex()).isPresent()
      && cluster.servers().stream().filter(SimServer::running).allMatch(each -> each.state().leaderId().isPresent()));
  }

  private static SimCluster afterPowerFailure(int seed) {
    SimCluster cluster = founded(seed);
    cluster.run(HEARTBEAT);
    cluster.servers().forEach(SimServer::crash);
    return cluster;
  }

  @Test
  void newClustersCommitAtOnceAndSpreadTheirLeaders() {
    Set<String> leaders = new TreeSet<>();
    // with fewer seeds, some server would now and then never lead by chance
    for (int seed : Depth.seeds(4 * SEEDS).toArray()) {
      leaders.add(founded(seed).leader().orElseThrow().id());
    }
    assertEquals(IDS, List.copyOf(leaders));
  }

  @Test
  @Tag("full")
  void aNetworkThatIsSlowerThanATurnDoesNotSplitTheVote() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      SimCluster cluster = SimCluster.of(seed);
      cluster.network().weather(new Network.Weather(0, 0, 80_000, 120_000, 0));
      electsInOneTerm(cluster);
    }
  }

  @Test
  void disksThatAreSlowerThanATurnDoNotSplitTheVote() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      SplittableRandom random = new SplittableRandom(seed);
      electsInOneTerm(SimCluster.of(seed).diskLatency(() -> random.nextLong(50_000, 150_000)));
    }
  }

  private static void electsInOneTerm(SimCluster cluster) {
    commitsWithin(TIMEOUT, cluster.start("1", "2", "3", "4", "5"));
    assertEquals(2, cluster.leader().orElseThrow().state().term(), cluster::describe);
  }

  /** The first entry lists every founder as an ordinary voter. */
  @Test
  void aWitnessIsNotTheFirstLeader() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      SimCluster cluster = SimCluster.of(seed).limits(options -> options.setWitness(options.getNodeId().equals("3")));
      cluster.start("1", "2", "3").runUntil("a leader", TIMEOUT, () -> cluster.leader().isPresent());
      assertFalse(cluster.leader().orElseThrow().options().isWitness(), "seed " + seed);
    }
  }

  @Test
  void aClusterCommitsAtOnceAfterARestartOfAll() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      SimCluster cluster = afterPowerFailure(seed);
      start(cluster, seed, 3);
      commitsWithin(AT_ONCE, cluster);
    }
  }

  @Test
  @Tag("full")
  void aMissingServerCostsOnlyItsTurn() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      SimCluster cluster = afterPowerFailure(seed);
      start(cluster, seed, 2);
      commitsWithin(HEARTBEAT / 5 + AT_ONCE, cluster);
    }
  }

  @Test
  void aRestartedFollowerFindsItsLeaderWithoutACampaign() {
    SimCluster cluster = founded(0);
    SimServer first = cluster.leader().orElseThrow();
    first.crash();
    commitsWithin(10 * TIMEOUT, cluster);
    cluster.run(AT_ONCE);
    List<Role> roles = new ArrayList<>();
    first.start();
    first.node().onChange(state -> roles.add(state.role()));
    commitsWithin(AT_ONCE, cluster);
    assertFalse(roles.contains(Role.CANDIDATE), roles::toString);
  }

  @Test
  void withLeasesNoRestartedServerCampaignsBeforeItsPromiseHasEnded() {
    SimCluster cluster = afterPowerFailure(0);
    cluster.servers().forEach(server -> server.options(options -> options.setLeaseReads(true)));
    start(cluster, 0, 3);
    cluster.run(TIMEOUT - 1);
    assertTrue(cluster.servers().stream().allMatch(each -> each.state().role() == Role.FOLLOWER), cluster::describe);
    commitsWithin(10 * TIMEOUT, cluster);
  }
}
