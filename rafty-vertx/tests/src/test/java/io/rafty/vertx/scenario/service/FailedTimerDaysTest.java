package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.scenario.service.Seats.Kind;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Schedules, replaces and cancels failing timers under faults. After the fix, each remaining timer runs once. */
@Simulated
class FailedTimerDaysTest {

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final int ROUNDS = 120;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(2, 10, 200));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noTimerIsLostOrRunTwice(int seed) {
    Seats seats = new Seats(seed);
    SimCluster cluster = seats.cluster;
    RandomGenerator dice = cluster.world().split("seats");
    cluster.limits(options -> options.setSessionTimeout(600_000)
      .setSnapshots(new SnapshotOptions().setLogBytes(2_000)));
    cluster.start("a", "b", "c").run(5_000);
    for (int round = 0; round < ROUNDS; round++) {
      act(seats, cluster.server(IDS.get(dice.nextInt(IDS.size()))), dice);
      cluster.run(dice.nextBoolean() ? dice.nextInt(10) : dice.nextInt(1_500));
    }
    cluster.heal();
    cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
    cluster.run(30_000);
    Map<Integer, Kind> held = seats.look().held();
    boolean isTypePaused = seats.failures.stream().filter(Kind.LOOPS::equals).count() > 1;
    if (!isTypePaused) {
      assertFalse(held.containsValue(Kind.WORKS), held::toString);
      assertTrue(held.isEmpty() || seats.condition().contains("(" + held.size() + ", "), held + seats.condition());
    }

    seats.deployFix();
    if (isTypePaused) {
      // a postponed timer may have timed out on the old code, after the first servers had restarted
      seats.deployFix();
    }
    cluster.run(10_000);
    assertEquals(Map.of(), seats.look().held());
    assertEquals(List.of(), seats.look().strays());
    assertEquals("", seats.condition());
  }

  private static void act(Seats seats, SimServer server, RandomGenerator dice) {
    if (!server.running()) {
      server.start();
      return;
    }
    int seat = dice.nextInt(20);
    int delay = dice.nextInt(3) * dice.nextInt(1_000);
    switch (dice.nextInt(16)) {
      case 0 -> server.kill();
      case 1 -> server.crash();
      case 2 -> seats.cluster.isolate(server.id());
      case 3, 4, 5 -> seats.cluster.heal();
      case 6, 7 -> server.node().transferLeadership(server.id());
      case 8, 9 -> seats.send(server, new Seats.Cancel(seat));
      case 10, 11 -> seats.send(server, new Seats.Hold(seat, 2, Kind.WORKS, delay));
      case 12 -> seats.send(server, new Seats.Hold(seat, 1, dice.nextInt(6) == 0 ? Kind.LOOPS : Kind.THROWS, delay));
      default -> seats.send(server, new Seats.Hold(seat, 3, Kind.THROWS, delay));
    }
  }
}
