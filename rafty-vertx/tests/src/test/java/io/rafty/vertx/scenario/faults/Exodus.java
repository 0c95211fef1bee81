package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.TrueDepartures;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;

/**
 * All servers of a small cluster leave at about the same time, as when it is scaled to zero. {@link TrueDepartures}
 * checks each departure. Disks and links may be slow, and a link may be cut. Without a cut, all servers must succeed in
 * leaving.
 */
public final class Exodus {

  private static final long PATIENCE = 10_000;

  private Exodus() {
  }

  /** Throws a {@link Violation} if an invariant is broken. */
  public static void run(long seed, Plant plant) {
    SimCluster cluster = SimCluster.of(seed).plant(plant);
    RandomGenerator random = cluster.world().split("exodus");
    boolean witness = seed % 3 == 2;
    int maxVoters = witness ? 0 : List.of(0, 1, 3).get(random.nextInt(3));
    long slowest = random.nextBoolean() ? 500 : 40_000;
    cluster.limits(options -> options.setMaxVoters(maxVoters).setWitness(witness && options.getNodeId().equals("3")))
      .diskLatency(() -> 50 + random.nextLong(slowest));
    int size = witness ? 3 + random.nextInt(2) : 2 + random.nextInt(4);
    for (int id = 1; id <= size; id++) {
      cluster.add(Integer.toString(id), id == 1 ? List.of() : List.of("1")).start();
    }
    cluster.runUntil("all are members", 30_000, () -> cluster.servers().stream()
      .allMatch(server -> server.state().configuration().members().size() == size));
    cluster.run(5_000);
    List<SimServer> leavers = new ArrayList<>(cluster.servers().stream().filter(each -> !each.witness()).toList());
    Collections.shuffle(leavers, new Random(random.nextLong()));
    boolean cut = random.nextBoolean();
    if (cut) {
      cluster.world().after(random.nextLong(8 * slowest), () -> cluster.isolate(leavers.get(0).id()));
    }
    List<Future<Void>> ends = new ArrayList<>();
    for (SimServer server : leavers) {
      ends.add(server.leave(PATIENCE));
      cluster.runMicros(random.nextLong(4 * slowest));
    }
    cluster.runUntil("all have left", 2 * PATIENCE, cut ? Future.join(ends)::isComplete : Future.all(ends)::succeeded);
  }
}
