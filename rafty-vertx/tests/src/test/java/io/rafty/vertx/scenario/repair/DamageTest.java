package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A running server replaces damaged files on its disk, using the state that it has in memory. */
@Simulated
class DamageTest extends Story {

  private static final long MINUTE = 60_000;

  private final SimCluster cluster = newCluster();
  private final List<String> written = new ArrayList<>();
  private final List<String> reported = new ArrayList<>();

  private SimServer start(long checkInterval) {
    cluster.limits(options -> options.setDiskCheckInterval(checkInterval).setSegmentBytes(4096).setTailBytes(0)
      .setSnapshots(new SnapshotOptions().setLogBytes(1 << 20))).start("a", "b", "c");
    writeMore(60);
    SimServer leader = leader(cluster);
    leader.node().onConditions(all -> all.stream().filter(HealthConditionKind.DAMAGED::is).map(NodeCondition::subject)
      .forEach(reported::add));
    return leader;
  }

  private void writeMore(int commands) {
    for (int i = 0; i < commands; i++) {
      written.add("command " + written.size() + " " + "x".repeat(100));
      write(cluster, written.get(written.size() - 1));
    }
  }

  private void snapshot(SimServer server) {
    writeMore(1);
    cluster.await(server.node().snapshot()).close();
    cluster.run(100);
  }

  private static List<String> files(SimDisk disk, String suffix) {
    return disk.list().stream().filter(name -> name.endsWith(suffix)).toList();
  }

  private static void flipInSnapshot(SimServer server) {
    String name = files(server.snapshotDisk(), ".snapshot").get(0);
    server.snapshotDisk().flipBit(name, server.snapshotDisk().durableLength(name) / 2, 3);
  }

  private static boolean isDamaged(SimServer server) {
    return server.node().conditions().stream().anyMatch(HealthConditionKind.DAMAGED::is);
  }

  private SimServer replaceDiskOfAFollower() {
    SimServer follower = followers(cluster).get(0);
    follower.wipe();
    follower.start();
    cluster.runUntil("it has caught up", 30_000, () -> cluster.journal(follower.id()).equals(written));
    return follower;
  }

  /** Restarts the server to prove that no damage is left, since a start reads every file that the server needs. */
  private void restarts(SimServer server) {
    assertFalse(isDamaged(server));
    server.crash();
    cluster.await(server.start());
    writeMore(1);
    cluster.runUntil("it has all", 10_000, () -> cluster.journal(server.id()).equals(written));
  }

  @Test
  void aLeaderWithADamagedEntrySendsANewSnapshotInstead() {
    SimServer leader = start(0);
    leader.disk().flipBit(files(leader.disk(), ".log").get(0), 2_000, 1);

    replaceDiskOfAFollower();
    assertSame(leader, leader(cluster));
    assertTrue(reported.contains("log"));
    restarts(leader);
  }

  @Test
  void aLeaderWithADamagedSnapshotTakesAnother() {
    SimServer leader = start(0);
    snapshot(leader);
    snapshot(leader);
    flipInSnapshot(leader);

    replaceDiskOfAFollower();
    assertSame(leader, leader(cluster));
    assertTrue(reported.contains("snapshot"));
    restarts(leader);
  }

  @Test
  void aLeaderThatCannotRepairItselfHandsOverAndCountsNoMoreInTheMargin() {
    SimServer leader = start(0);
    leader.disk().flipBit(files(leader.disk(), ".log").get(0), 2_000, 1);
    leader.snapshotDisk().failWrites(true);

    replaceDiskOfAFollower();
    assertNotSame(leader, leader(cluster));
    cluster.run(5_000);
    ClusterStatus status = cluster.await(ClusterStatus.of(leader(cluster).node()));
    assertEquals(0, status.margin().orElseThrow());
    assertEquals(ClusterStatus.Health.AT_RISK, status.health());
    assertTrue(status.next().startsWith("Keep " + leader.id() + " running"), status::next);

    leader.snapshotDisk().failWrites(false);
    cluster.runUntil("it is repaired", 30_000, () -> !isDamaged(leader));
    restarts(leader);
  }

