package io.rafty.vertx.mutation;

import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Each script repeats one kind of fault: the mixed faults of a seed seldom lead there. */
final class Troubles {

  private static final String[] FIVE = {"1", "2", "3", "4", "5"};
  private static final int FOUNDINGS = 40;

  private Troubles() {
  }

  /** Clusters whose servers lose power while they are being founded, one after the other. */
  static void foundings(long seed, Plant plant) {
    for (int i = 0; i < FOUNDINGS; i++) {
      founding(seed * FOUNDINGS + i, plant);
    }
  }

  private static void founding(long seed, Plant plant) {
    SimCluster cluster = SimCluster.scripted(seed).plant(plant);
    RandomGenerator random = cluster.world().split();
    long slowest = random.nextBoolean() ? 2_000 : 200_000;
    cluster.diskLatency(() -> 50 + random.nextLong(slowest));
    for (String id : FIVE) {
      cluster.add(id, List.of(FIVE));
    }
    for (int step = 0; step < 150; step++) {
      cluster.run(4);
      for (SimServer server : cluster.servers()) {
        if (!server.running() && random.nextInt(8) == 0) {
          server.start();
        } else if (server.running() && random.nextInt(30) == 0) {
          server.crash();
        }
      }
    }
    awaitCatchUp(cluster);
  }

  /** A leader under constant load must still notice which servers have caught up, and which are gone. */
  static void crowds(long seed, Plant plant) {
    SimCluster cluster = SimCluster.scripted(seed).plant(plant).machines(KeyValueStateMachine::create);
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    SimServer leader = cluster.leader().orElseThrow();
    SimServer preferred = cluster.add("4", List.of(leader.address()));
    preferred.options(options -> options.setPriority(1));
    preferred.start();
    keepAsking(cluster, leader, "4 is given the vote", () -> leader.state().configuration().isVoter("4"));
    keepAsking(cluster, leader, "4 is given the leadership", () -> preferred.state().isLeader());
    cluster.isolate(preferred.id());
    keepAsking(cluster, preferred, "the leader sees that nobody follows it", () -> !preferred.state().isLeader());
  }

  private static void keepAsking(SimCluster cluster, SimServer server, String what, BooleanSupplier until) {
    for (int request = 0; !until.getAsBoolean(); request++) {
      if (request == 1_000) {
        throw new Violation("liveness", "never, as long as " + server.id() + " is asked all the time: " + what);
      }
      cluster.request(server.id(), "command " + request);
      cluster.run(10);
    }
  }

  private static void awaitCatchUp(SimCluster cluster) {
    cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
    cluster.runUntil("all caught up", 60_000, () -> cluster.leader().isPresent() && cluster.servers().stream().allMatch(
      server -> server.state().lastApplied() == cluster.leader().get().state().lastIndex()));
  }
}
