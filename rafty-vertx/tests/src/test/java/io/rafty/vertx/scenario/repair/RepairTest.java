package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A server with a bad copy of the data moves that copy aside and joins again, provided that the other servers can
 * commit without this server.
 */
@Simulated
class RepairTest extends Story {

  private final SimCluster cluster = newCluster().repairing();
  private final RandomGenerator random = new SplittableRandom(1);
  private final List<String> written = new ArrayList<>();

  private SimServer start(boolean databases, String... ids) {
    if (databases) {
      cluster.onDatabases();
    }
    cluster.start(ids.length == 0 ? new String[] {"a", "b", "c"} : ids);
    writeMore();
    return followers(cluster).get(0);
  }

  private void writeMore() {
    for (int i = 0; i < 5; i++) {
      written.add("c" + written.size());
      write(cluster, written.get(written.size() - 1));
    }
    cluster.run(300);
  }

  private void snapshots(SimServer server) {
    for (int i = 0; i < 2; i++) {
      writeMore();
      cluster.await(server.node().snapshot()).close();
    }
    cluster.run(300);
  }

  private static List<String> aside(SimServer server) {
    return server.disk().list().stream().filter(name -> name.startsWith("aside-")).toList();
  }

  private void heals(SimServer server, ServerId before) {
    heals(server, before, ClusterStatus.Health.WELL);
  }

  private void heals(SimServer server, ServerId before, ClusterStatus.Health health) {
    cluster.runUntil(server.id() + " votes again", 30_000, () -> !server.serverId().equals(before) && server.running()
      && server.state().configuration().member(server.serverId()).filter(self -> self.role().votes()).isPresent());
    writeMore();
    assertEquals(String.join(" ", written), cluster.await(server.node().readLocal(Buffer.buffer())).toString());
    assertEquals(health, cluster.await(ClusterStatus.of(server.node())).health());
  }

  private void damage(SimServer server, String how) {
    server.crash();
    switch (how) {
      case "entry" -> server.flipBit(random).orElseThrow();
      case "snapshot" -> server.flipSnapshotBit(random).orElseThrow();
      case "no snapshot" -> server.snapshotDisk().list().forEach(server.snapshotDisk()::lose);
      case "no log" -> server.disk().list().forEach(server.disk()::lose);
      case "no hard state" -> List.of("hard-state", "hard-state-copy").forEach(server.disk()::lose);
      default -> throw new IllegalArgumentException(how);
    }
  }

  @ParameterizedTest
  @CsvSource({"entry, false", "snapshot, false", "no snapshot, false", "no log, false", "no hard state, false",
    "entry, true", "no snapshot, true", "no log, true", "no hard state, true"})
  void aServerThatCannotStartWithItsDataJoinsAgain(String how, boolean databases) {
    SimServer server = start(databases);
    snapshots(server);
    ServerId before = server.serverId();
    damage(server, how);

    cluster.await(server.start());
    heals(server, before);
    server.crash();
    cluster.await(server.start());
    heals(server, before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"hard-state.*", "\\d+\\.log"})
  void aRepairThatWasKilledWhileItMovedTheFilesContinuesOnlyWithALeader(String movedFiles) {
    SimServer server = start(false);
    snapshots(server);
    ServerId before = server.serverId();
    damage(server, "snapshot");
    server.start();
    cluster.runUntil("the files have moved", 5_000,
      () -> server.disk().list().stream().noneMatch(name -> name.matches(movedFiles)));
    cluster.servers().forEach(SimServer::kill);
    assertTrue(server.disks().isPartlySetAside() && server.disks().hasSnapshots());

    Future<?> withoutLeader = server.start();
    cluster.runUntil("the start has ended", 60_000, withoutLeader::isComplete);
    assertTrue(withoutLeader.failed() && server.disks().hasSnapshots());

    cluster.servers().forEach(SimServer::start);
    heals(server, before);
  }

  @Test
  void aServerWhoseLogIsWholeStartsWithoutItsDamagedSnapshotAndWithoutAnyOther() {
    cluster.start("a");
    writeMore();
    SimServer alone = cluster.server("a");
    cluster.await(alone.node().snapshot()).close();
    ServerId before = alone.serverId();
    damage(alone, "snapshot");

    cluster.await(alone.start());
    writeMore();
    assertEquals(written, cluster.journal("a"));
    assertEquals(before, alone.serverId());
    assertTrue(alone.snapshotDisk().list().get(0).startsWith("../aside-1/snapshots/"));
  }

  @Test
  void theFilesOfABadCopyAreKept() {
    SimServer server = start(false);
    damage(server, "entry");
    List<String> files = server.disk().list();
    cluster.await(server.start());
    assertEquals(files.stream().map(name -> "aside-1/" + name).toList(), aside(server));
  }

  @Test
  void aServerWithoutPeersFindsTheOthersInWhatIsLeftOfItsLog() {
    SimServer server = start(false);
    ServerId before = server.serverId();
    server.crash();
    server.disk().flipBit("0000000000000000001.log", 600, 0);
    server.seeds(List.of());
    cluster.await(server.start());
    heals(server, before);
  }

  @Test
  void aServerThatHasSetItsDataAsideFoundsNoClusterAfterACrash() {
    SimServer server = start(false);
    ServerId before = server.serverId();
    damage(server, "entry");
    server.start();
    cluster.runUntil("its folder is empty", 5_000, () -> server.disk().list().contains("repair-done"));
    server.kill();
    List<SimServer> others = cluster.servers().stream().filter(other -> other != server).toList();
    others.forEach(SimServer::pause);
    server.seeds(List.of());
    server.start();
    cluster.run(10_000);
    assertTrue(server.state().note().startsWith("this server has quarantined its data, and is waiting for the leader"),
      server.state().note());

    others.forEach(SimServer::resume);
    heals(server, before);
  }

