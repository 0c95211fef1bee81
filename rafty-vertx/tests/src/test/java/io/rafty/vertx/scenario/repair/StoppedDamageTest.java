package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.Depth;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.status.ServerStatus;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/**
 * A stopped server's files are lost or damaged, or an operator orders the repair of a running server. Power fails at
 * any moment of the repair. The server is only restarted, and must recover with all commands. Runs
 * {@code -Drafty.seeds=N} seeds.
 */
@Simulated
class StoppedDamageTest {

  @Test
  void aServerWithABadCopyHealsItself() {
    Seeds.check("StoppedDamageTest", Depth.seedCount(8, 200), seed -> new Run(seed).play());
  }

  @Test
  void twoOfThreeAreNeverBothWithoutTheirData() {
    Seeds.check("StoppedDamageTest", Depth.seedCount(8, 200), seed -> new Run(seed).playTwo());
  }

  /** Plays one seed, for a planted bug. */
  static void playSeed(long seed) {
    new Run(seed).play();
  }

  private static final class Run {

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final List<String> acknowledged = new ArrayList<>();
    private int sent;

    Run(long seed) {
      cluster = SimCluster.of(seed).repairing();
      random = cluster.world().split("damage");
      int logBytes = random.nextBoolean() ? 1_500 : 1 << 20;
      int segmentBytes = random.nextInt(4) == 0 ? 1 << 20 : 4096;
      cluster.limits(options -> options.setSegmentBytes(segmentBytes).setDiskCheckInterval(3_000)
        .setSnapshots(new SnapshotOptions().setLogBytes(logBytes)));
      if (random.nextBoolean()) {
        cluster.onDatabases();
      }
      if (random.nextInt(3) == 0) {
        cluster.withJournals();
      }
      cluster.start("a", "b", "c");
    }

    void play() {
      for (int step = 0; step < 4; step++) {
        load();
        SimServer server = List.copyOf(cluster.servers()).get(random.nextInt(3));
        if (random.nextInt(4) == 0) {
          cluster.leader().ifPresent(leader -> leader.node().repair(server.id()));
        } else {
          damage(server);
          server.start();
        }
        interrupt(server);
        load();
        awaitHealth();
        // wait until a check has found all files intact, so that the next damage does not count as the second in a row
        cluster.run(8_000);
      }
      cluster.servers().forEach(this::hasAll);
    }

    /** The second server is damaged before, during or after the repair of the first. */
    void playTwo() {
      load();
      cluster.run(100);
      List<SimServer> all = new ArrayList<>(cluster.servers());
      Collections.shuffle(all, new Random(random.nextLong()));
      SimServer first = all.get(0);
      SimServer second = all.get(1);
      List<ServerId> before = List.of(first.serverId(), second.serverId());
      for (SimServer server : List.of(first, second)) {
        server.crash();
        server.flipBit(random);
        server.start();
        cluster.run(random.nextInt(random.nextBoolean() ? 2_500 : 10));
      }
      long end = cluster.world().millis() + 20_000;
      cluster.runUntil("the end", 21_000, () -> {
        boolean both = !before.contains(first.serverId()) && !before.contains(second.serverId());
        assertFalse(both && Math.max(first.durableIndex(), second.durableIndex()) < acknowledged.size());
        return cluster.world().millis() > end;
      });
      if (first.running() && second.running()) {
        awaitHealth();
        all.forEach(this::hasAll);
      }
    }

    private void load() {
      cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
      String at = cluster.leader().orElseThrow().id();
      for (int left = 1 + random.nextInt(30); left > 0; left--) {
        String command = "command-" + sent++ + "-" + "x".repeat(random.nextInt(200));
        cluster.request(at, command).onSuccess(done -> acknowledged.add(command));
        cluster.run(random.nextInt(5));
      }
    }

    /**
     * Damages a server's files. Arbitrary damage requires a clean stop, because after a crash a damaged end of the log
     * looks like a torn write.
     */
    private void damage(SimServer server) {
      if (random.nextBoolean()) {
        cluster.await(server.stop());
        SimDisk disk = List.of(server.disk(), server.disk(), server.snapshotDisk(), server.disks().journal())
          .get(random.nextInt(4));
        cluster.tell(server, Kind.NOTE, Rot.anyFile(disk, random));
        return;
      }
      server.crash();
      switch (random.nextInt(8)) {
        case 0 -> server.flipBit(random);
        case 1 -> server.disks().destroyEntry(random);
        case 2 -> cluster.tell(server, Kind.NOTE, Rot.anyFile(server.snapshotDisk(), random));
        case 3 -> lose(server.disk(), "hard-state.*");
        case 4 -> lose(server.disk(), ".*");
        case 5 -> lose(server.disks().journal(), ".*");
        case 6 -> lose(server.disks().journal(), "hard-state.*");
        default -> server.disks().database().lose();
      }
    }

    private static void lose(SimDisk disk, String pattern) {
      disk.list().stream().filter(name -> name.matches(pattern) && !name.contains("/")).forEach(disk::lose);
    }

    /**
     * Crashes the server up to twice, each time soon after a change of its folder, so that every step of the repair is
     * interrupted in some seed.
     */
    private void interrupt(SimServer server) {
      for (int crashes = random.nextInt(3); crashes > 0; crashes--) {
        for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
          List<String> files = server.disk().list();
          long limit = cluster.world().millis() + 3_000;
          cluster.runUntil("a change", 10_000,
            () -> !files.equals(server.disk().list()) || cluster.world().millis() > limit);
        }
        cluster.runMicros(random.nextInt(random.nextBoolean() ? 300 : 300_000));
        server.crash();
        server.start();
      }
    }

    private void awaitHealth() {
      String headline = "";
      for (int round = 0; round < 80; round++) {
        cluster.run(500);
        if (cluster.leader().isPresent()) {
          ClusterStatus status = cluster.await(ClusterStatus.of(cluster.leader().get().node()));
          // a second repair for the same cause needs attention, although all servers are well again
          if (status.health() == ClusterStatus.Health.WELL || (status.next().startsWith(
            "Do not restart any more servers")
            && status.margin().orElse(0) == 1
            && status.servers().stream().allMatch(server -> server.condition() == ServerStatus.Condition.WELL))) {
            return;
          }
          headline = status.headline() + ". " + status.next();
        }
      }
      throw new Violation("repair", "the cluster does not get well: " + headline + "\n" + cluster.describe());
    }

    private void hasAll(SimServer server) {
      Future<Buffer> read = server.node().read(Buffer.buffer());
      List<String> state = List.of(cluster.await(read).toString().split(" "));
      acknowledged.forEach(command ->
        assertEquals(1, state.stream().filter(command::equals).count(), server.id() + ": " + command));
    }
  }
}
