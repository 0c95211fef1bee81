package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.StatePairs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends random requests with every method to the routes of three servers, under faults and with little memory, and
 * checks that each status tells the truth. A seed fixes the limits, the requests and the faults, but not the timing.
 */
class RandomRoutesTest {

  private static final int MAX_ADDITIONAL_SEEDS = 60;

  private final StatePairs<RouteStates.Moment> pairs = RouteStates.declare();
  private final Map<Integer, Integer> statuses = new TreeMap<>();

  @Test
  @Tag("full")
  void eachStatusTellsWhetherTheCommandWasApplied() {
    Depth.seeds(Depth.seedCount(3, 20)).forEach(this::play);
    pairs.check(MAX_ADDITIONAL_SEEDS, this::play);

    System.out.println("Statuses: " + statuses);
    assertTrue(statuses.keySet().containsAll(List.of(200, 204, 422, 503, 504)), "too few outcomes: " + statuses);
  }

  private void play(long seed) {
    try {
      new RouteRun(seed, pairs).play().forEach(attempt -> statuses.merge(attempt.status, 1, Integer::sum));
    } catch (AssertionError failure) {
      throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
    }
  }
}