  @Test
  void aRunningWitnessHasNoStateToRepairItsLogWith() {
    cluster.limits(options -> options.setDiskCheckInterval(2_000).setWitness(options.getNodeId().equals("c")));
    start(false);
    SimServer witness = cluster.server("c");
    ServerId before = witness.serverId();
    witness.disk().flipBit("0000000000000000001.log", 600, 0);

    cluster.runUntil("it has a new life", 20_000, () -> !aside(witness).isEmpty());
    cluster.run(5_000);
    assertNotEquals(before, witness.serverId());
    assertEquals(ClusterStatus.Health.WELL, cluster.await(ClusterStatus.of(witness.node())).health());
  }

  @Test
  void theLossOfTheNewestFileIsNoticedAfterACrash() {
    cluster.limits(options -> options.setSegmentBytes(1 << 20));
    SimServer server = start(false);
    for (int i = 0; i < 3; i++) {
      written.add(i + "x".repeat(400_000));
      write(cluster, written.get(written.size() - 1));
    }
    cluster.run(500);
    ServerId before = server.serverId();
    server.crash();
    server.disk().lose(server.disk().list().get(1));

    cluster.await(server.start());
    heals(server, before);
  }

  @Test
  void twoDamagedServersOfThreeBothKeepTheirData() {
    start(false);
    List<SimServer> both = followers(cluster);
    both.forEach(server -> damage(server, "entry"));
    List<Future<Void>> starts = both.stream().map(SimServer::start).toList();
    cluster.run(15_000);

    starts.forEach(start -> assertInstanceOf(CorruptLogException.class, start.cause()));
    both.forEach(server -> assertEquals(List.of(), aside(server)));
  }

  @Test
  void twoOfFiveAreRepairedOneAfterTheOther() {
    start(false, "a", "b", "c", "d", "e");
    List<SimServer> both = followers(cluster).subList(0, 2);
    List<ServerId> before = both.stream().map(SimServer::serverId).toList();
    both.forEach(server -> damage(server, "entry"));
    both.forEach(SimServer::start);

    cluster.runUntil("both have begun", 30_000, () -> both.stream().noneMatch(server -> aside(server).isEmpty()));
    assertTrue(both.stream().anyMatch(server -> server.durableIndex() > written.size()));
    cluster.run(5_000);
    // the health is AT_RISK, because two repairs for the same cause need an operator's attention
    heals(both.get(0), before.get(0), ClusterStatus.Health.AT_RISK);
    heals(both.get(1), before.get(1), ClusterStatus.Health.AT_RISK);
    assertEquals(2, cluster.await(ClusterStatus.of(both.get(0).node())).margin().orElseThrow());
  }

  @Test
  void aSecondDamageInARowEndsTheServer() {
    SimServer server = start(false);
    ServerId before = server.serverId();
    damage(server, "entry");
    server.start();
    heals(server, before);
    damage(server, "entry");
    Future<Void> second = server.start();
    cluster.run(1_000);

    assertInstanceOf(CorruptLogException.class, second.cause());
    assertFalse(aside(server).stream().anyMatch(name -> name.startsWith("aside-2")));
  }

  @Test
  void withoutSelfRepairADamagedServerDoesNotStart() {
    SimServer server = start(false);
    damage(server, "entry");
    server.options(options -> options.setSelfRepair(false));
    Future<Void> start = server.start();
    cluster.run(1_000);
    assertInstanceOf(CorruptLogException.class, start.cause());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOperatorHasARunningServerTakeTheLeadersState(boolean databases) {
    SimServer follower = start(databases);
    for (SimServer server : List.of(follower, leader(cluster))) {
      ServerId before = server.serverId();
      cluster.await(follower.node().repair(server.id()));
      heals(server, before);
      assertFalse(server.node().ended().isComplete());
      assertEquals(databases ? 1 : 0, server.disks().database().restores());
    }
  }

  @Test
  void aSecondOrderWaitsForTheFirstRepair() {
    start(false);
    List<SimServer> both = followers(cluster);
    List<ServerId> before = both.stream().map(SimServer::serverId).toList();
    List<Future<Void>> orders = both.stream().map(server -> leader(cluster).node().repair(server.id())).toList();
    cluster.runUntil("both orders have ended", 10_000, () -> {
      assertTrue(both.stream().anyMatch(server -> server.state().lastIndex() > written.size()));
      return orders.stream().allMatch(Future::isComplete);
    });

    orders.forEach(cluster::await);
    cluster.run(3_000);
    heals(both.get(0), before.get(0));
    heals(both.get(1), before.get(1));
  }

  @Test
  void theOrderIsRefusedWhileTheOthersNeedTheServer() {
    SimServer server = start(false);
    ServerId before = server.serverId();
    followers(cluster).get(1).kill();
    cluster.run(2_000);
    Future<Void> order = server.node().repair(server.id());
    writeMore();
    cluster.run(3_000);

    assertTrue(assertInstanceOf(RejectedException.class, order.cause()).getMessage()
      .contains("have no up-to-date quorum without"));
    assertEquals(before, server.serverId());
    assertNotEquals(0, server.state().lastApplied());
  }
}
