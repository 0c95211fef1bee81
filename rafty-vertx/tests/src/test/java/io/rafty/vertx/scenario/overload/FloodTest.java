package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.BatchRules;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.FloodRun;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeded runs with faults during floods of requests: {@code -Drafty.seeds=N}. */
@Simulated
@Tag("full")
class FloodTest {

  private static final int CI_SEEDS = 30;
  private static final long SEEDS = Depth.seedCount(CI_SEEDS, 300);
  private static final List<String> EXPECTED = List.of("commands that succeeded", "reads that succeeded",
    "commands with unknown outcome", "commands rejected: OVERLOADED", "commands rejected: NO_LEADER",
    "commands rejected: STOPPED", "commands that come again after they were applied", BatchRules.BATCHES,
    BatchRules.PARTIAL_RESPONSES, BatchRules.REJECTIONS);

  @Test
  void callersAreToldTheTruthAboutTheirRequests() {
    AtomicReference<Coverage> sum = new AtomicReference<>(new Coverage());

    Seeds.check("FloodTest", SEEDS, seed -> sum.accumulateAndGet(FloodRun.run(seed, Plant.NONE), Coverage::plus));

    if (SEEDS >= CI_SEEDS && Long.getLong("rafty.sim.seed") == null) {
      assertTrue(sum.get().names().containsAll(EXPECTED), () -> "some of " + EXPECTED + " never occurred:\n" + sum);
    }
  }

  @Test
  void callersAreToldTheTruthWhenTheLeaderIsLost() {
    Seeds.check("FloodTest", SEEDS / 2, seed -> FloodRun.runWithLostLeaders(seed, Plant.NONE));
  }

  @Test
  void callersAreToldTheTruthWhenDifferentCommandsHaveTheSameKey() {
    AtomicReference<Coverage> sum = new AtomicReference<>(new Coverage());

    Seeds.check("FloodTest", SEEDS / 3,
      seed -> sum.accumulateAndGet(FloodRun.runWithReusedKeys(seed, Plant.NONE), Coverage::plus));

    if (SEEDS >= CI_SEEDS && Long.getLong("rafty.sim.seed") == null) {
      assertTrue(sum.get().names().contains("commands rejected: KEY_REUSED"), () -> "no key was reused:\n" + sum);
    }
  }
}
