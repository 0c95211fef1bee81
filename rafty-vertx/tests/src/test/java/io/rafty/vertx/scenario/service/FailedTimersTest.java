package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.service.Seats.Cancel;
import io.rafty.vertx.scenario.service.Seats.Count;
import io.rafty.vertx.scenario.service.Seats.Hold;
import io.rafty.vertx.scenario.service.Seats.Kind;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.tool.SimulatedTool;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A timer whose handler fails is kept until a fix runs it. */
@Simulated
class FailedTimersTest {

  private final Seats seats = new Seats(5);
  private final SimCluster cluster = seats.cluster;

  private void start() {
    cluster.start("a", "b", "c").run(5_000);
    seats.lead("a");
  }

  private void hold(int seat, Kind kind) {
    seats.request(new Hold(seat, 1, kind, 100));
    cluster.run(5_000);
  }

  private void assertAllReleased() {
    assertEquals(Map.of(), seats.look().held());
    assertEquals(List.of(), seats.look().strays());
    assertEquals("", seats.condition());
  }

  @Test
  void eachNewLeaderTriesItOnceAndADeployOfTheFixRunsIt() {
    start();
    hold(1, Kind.THROWS);
    cluster.run(20 * 60_000);
    assertEquals(1, seats.failures.size());
    assertTrue(seats.hasSentMark());
    for (String id : List.of("b", "c", "a")) {
      int before = seats.failures.size();
      seats.lead(id);
      cluster.run(60_000);
      assertEquals(before + 1, seats.failures.size());
      assertEquals(List.of("timer-failed"),
        seats.leader().node().conditions().stream().map(NodeCondition::kind).toList());
      assertTrue(seats.condition().contains("(1, the oldest is 'seat 1')"), seats.condition());
      assertEquals(ClusterStatus.Health.WELL, cluster.await(ClusterStatus.of(seats.leader().node())).health());
    }
    seats.deployFix();
    assertAllReleased();
  }

  @Test
  void anIdleLeaderWritesTheMarkToo() {
    cluster.limits(options -> options.setIdleSlowdown(20));
    start();
    seats.request(new Hold(1, 1, Kind.THROWS, 30_000));
    cluster.run(31_000);
    assertTrue(seats.hasSentMark());
  }

  @Test
  void aTimerThatTookTooLongIsTriedOnlyAfterARestart() {
    start();
    hold(1, Kind.LOOPS);
    cluster.run(20 * 60_000);
    List.of("b", "c", "a").forEach(seats::lead);
    assertEquals(1, seats.failures.size());
    assertTrue(seats.condition().contains("took too long (1)"), seats.condition());

    seats.restart(cluster.server("b"));
    seats.lead("b");
    assertEquals(2, seats.failures.size());
    cluster.run(20 * 60_000);
    List.of("c", "a", "b").forEach(seats::lead);
    assertEquals(2, seats.failures.size());

    seats.deployFix();
    assertAllReleased();
  }

  @Test
  void aSingleServerRunsBothKindsAfterItsRestart() {
    cluster.start("a").run(5_000);
    hold(1, Kind.LOOPS);
    hold(2, Kind.THROWS);
    seats.deployFix();
    assertAllReleased();
  }

  @Test
  void theMarkIsWrittenAlthoughAMemberIsDown() {
    start();
    cluster.server("c").kill();
    hold(1, Kind.THROWS);
    assertTrue(seats.hasSentMark());
    assertEquals(1, seats.failures.size());
  }

  @Test
  void cancelingOrReplacingEndsIt() {
    start();
    hold(1, Kind.THROWS);
    hold(2, Kind.LOOPS);
    seats.request(new Cancel(1));
    seats.request(new Hold(2, 1, Kind.WORKS, 60_000));
    seats.lead("b");
    assertEquals("", seats.condition());
    assertEquals(Map.of(2, Kind.WORKS), seats.look().held());
    cluster.run(60_000);
    seats.deployFix();
    assertAllReleased();
    assertEquals(2, seats.failures.size());
  }

  @Test
  void aCommandFailedExceptionEndsIt() {
    start();
    hold(1, Kind.REFUSES);
    assertFalse(seats.condition().isEmpty());
    seats.deployFix();
    assertEquals("", seats.condition());
    assertEquals(Map.of(1, Kind.REFUSES), seats.look().held());
  }

  @Test
  void aRepeatingTimerGoesOnAfterTheFix() {
    start();
    hold(1, Kind.REPEATS);
    assertEquals(0, seats.look().rounds());
    seats.deployFix();
    int rounds = seats.look().rounds();
    cluster.run(10_000);
    assertEquals(10, seats.look().rounds() - rounds, 1);
    assertEquals("", seats.condition());
  }

  @Test
  void aBackupKeepsIt() {
    start();
    hold(1, Kind.THROWS);
    hold(2, Kind.LOOPS);
    SimulatedTool tool = new SimulatedTool(cluster);
    SimulatedTool.Saved backup = tool.backup(seats.leader());
    cluster.servers().forEach(SimServer::kill);
    seats.fix();
    tool.restore(backup, cluster.server("a"));
    cluster.server("a").seeds(List.of());
    cluster.server("a").start();
    cluster.run(30_000);
    assertAllReleased();
  }

  @Test
  void timersThatAllTakeTooLongStopTheLeaderOnlyEveryTenMinutes() {
    start();
    seats.request(new Hold(0, 500, Kind.LOOPS, 100));
    cluster.run(35 * 60_000);
    assertEquals(5, seats.failures.size(), "two at first, and one after each 10 minutes");
    assertEquals(500, seats.request(new Count()));
    seats.fix();
    cluster.servers().forEach(SimServer::kill);
    cluster.servers().forEach(SimServer::start);
    cluster.run(10_000);
    assertAllReleased();
  }

  @Test
  void retriesThatTakeTooLongHoldBackNoOtherTimerOfTheirType() {
    cluster.start("a").run(5_000);
    for (int seat = 1; seat <= 4; seat++) {
      hold(seat, Kind.LOOPS);
      cluster.run(11 * 60_000);
    }
    seats.restart(cluster.server("a"));
    cluster.run(5_000);
    assertEquals(6, seats.failures.size(), "the retries pause after the second timeout");

    hold(5, Kind.WORKS);
    assertEquals(Set.of(1, 2, 3, 4), seats.look().held().keySet());
  }

  @Test
  @Tag("full")
  void aHundredThousandOfThemBlockNothing() {
    int all = 100_000;
    start();
    for (int first = 0; first < all; first += 500) {
      seats.request(new Hold(first, 500, Kind.THROWS, 10_000));
    }
    cluster.run(30_000);
    assertEquals(all, seats.failures.size());
    assertTrue(seats.condition().contains("(100000, "), seats.condition());

    cluster.await(seats.leader().node().transferLeadership("b"));
    long index = seats.leader().state().lastApplied();
    assertEquals(all, seats.request(new Count()));
    assertTrue(seats.failures.size() - all < 2_000, seats.failures.size() + " runs before the first command");
    cluster.run(60_000);
    assertEquals(2 * all, seats.failures.size());
    assertTrue(seats.leader().state().lastApplied() - index < 1_000, "a retry that fails again writes no entry");

    seats.fix();
    seats.restart(cluster.server("c"));
    cluster.await(seats.leader().node().transferLeadership("c"));
    for (int left = all; left > 0; ) {
      int before = left;
      left = seats.request(new Count());
      assertTrue(before - left < 2_000, before - left + " timers ran between two commands");
    }
    cluster.run(1_000);
    assertAllReleased();
  }
}
