package io.rafty.vertx.scenario.overload;

import io.rafty.vertx.sim.BusyServers;
import io.rafty.vertx.sim.Clients;
import io.rafty.vertx.sim.DeposedLeaders;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.Starvation;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.linearizability.Linearizability;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Tries to get a stale read from a lease. Random servers are paused or starved of CPU time, often while a leader is cut
 * off. Meanwhile, clients read and write everywhere. A server that has been replaced as the leader gets a read at once.
 */
public final class PausedLeases {

  private static final int ROUNDS = 12;

  private final BusyServers servers;
  private final SimCluster cluster;
  private final RandomGenerator random;

  private PausedLeases(long seed, Plant plant) {
    servers = new BusyServers(seed, plant, seed % 3 == 2 ? 5 : 3, 1,
      options -> options.setLeaseReads(true).setIdleSlowdown(seed % 4 == 3 ? 10 : 0)).settle();
    cluster = servers.groups().get(0);
    random = servers.random();
    cluster.watch(new DeposedLeaders(cluster));
  }

  /** Throws a {@link Violation} if an invariant is broken. */
  public static void run(long seed, Plant plant) {
    new PausedLeases(seed, plant).play();
  }

  private void play() {
    Clients clients = new Clients(cluster, 6, 2, 60_000);
    for (int i = 0; i < ROUNDS; i++) {
      disturb();
    }
    clients.stop();
    servers.runUntil("all requests of clients have completed", 20_000, clients::idle);
    Linearizability.check(clients.history()).ifPresent(why -> {
      throw new Violation("linearizability", why);
    });
  }

  private void disturb() {
    servers.runUntil("a leader", 30_000, servers::allHaveLeaders);
    servers.run(random.nextLong(1_000));
    if (random.nextInt(3) > 0) {
      cluster.leader().ifPresent(leader -> cluster.isolate(leader.id()));
    }
    List<Starvation> starved = new ArrayList<>();
    for (int server = 0; server < servers.loops().size(); server++) {
      switch (random.nextInt(4)) {
        case 0 -> starved.add(servers.starve(server, random.nextLong(50, 1_000)));
        case 1 -> servers.pause(server, random.nextLong(300), random.nextLong(100, 4_000));
        default -> { }
      }
    }
    servers.run(random.nextLong(1_000, 6_000));
    starved.forEach(Starvation::end);
    cluster.heal();
  }
}
