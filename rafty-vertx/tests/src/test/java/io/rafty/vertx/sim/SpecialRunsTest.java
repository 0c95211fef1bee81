package io.rafty.vertx.sim;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import org.junit.jupiter.api.Test;

/** Seeded runs that a cluster under random faults seldom gets into: {@code -Drafty.sim.special.seeds=N} of each. */
@Simulated
class SpecialRunsTest {

  private static final long SEEDS = Depth.of("rafty.sim.special.seeds", 4, 10);

  @Test
  void anIdleGroupReplacesItsLeadersSoonAndReadsNothingStale() {
    Seeds.check("SpecialRunsTest", SEEDS, seed -> IdleGroup.run(seed, Plant.NONE));
  }

  @Test
  void allServersMayLeaveTogether() {
    Seeds.check("SpecialRunsTest", 4 * SEEDS, seed -> Exodus.run(seed, Plant.NONE));
  }
}
