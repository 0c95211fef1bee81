package io.rafty.vertx.scenario.deploys;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.deploys.MigrationDeploys.Conversion;
import io.rafty.vertx.sim.Outages;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Outages strike at any step of two migrations of the same map, while servers take snapshots and commands go on. Each
 * element must be converted once by each migration. {@code -Drafty.seeds=N} sets the number of seeds.
 */
@Simulated
@Tag("full")
class ServiceMigrationCrashTest {

  private static final List<Conversion> CONVERSIONS =
    List.of(new Conversion(1, "a", true, false), new Conversion(2, "b", true, true));
  /** The elements that {@link MigrationDeploys#start} adds. */
  private static final int ELEMENTS = 300;
  private static final int OUTAGES = 3;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(20, 400));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anInterruptedMigrationConvertsEachElementOnce(int seed) {
    MigrationDeploys shop = new MigrationDeploys(seed);
    SimCluster cluster = shop.cluster;
    RandomGenerator random = cluster.world().split("migration");
    Outages outages = new Outages(cluster);
    shop.start(shop.release());
    MigrationDeploys.IDS.forEach(id -> shop.restart(shop.release(CONVERSIONS.toArray(Conversion[]::new)), id));
    // an outage can only add calls, so the migrations get to each of these numbers
    for (int calls : random.ints(OUTAGES, 1, CONVERSIONS.size() * ELEMENTS).sorted().toArray()) {
      cluster.runUntil("the migrations go on", 60_000, () -> shop.migrationCalls >= calls);
      cluster.servers().stream().filter(server -> random.nextBoolean())
        .forEach(server -> server.node().snapshot().onSuccess(SnapshotStore.Reader::close));
      SimServer leader = shop.leader();
      shop.tryAdd(1 + random.nextInt(20));
      outages.runIntoDiskWork(cluster.servers(), random.nextBoolean() ? 5 : 40);
      outages.strike(leader);
    }
    shop.assertConverted(CONVERSIONS);
  }
}
