package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.tool.SimulatedTool;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The servers a, b and c have a backup that contains the command "old". After the backup, they have acknowledged the
 * command "newer".
 */
@Simulated
class RestoredServerTest extends Story {

  private static final List<String> ALL = List.of("a", "b", "c");
  private static final String JOIN = "It joins that cluster by itself if it is a member. Otherwise, move this data";
  private static final String IF_SAME =
    "Only if that cluster was made from the same backup or from newer data, move this";

  private final SimCluster cluster = newCluster();
  private final SimulatedTool tool = new SimulatedTool(cluster);
  private SimulatedTool.Saved backup;

  @BeforeEach
  void begin() {
    cluster.start("a", "b", "c");
    write(cluster, "old");
    cluster.run(1_000);
    cluster.await(leader(cluster).node().transferLeadership("a"));
    backup = tool.backup(cluster.server("a"));
    write(cluster, "newer");
    cluster.run(500);
  }

  private Future<Void> start(String id, List<String> peers) {
    cluster.server(id).kill();
    cluster.server(id).seeds(peers);
    return cluster.server(id).start();
  }

  private void restore(String id) {
    tool.restore(backup, cluster.server(id));
  }

  private void stopAll() {
    cluster.servers().forEach(SimServer::kill);
  }

  private ClusterStatus status(String id) {
    return cluster.await(ClusterStatus.of(cluster.server(id).node()));
  }

  private String refusal(Future<?> start) {
    cluster.runUntil("a refusal", 20_000, start::failed);
    return start.cause().getMessage();
  }

  private void rejoins(String id, String... commands) {
    cluster.server(id).wipe();
    start(id, ALL);
    cluster.runUntil(id + " has the data", 20_000, () -> cluster.journal(id).equals(List.of(commands)));
  }

  @Test
  void aRestoredServerWithPeersDoesNotStartBesideAWorkingMajority() {
    restore("c");
    assertTrue(refusal(start("c", ALL)).contains(JOIN));
    rejoins("c", "old", "newer");
  }

  @Test
  void aRestoredServerWithoutPeersHearsTheLeaderBeforeItAcknowledgesAnything() {
    restore("c");
    cluster.await(start("c", List.of()));
    Future<Buffer> early = cluster.request("c", "to the wrong cluster");
    cluster.run(30_000);

    assertTrue(early.failed());
    assertEquals("Stopped: c was restored or recovered beside another cluster", status("c").headline());
    assertTrue(status("c").next().contains(JOIN));
    assertEquals("Works; the next loss stops it", status("a").headline());
    assertTrue(status("a").next().startsWith("This cluster works: keep its servers running."));
  }

  @ParameterizedTest(name = "with peers: {0}")
  @ValueSource(booleans = {false, true})
  void aRestoredServerWithSelfRepairJoinsTheWorkingMajority(boolean withPeers) {
    restore("c");
    cluster.repairing();
    cluster.await(start("c", withPeers ? ALL : List.of()));
    cluster.runUntil("c has the data", 20_000, () -> cluster.journal("c").equals(List.of("old", "newer")));
    cluster.run(3_000);
    assertEquals(ClusterStatus.Health.WELL, status("c").health());
  }

  @Test
  @Tag("full")
  void aRestoredServerWithSelfRepairKeepsWhatItHasAcknowledged() {
    List.of("a", "b").forEach(id -> cluster.server(id).pause());
    restore("c");
    cluster.repairing();
    start("c", List.of());
    cluster.run(3_000);
    cluster.await(cluster.request("c", "only here"));
    List.of("a", "b").forEach(id -> cluster.server(id).resume());
    cluster.run(30_000);
    assertEquals(List.of("old", "only here"), cluster.journal("c"));
  }

  @Test
  void aRecoveredServerGivesWayToTheRunningCluster() {
    tool.recover(cluster.server("c"));
    start("c", List.of());
    cluster.run(3_000);
    assertTrue(status("c").next().contains(JOIN));
  }

  @Test
  void theMajorityRestartsAllAtOnceBesideAServerThatHasGivenWay() {
    restore("c");
    start("c", List.of());
    cluster.run(3_000);
    start("a", ALL);
    start("b", List.of("c"));
    write(cluster, "later");
    assertEquals(List.of("old", "newer", "later"), cluster.journal(leader(cluster).id()));
  }

