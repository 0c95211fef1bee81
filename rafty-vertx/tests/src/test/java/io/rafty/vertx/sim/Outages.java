package io.rafty.vertx.sim;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/** Interrupts a procedure, such as a repair or a migration, while the disks work on one of its steps. */
public final class Outages {

  /** A procedure that has not used a disk for this long is over. */
  private static final long QUIET_MILLIS = 3_000;

  private final SimCluster cluster;
  private final RandomGenerator random;

  /** Draws from a generator of its own. */
  public Outages(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.world().split("outages");
  }

  /** Runs the cluster for up to so many events during which a disk of these servers has work in flight. */
  public void runIntoDiskWork(Collection<SimServer> servers, int maxEvents) {
    for (int left = random.nextInt(maxEvents); left >= 0; left--) {
      long end = cluster.world().millis() + QUIET_MILLIS;
      AtomicInteger events = new AtomicInteger();
      cluster.runUntil("a disk works", 10 * QUIET_MILLIS, () -> cluster.world().millis() > end
        || events.getAndIncrement() > 0 && servers.stream().anyMatch(Outages::hasDiskWork));
      if (cluster.world().millis() > end) {
        return;
      }
    }
  }

  private static boolean hasDiskWork(SimServer server) {
    return server.disk().busy() || server.snapshotDisk().busy() || server.disks().journal().busy();
  }

  /** Kills this server or cuts its power, often together with some or all others, and starts them again. */
  public void strike(SimServer server) {
    double shareOfOthers = List.of(0.0, 0.5, 1.0).get(random.nextInt(3));
    List<SimServer> victims = cluster.servers().stream()
      .filter(each -> each == server || random.nextDouble() < shareOfOthers).toList();
    victims.forEach(random.nextInt(3) == 0 ? SimServer::kill : SimServer::crash);
    cluster.run(random.nextInt(random.nextBoolean() ? 10 : 2_000));
    victims.forEach(SimServer::start);
  }
}
