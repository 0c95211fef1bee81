package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Files of running servers are damaged, truncated or deleted, on any number of servers, while commands go on and disks
 * are replaced. No server stops, no command is lost, and in the end all servers start again from their disks. Runs
 * {@code -Drafty.seeds=N} seeds.
 */
@Simulated
@Tag("full")
class RunningDamageTest {

  private static final int CHECK_MILLIS = 4_000;
  private static final int STEPS = 10;

  private final Set<String> repaired = ConcurrentHashMap.newKeySet();

  @Test
  void runningServersRepairTheirDisks() {
    Seeds.check("RunningDamageTest", Depth.seedCount(8, 200), seed -> new Run(seed).play());
    assertTrue(Long.getLong("rafty.sim.seed") != null || repaired.equals(Set.of("log", "snapshot")), "" + repaired);
  }

  private final class Run {

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final List<String> sent = new ArrayList<>();
    private final List<Future<Buffer>> outcomes = new ArrayList<>();

    Run(long seed) {
      cluster = SimCluster.of(seed);
      random = cluster.world().split("damage");
      int logBytes = random.nextBoolean() ? 3_000 : 1 << 20;
      int segmentBytes = random.nextBoolean() ? 4096 : 32 << 10;
      cluster.limits(options -> options.setDiskCheckInterval(CHECK_MILLIS).setSegmentBytes(segmentBytes)
        .setSnapshots(new SnapshotOptions().setLogBytes(logBytes)));
      if (random.nextBoolean()) {
        cluster.onDatabases();
      }
      if (random.nextInt(3) == 0) {
        cluster.withJournals();
      }
      cluster.start("a", "b", "c").servers().forEach(this::watch);
    }

    private void watch(SimServer server) {
      server.node().onConditions(all -> all.stream().filter(HealthConditionKind.DAMAGED::is)
        .forEach(damage -> repaired.add(damage.subject())));
    }

    void play() {
      for (int step = 0; step < STEPS; step++) {
        load();
        SimServer server = List.copyOf(cluster.servers()).get(random.nextInt(3));
        if (random.nextInt(5) == 0) {
          awaitHealth();
          damage(cluster.leader().orElseThrow());
          replaceDisk(server);
        } else {
          damage(server);
        }
        cluster.run(random.nextInt(1_500));
      }
      cluster.run(5 * CHECK_MILLIS);
      awaitHealth();
      cluster.servers().forEach(SimServer::crash);
      cluster.servers().forEach(SimServer::start);
      awaitHealth();
      cluster.servers().forEach(this::hasAll);
    }

    private void load() {
      cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
      for (int left = random.nextInt(40); left > 0; left--) {
        sent.add("command-" + sent.size() + "-" + "x".repeat(random.nextInt(200)));
        outcomes.add(cluster.request(cluster.leader().map(SimServer::id).orElse("a"), sent.get(sent.size() - 1)));
        cluster.run(random.nextInt(5));
      }
    }

    private void replaceDisk(SimServer server) {
      server.wipe();
      server.start();
      watch(server);
      awaitHealth();
    }

    /**
     * Damages a file once the server has applied its whole log. The server could not replace unapplied entries from its
     * state.
     */
    private void damage(SimServer server) {
      cluster.runUntil(server.id() + " has applied its log", 30_000, () -> !server.disk().busy()
        && !server.snapshotDisk().busy() && server.state().lastApplied() == server.state().lastIndex());
      cluster.tell(server, Kind.NOTE, Rot.anyFile(random.nextInt(3) == 0 ? server.snapshotDisk() : server.disk(),
        random));
    }

    private void awaitHealth() {
      String headline = "";
      for (int round = 0; round < 60; round++) {
        cluster.run(500);
        ClusterStatus status = cluster.await(ClusterStatus.of(cluster.server("a").node()));
        if (status.health() == ClusterStatus.Health.WELL && cluster.leader().isPresent()) {
          return;
        }
        headline = status.headline() + ". " + status.next();
      }
      throw new Violation("repair", "the cluster does not get well: " + headline + "\n" + cluster.describe());
    }

    private void hasAll(SimServer server) {
      List<String> state = List.of(cluster.await(server.node().read(Buffer.buffer())).toString().split(" "));
      for (int i = 0; i < sent.size(); i++) {
        if (outcomes.get(i).succeeded()) {
          assertEquals(1, state.stream().filter(sent.get(i)::equals).count(), server.id() + ": " + sent.get(i));
        }
      }
    }
  }
}
