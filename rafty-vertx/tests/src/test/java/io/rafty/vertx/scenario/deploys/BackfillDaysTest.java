package io.rafty.vertx.scenario.deploys;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays {@link BackfillRun}: more seeds with {@code -Drafty.seeds=1000}. */
@Simulated
@Tag("full")
class BackfillDaysTest {

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(1, 6, 100));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachEntryThatExistsThroughoutIsVisitedOnce(int seed) {
    BackfillRun.run(seed);
  }

  /** In this seed, a command clears the map before the first step of the backfill is committed. */
  @Test
  void aBackfillOfAnEmptiedMapEndsWithoutAVisit() {
    BackfillRun.run(97_004_356);
  }
}
