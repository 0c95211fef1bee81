package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.IndexBuildCluster.isBuilding;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.scenario.IndexBuildCluster;
import io.rafty.vertx.scenario.IndexBuildCluster.Code;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any number of servers restart and build their indexes, with random priorities and zones, beside one server that runs
 * other code. The cluster must get a leader, the leadership must not move in circles, and a building server must not
 * lead for long if a fit voter could lead instead. Run more seeds with {@code -Drafty.seeds=500}.
 */
@Simulated
@Tag("full")
public class RandomIndexBuildsTest {

  /** The name of an invariant: a building server does not lead for long if a fit voter could. */
  public static final String NEEDLESS_LEAD = "no needless lead";

  private static final int ROUNDS = 5;
  private static final long ROUND_MILLIS = 15_000;
  private static final long SAMPLE_MILLIS = 20;
  /** A restarted voter needs a moment to catch up, and must then outrank the leader for an election timeout. */
  private static final long MAX_NEEDLESS_LEAD_MILLIS = 3_000;
  /**
   * A new leader hands over to no voter while a server has diverged and no comparison has found a majority yet. The
   * comparisons repeat once per election timeout. This time covers three comparisons and the handover.
   */
  private static final long MAX_COMPARISON_MILLIS = 5_000;

  /**
   * A voter counts as alive for an election timeout after its end. An offer within that time fails, and is repeated
   * after five election timeouts. This time covers both and the handover.
   */
  private static final long MAX_BACKOFF_MILLIS = 6_500;

  private record Offer(long term, SimServer to) {
  }

  /** When a leader repeats its offer to a follower that has ended while that leader was building. */
  private final Map<Offer, Long> backoffEndsAt = new HashMap<>();
  private SplittableRandom random;
  private IndexBuildCluster cluster;
  private SimCluster sim;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(6, 120));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aBuildingServerLeadsOnlyIfItMustAndTheLeadershipNeverCircles(int seed) {
    run(seed, Plant.NONE);
  }

  /** Plays a seed with a planted bug. */
  public static void run(long seed, Plant plant) {
    new RandomIndexBuildsTest().playRounds(seed, plant);
  }

  private void playRounds(long seed, Plant plant) {
    random = new SplittableRandom(seed);
    List<String> ids = List.of("a", "b", "c", "d", "e").subList(0, random.nextInt(3) == 0 ? 5 : 3);
    boolean zones = random.nextBoolean();
    int maxVoters = random.nextBoolean() ? 3 : 5;
    cluster = new IndexBuildCluster(seed, plant, ids, Code.INDEXED, options -> options.setPriority(random.nextInt(3))
      .setMaxVoters(maxVoters).setZone(zones ? "zone" + ids.indexOf(options.getNodeId()) % 3 : ""));
    sim = cluster.sim;
    Code other = Code.values()[Math.floorMod(seed, Code.values().length)];
    SimServer different = sim.server(ids.get(random.nextInt(ids.size())));
    cluster.start(different, other, 0);
    observe();
    for (int round = 0; round < ROUNDS; round++) {
      boolean all = random.nextInt(4) == 0;
      for (SimServer server : sim.servers()) {
        if (all || random.nextInt(5) < (server.state().isLeader() ? 4 : 2)) {
          end(server, round);
          cluster.start(server, server == different ? other : Code.INDEXED, random.nextInt(25_000));
        }
      }
      observe();
    }
  }

  private void end(SimServer server, int round) {
    if (isFit(server)) {
      sim.leader().filter(IndexBuildCluster::isBuilding).ifPresent(leader ->
        backoffEndsAt.put(new Offer(leader.state().term(), server), sim.world().millis() + MAX_BACKOFF_MILLIS));
    }
    switch ((round + random.nextInt(2)) % 3) {
      case 0 -> sim.await(server.stop());
      case 1 -> server.crash();
      default -> server.kill();
    }
    sim.run(random.nextBoolean() ? 0 : random.nextInt(2_000));
  }

  private boolean isFit(SimServer server) {
    return List.of(Code.INDEXED, Code.WITHOUT_INDEX).contains(cluster.code(server))
      && !isBuilding(server) && server.state().configuration().isVoter(server.id());
  }

  private boolean allFitVotersAreInBackoff(long term) {
    return sim.servers().stream().filter(this::isFit)
      .allMatch(voter -> sim.world().millis() < backoffEndsAt.getOrDefault(new Offer(term, voter), 0L));
  }

  private boolean knowsOfItsDivergence(SimServer server) {
    return server.node().conditions().stream()
      .anyMatch(each -> each.kind().equals("diverged") && each.subject().equals(server.id()));
  }

  /**
   * Lets time pass without faults. A server may get the leadership again only after a build has ended, or after the
   * divergence was first discovered.
   */
  private void observe() {
    List<SimServer> builders = List.of();
    List<String> leaders = new ArrayList<>();
    SimServer previous = cluster.leader();
    boolean discovered = false;
    boolean hasDivergedServer = sim.servers().stream().anyMatch(server -> cluster.code(server) == Code.DIVERGED);
    long comparedAt = 0;
    long term = 0;
    long justifiedAt = sim.world().millis();
    for (long passed = 0; passed < ROUND_MILLIS; passed += SAMPLE_MILLIS) {
      SimServer leader = cluster.leader();
      List<SimServer> building = sim.servers().stream().filter(IndexBuildCluster::isBuilding).toList();
      if (!building.equals(builders)) {
        builders = building;
        leaders.clear();
      }
      if (!discovered && sim.servers().stream().anyMatch(this::knowsOfItsDivergence)) {
        discovered = true;
        leaders.clear();
      }
      if (leader.state().term() != term) {
        term = leader.state().term();
        comparedAt = hasDivergedServer ? sim.world().millis() + MAX_COMPARISON_MILLIS : 0;
        leaders.add(leader.id());
        assertTrue(Collections.frequency(leaders, leader.id()) == 1, () -> "a circle: " + leaders + story());
        assertFalse(passed > MAX_NEEDLESS_LEAD_MILLIS && isBuilding(leader) && isFit(previous),
          () -> "a fit leader has handed over to a building server" + story());
      }
      if (!isBuilding(leader) || sim.servers().stream().noneMatch(this::isFit)) {
        justifiedAt = sim.world().millis();
      }
      if (sim.world().millis() - justifiedAt > MAX_NEEDLESS_LEAD_MILLIS
        && sim.world().millis() >= comparedAt && !allFitVotersAreInBackoff(term)) {
        throw new Violation(NEEDLESS_LEAD, "a building server leads, although a fit voter could" + story());
      }
      if (passed % 500 == 0) {
        cluster.write();
        building.forEach(server -> ((LocalNode) leader.node()).lessBusy(server.id()));
      }
      previous = leader;
      sim.run(SAMPLE_MILLIS);
    }
    sim.await(cluster.write());
  }

  private String story() {
    return "\n" + sim.servers().stream().map(each -> each.id() + " " + cluster.code(each)).toList() + "\n"
      + sim.describe();
  }
}
