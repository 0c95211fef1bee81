package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.IdleGroup;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Seeded runs of situations that random faults seldom produce. {@code -Drafty.seeds=N} sets the number of
 * seeds for each kind of run.
 */
@Simulated
class SpecialRunsTest {

  private static final long SEEDS = Depth.seedCount(4, 10);

  @Test
  void anIdleGroupReplacesItsLeadersSoonAndReadsNothingStale() {
    Seeds.check("SpecialRunsTest", SEEDS, seed -> IdleGroup.run(seed, Plant.NONE));
  }

  @Test
  void allServersMayLeaveTogether() {
    Seeds.check("SpecialRunsTest", 4 * SEEDS, seed -> Exodus.run(seed, Plant.NONE));
  }
}