  @Test
  void theBackupAfterADamagedOneSucceeds() {
    SimServer leader = start(0);
    snapshot(leader);
    flipInSnapshot(leader);
    SnapshotStore.Reader first = cluster.await(leader.node().snapshot());
    Future<Buffer> damaged = first.read(0, 1 << 20);
    cluster.run(1_000);
    first.close();

    assertInstanceOf(CorruptLogException.class, damaged.cause());
    SnapshotStore.Reader second = cluster.await(leader.node().snapshot());
    assertEquals(second.size(), cluster.await(second.read(0, 1 << 20)).length());
  }

  /**
   * {@code file} and {@code where} choose a file and an offset in it, and count from the end if they are negative. The
   * offset "gone" deletes the file.
   */
  @ParameterizedTest
  @CsvSource({".log, 0, 5", ".log, 1, 900", ".log, -1, 10", ".log, -1, 60", ".log, 1, gone", ".log, -1, gone",
    "hard-state, 0, 20", "hard-state, 0, gone", "-copy, 0, 8200", "-copy, 0, gone",
    ".snapshot, 0, 3", ".snapshot, 0, 3000", ".snapshot, 0, -2", ".snapshot, 0, gone"})
  void theCheckFindsAndRepairsDamageThatNobodyNeedsYet(String suffix, int file, String where) {
    SimServer server = start(8_000);
    snapshot(server);
    writeMore(3);
    cluster.run(100);
    SimDisk disk = suffix.equals(".snapshot") ? server.snapshotDisk() : server.disk();
    List<String> names = files(disk, suffix);
    String name = names.get(Math.floorMod(file, names.size()));
    if (where.equals("gone")) {
      disk.lose(name);
    } else {
      disk.flipBit(name, Math.floorMod(Integer.parseInt(where), disk.durableLength(name)), 2);
    }

    cluster.runUntil("it is found", 10_000, () -> !reported.isEmpty());
    cluster.runUntil("it is repaired", 3_000, () -> !isDamaged(server));
    reported.clear();
    cluster.run(10_000);
    assertEquals(List.of(), reported);
    restarts(server);
  }

  @Test
  @Tag("full")
  void damageOnAllServersIsRepairedWhileCommandsGoOn() {
    start(10_000);
    int place = 0;
    for (SimServer server : cluster.servers()) {
      server.disk().flipBit(files(server.disk(), ".log").get(place++), 700, 0);
    }
    for (int second = 0; second < 15; second++) {
      writeMore(20);
      cluster.run(1_000);
    }
    List.copyOf(cluster.servers()).forEach(this::restarts);
  }

  /** Starts a single server. Returns a list that collects the times at which pieces of its log are checked. */
  private List<Long> startAlone() {
    List<Long> pieces = new ArrayList<>();
    cluster.plant(new Plant() {
      @Override
      public Log log(String server, Log log) {
        return new ForwardingLog(log) {
          @Override
          public Future<Long> check(long fromIndex, long maxBytes) {
            assertEquals(256 << 10, maxBytes);
            pieces.add(cluster.world().millis());
            return super.check(fromIndex, maxBytes);
          }
        };
      }
    }).limits(options -> options.setDiskCheckInterval(MINUTE).setSegmentBytes(4096)).start("a");
    return pieces;
  }

  @Test
  void theCheckKeepsItsRateWithEntriesThatAreLargerThanAPiece() {
    List<Long> pieces = startAlone();
    for (int i = 0; i < 3; i++) {
      write(cluster, i + "x".repeat(1_000_000));
    }
    cluster.runUntil("a check of all entries", 2 * MINUTE, () -> pieces.size() == 4);
    assertTrue(pieces.get(3) - pieces.get(1) >= 2_000, pieces::toString);
  }

  @Test
  void theCheckReadsOnePieceInEachPauseAndOnceInItsInterval() {
    List<Long> pieces = startAlone();
    writeMore(60);
    cluster.runUntil("a check", MINUTE, () -> !pieces.isEmpty());
    cluster.run(2 * MINUTE - 1_000);

    assertEquals(2 * files(cluster.server("a").disk(), ".log").size(), pieces.size());
    for (int i = 1; i < pieces.size(); i++) {
      assertTrue(pieces.get(i) - pieces.get(i - 1) >= 249, pieces::toString);
    }
  }
}
