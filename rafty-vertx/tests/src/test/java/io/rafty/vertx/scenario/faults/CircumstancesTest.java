package io.rafty.vertx.scenario.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.BackgroundRun;
import io.rafty.vertx.scenario.ServiceRun;
import io.rafty.vertx.scenario.TransactionRun;
import io.rafty.vertx.sim.Circumstances;
import io.rafty.vertx.sim.FloodRun;
import io.rafty.vertx.sim.KeyRetentionRun;
import io.rafty.vertx.sim.Mix;
import io.rafty.vertx.sim.OperatorRun;
import io.rafty.vertx.sim.OrderRun;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SharedRun;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimRun;
import io.rafty.vertx.sim.Workload;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays each {@link Workload} with seeds that have {@link Circumstances}, until all pairs of its options and conditions
 * have occurred. To need few runs, these seeds draw all options. {@code -Drafty.seeds=N} plays N seeds with
 * any options instead, and {@code -Drafty.sim.seed=S} only that seed. {@code -Drafty.sim.workload=NAME} selects one
 * workload.
 */
@Simulated
@Tag("full")
class CircumstancesTest {

  /** A pair that has not occurred in this many seeds is out of reach. */
  private static final int MAX_SEEDS = 20;
  /** A quick search records no pairs. */
  private static final boolean COUNTS_PAIRS = Depth.of(0, 1, 1) == 1;

  static List<Workload> workloads() {
    String only = System.getProperty("rafty.sim.workload");
    return only == null ? List.of(Workload.values()) : List.of(Workload.valueOf(only));
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void thePromisesHoldUnderEachOptionWhileAMemberIsImpaired(Workload workload) {
    Long single = Long.getLong("rafty.sim.seed");
    Long count = Long.getLong("rafty.seeds");
    if (single != null) {
      play(workload, single);
    } else if (count != null) {
      check(workload, Circumstances.seedsFrom(Depth.firstSeed("rafty.sim.from")).limit(count).toArray());
    } else {
      reachAllPairs(workload);
    }
  }

  private static void reachAllPairs(Workload workload) {
    long[] seeds = Circumstances.richSeeds(workload)
      .filter(seed -> workload != Workload.SIMULATOR || hasLeasesAndWitnesses(seed)).limit(MAX_SEEDS).toArray();
    int played = 0;
    do {
      check(workload, seeds[played++]);
    } while (COUNTS_PAIRS && !workload.pairs().missing().isEmpty() && played < seeds.length);
    if (COUNTS_PAIRS) {
      System.out.println(workload.pairs() + " after " + played + " seeds");
      assertEquals(List.of(), workload.pairs().missing(), "pairs that never occurred");
    }
  }

  private static boolean hasLeasesAndWitnesses(long seed) {
    Mix mix = Mix.draw(SimCluster.of(seed).world().split());
    return mix.leases() && mix.witness();
  }

  private static void check(Workload workload, long... seeds) {
    Seeds.check("CircumstancesTest -Drafty.sim.workload=" + workload, LongStream.of(seeds),
      seed -> play(workload, seed));
  }

  private static void play(Workload workload, long seed) {
    switch (workload) {
      case SIMULATOR -> (seed % 2 == 0 ? SimRun.withRequests(seed, Plant.NONE) : new SimRun(seed, Plant.NONE)).run();
      case FIELD -> FieldRun.run(seed, Plant.NONE);
      case ORDER -> OrderRun.faults(seed, Plant.NONE);
      case KEYS -> KeyRetentionRun.run(seed, Plant.NONE);
      case FLOODS -> FloodRun.run(seed, Plant.NONE);
      case SHARED_DATA -> new SharedRun(seed, Plant.NONE).brief().run();
      case ADVICE -> OperatorRun.run(seed, Plant.NONE);
      case EVENTS_AND_TIMERS -> ServiceRun.run(seed, Plant.NONE);
      case TRANSACTIONS -> TransactionRun.run(seed, Plant.NONE);
      case CONSUMERS_AND_MIGRATIONS -> BackgroundRun.run(seed, Plant.NONE);
    }
  }
}
