package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.sim.IdleGroup;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs many more seeds of the simulations that have their own checks. */
@Timeout(3600)
class FieldTrial {

  private static final long SEEDS = 1_000;

  @Test
  void troublesOfTheField() {
    Seeds.check("FieldTest", SEEDS, seed -> FieldRun.run(seed, Plant.NONE));
  }

  @Test
  void optionsAndSizesAtTheirLimits() {
    Seeds.check("ExtremesTest", SEEDS, seed -> ExtremeRun.run(seed, Plant.NONE));
  }

  @Test
  void idleGroups() {
    Seeds.check("SpecialRunsTest", SEEDS, seed -> IdleGroup.run(seed, Plant.NONE));
  }

  @Test
  void serversThatLeaveTogether() {
    Seeds.check("SpecialRunsTest", SEEDS, seed -> Exodus.run(seed, Plant.NONE));
  }
}
