package io.rafty.vertx.cluster;

import io.rafty.vertx.Depth;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs {@code -Drafty.seeds=N} seeds, from {@code -Drafty.fleet.from=S} on, of each {@link Ordeal} or of {@code
 * -Drafty.fleet.ordeals=CROWD,STORM}.
 */
class FleetTrial {

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noSeedBreaksAGuarantee() {
    System.out.println(FleetSeeds.run(System.getProperty("rafty.fleet.ordeals", "all"),
      Depth.firstSeed("rafty.fleet.from"), Depth.seedCount(1000)));
  }
}
