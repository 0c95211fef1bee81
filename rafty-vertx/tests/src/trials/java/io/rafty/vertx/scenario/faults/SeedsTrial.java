package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.Depth;
import io.rafty.vertx.scenario.shared.SharedDataTest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs seeds beyond those of the regular tests, for ten minutes or {@code -Drafty.sim.seconds=N}, from {@code
 * -Drafty.sim.from=S} on.
 */
class SeedsTrial {

  private static final long SECONDS = Long.getLong("rafty.sim.seconds", 600);
  private static final long FROM = Long.getLong("rafty.sim.from", 10_000);
  private static final long SHARED = Depth.seedCount(200);

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noSeedBreaksAnything() {
    SimulatorTest.runSeeds(FROM, SECONDS);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void everyPromiseOfSharedDataIsKept() {
    SharedDataTest.checkGuarantees(FROM, SHARED);
  }
}
