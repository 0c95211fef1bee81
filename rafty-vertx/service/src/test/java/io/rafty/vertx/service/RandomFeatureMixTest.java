package io.rafty.vertx.service;

import io.rafty.vertx.Depth;
import io.rafty.vertx.StatePairs;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Uses all features of a service at the same time, so that each pair of {@link ServiceStates} occurs. Every result,
 * rejection, event and snapshot must agree with {@link DepotModel}. Run more seeds with {@code -Drafty.seeds=1000}.
 */
@Tag("full")
class RandomFeatureMixTest {

  private static final int MAX_ADDITIONAL_SEEDS = 1000;
  private static final StatePairs<ServiceStates.Observation> PAIRS = ServiceStates.newPairs();

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(1, 12, 150));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allServersAgreeWithTheModel(int seed) {
    new DepotRun(seed, PAIRS).play();
  }

  @AfterAll
  static void checkPairs() {
    PAIRS.check(MAX_ADDITIONAL_SEEDS, seed -> new DepotRun(seed, PAIRS).play());
  }
}
