package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.NodeStates;
import io.rafty.vertx.sim.Pressure;
import io.rafty.vertx.sim.Pressure.Aim;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SimRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the simulator under {@link Pressure}, until all pairs of {@link NodeStates} have occurred. */
@Simulated
@Tag("full")
class PressureTest {

  private static final long SEEDS = Depth.seedCount(12, 200);
  /** How many additional seeds may aim at a missing pair, in each of its two orders. */
  private static final int MAX_ATTEMPTS = Integer.getInteger("rafty.sim.pressure.attempts", 100);

  @Test
  void noInvariantDependsOnWhichStatesOverlap() {
    Seeds.check("PressureTest", SEEDS, seed -> SimRun.underPressure(seed).run());
    NodeStates.PAIRS.check(MAX_ATTEMPTS * Aim.COUNT, seed -> {
      Aim aim = Aim.of(seed);
      if (NodeStates.isMissing(aim.first(), aim.second())) {
        Seeds.check("PressureTest", seed, 1, each -> SimRun.underPressure(each).run());
      }
    });
  }

  /** Plays one seed, for a planted bug. */
  static void playSeed(long seed) {
    SimRun.underPressure(seed).run();
  }
}