  @Test
  void aServerThatCompletesTheMajorityStartsAndTheRestoredOneStops() {
    cluster.server("b").kill();
    restore("c");
    cluster.run(3_000);
    cluster.await(start("c", List.of()));
    cluster.await(cluster.request("c", "meanwhile"));
    cluster.run(5_000);
    assertTrue(status("c").headline().endsWith("which has no leader now"));

    cluster.await(start("b", List.of("c")));
    cluster.run(5_000);
    assertFalse(cluster.server("c").state().isLeader());
    assertTrue(status("c").next().contains("may have acknowledged commands that the other cluster lacks: keep all"));
    assertFalse(status("c").next().contains("aside"));
  }

  @Test
  void afterADisasterARestoredServerServesWithinASecondAndKeepsTheOldServersOut() {
    stopAll();
    restore("c");
    start("c", ALL);
    cluster.runUntil("it leads", 1_000, () -> cluster.server("c").state().isLeader());

    for (Future<Void> old : List.of(start("a", ALL), start("b", ALL))) {
      assertTrue(refusal(old).contains("Keep this data folder"));
    }
    rejoins("a", "old");
    rejoins("b", "old");
    cluster.run(3_000);
    assertEquals(ClusterStatus.Health.WELL, status("a").health());
  }

  @Test
  void ofServersThatWereAllRestoredAndStartTogetherOneServes() {
    stopAll();
    ALL.forEach(this::restore);
    ALL.forEach(id -> start(id, ALL));
    cluster.run(5_000);

    List<String> others = ALL.stream().filter(id -> !cluster.server(id).state().isLeader()).toList();
    assertEquals(2, others.size());
    for (String id : others) {
      String note = cluster.server(id).state().note();
      assertTrue(note.contains("Restore or recover only one server") && note.contains(IF_SAME), note);
    }
    others.forEach(id -> rejoins(id, "old"));
  }

  @Test
  void ofRestoredServersThatStartInTurnTheFirstServes() {
    stopAll();
    ALL.forEach(this::restore);
    start("b", ALL);
    write(cluster, "anew");
    assertTrue(refusal(start("a", ALL)).contains(IF_SAME));
    assertTrue(refusal(start("c", ALL)).contains(IF_SAME));
  }

  @Test
  void aSurvivorIsNotToldToGiveUpItsDataForAnOlderBackup() {
    stopAll();
    restore("b");
    start("b", ALL);
    cluster.runUntil("the backup serves", 2_000, () -> cluster.server("b").state().isLeader());
    tool.recover(cluster.server("a"));

    String advice = refusal(start("a", ALL));
    assertFalse(advice.contains(JOIN), advice);
    assertTrue(advice.contains(IF_SAME) && advice.contains("Otherwise, keep all data folders"), advice);
    cluster.server("b").kill();
    start("a", ALL);
    rejoins("b", "old", "newer");
  }

  @Test
  void aRestoredServerWithoutPeersGivesWayToAnotherThatNamesIt() {
    stopAll();
    ALL.forEach(this::restore);
    start("a", ALL);
    cluster.server("b").wipe();
    start("b", List.of("a"));
    cluster.run(5_000);
    start("c", List.of());
    cluster.run(21_000);
    assertEquals("Stopped: c was restored or recovered beside another cluster", status("c").headline());
  }

  @Test
  void ofTwoRestoredServersThatMeetLateOneStopsAndKeepsItsFolder() {
    stopAll();
    cluster.isolate("a");
    for (String id : List.of("a", "b")) {
      restore(id);
      start(id, ALL);
    }
    cluster.run(60_000);
    cluster.heal();
    cluster.run(5_000);

    String other = leader(cluster).id().equals("a") ? "b" : "a";
    assertTrue(status(other).next().contains("keep all data folders"));
  }

  @Test
  void twoWorkingMajoritiesBothGoOnAndNeitherSaysThatItWorks() {
    restore("c");
    cluster.add("d", List.of("c"));
    cluster.partition(List.of("a", "b"), List.of("c", "d"));
    start("c", List.of());
    start("d", List.of("c"));
    cluster.run(10_000);
    cluster.heal();
    cluster.run(5_000);

    for (String id : List.of("a", "b", "c", "d")) {
      assertTrue(status(id).headline().matches("Two clusters: .* which has a leader too"), id);
      cluster.await(cluster.request(id, "at " + id));
    }
    cluster.server("a").kill();
    cluster.server("b").kill();
    cluster.run(5_000);
    assertEquals("Works; the next loss stops it", status("d").headline());
  }
}
