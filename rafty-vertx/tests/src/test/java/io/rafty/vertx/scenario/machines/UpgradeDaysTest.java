package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Tally;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Servers restart with the old or the new version of an application at random, while clients send old commands, new
 * commands and garbage. No linearizable read may miss an acknowledged command, and all servers must recover once they
 * are all upgraded.
 */
@Simulated
class UpgradeDaysTest {

  private static final long FROM = Depth.firstSeed("rafty.sim.from");
  private static final long DAYS = Depth.seedCount(2, 6);
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final List<String> COMMANDS = List.of("1", "2", "10", "garbage");

  private static final class Day {

    private final SplittableRandom dice;
    private final SimCluster cluster;
    private final NoAlarm noAlarm = new NoAlarm();
    private long acknowledged;
    private long lacking;
    private int stopped;

    Day(long seed) {
      dice = new SplittableRandom(seed);
      cluster = SimCluster.of(seed).machines(() -> new Tally(1 + dice.nextInt(2))).watch(noAlarm)
        .limits(options -> options.setSessionTimeout(3_600_000)
          .setSnapshots(options.getSnapshots().setLogBytes(dice.nextInt(3) * 400L)));
      if (seed % 2 == 0) {
        cluster.onDatabases();
      }
      cluster.start(IDS.toArray(String[]::new));
    }

    private SimServer any() {
      return cluster.server(IDS.get(dice.nextInt(IDS.size())));
    }

    private void hour() {
      cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
      cluster.run(dice.nextInt(2_000));
      for (int i = dice.nextInt(5); i >= 0; i--) {
        String command = COMMANDS.get(dice.nextInt(COMMANDS.size()));
        cluster.request(any().id(), command).onSuccess(sum -> acknowledged = Math.max(acknowledged, number(sum)));
      }
      cluster.run(dice.nextInt(200));
      long before = acknowledged;
      any().node().read(Buffer.buffer()).onSuccess(sum -> lacking = Math.max(lacking, before - number(sum)));
      cluster.run(dice.nextInt(200));
      stopped += (int) cluster.servers().stream().filter(each -> each.state().note().contains("newer version")).count();
      switch (dice.nextInt(6)) {
        case 0, 1 -> any().kill();
        case 2 -> any().crash();
        case 3 -> cluster.isolate(any().id());
        default -> cluster.heal();
      }
    }

    private static long number(Buffer sum) {
      return Long.parseLong(sum.toString());
    }

    private void end() {
      cluster.heal();
      cluster.machines(() -> new Tally(2));
      cluster.servers().forEach(SimServer::kill);
      cluster.servers().forEach(SimServer::start);
      cluster.run(20_000);
      List<Long> sums = IDS.stream()
        .map(id -> number(cluster.await(cluster.server(id).node().read(Buffer.buffer())))).distinct().toList();
      assertEquals(1, sums.size(), sums::toString);
      assertTrue(sums.get(0) >= acknowledged);
      assertEquals(0, lacking, "a read lacked acknowledged commands");
      noAlarm.check();
    }
  }

  @Test
  void anOldServerStopsInsteadOfDiverging() {
    int stopped = 0;
    for (long seed = FROM; seed < FROM + DAYS; seed++) {
      Day day = new Day(seed);
      for (int hour = 0; hour < 60; hour++) {
        day.hour();
      }
      day.end();
      stopped += day.stopped;
    }
    assertTrue(stopped > 0, "no old server ever met a new command");
  }
}
