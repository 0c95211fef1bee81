package io.rafty.vertx.sim;

import org.junit.jupiter.api.Test;

/** Runs {@code -Drafty.sim.extreme.seeds=N} seeds of {@link ExtremeRun}. */
class ExtremesTest {

  @Test
  void aClusterWorksWithAllOptionsAndSizesThatAreAllowed() {
    Seeds.check("ExtremesTest", Long.getLong("rafty.sim.extreme.seeds", 20), seed -> ExtremeRun.run(seed, Plant.NONE));
  }
}
