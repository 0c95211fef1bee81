package io.rafty.vertx.scenario.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.OperatorRun;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code -Drafty.seeds=N} seeds of {@link OperatorRun}. */
@Simulated
@Tag("full")
class FollowedAdviceTest {

  private static final List<String> EXPECTED = List.of("entries skipped", "skips repeated", "fixes deployed",
    "folders moved aside", "old folders started", "clusters made by mistake", "restores", "restores on all servers",
    "recoveries", "copies of a database");

  @Test
  void whoeverFollowsTheAdviceLosesNothingAndGetsAWorkingCluster() {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    Seeds.check("FollowedAdviceTest", Depth.seedCount(16, 16, 100),
      seed -> seen.addAll(OperatorRun.run(seed, Plant.NONE).names()));
    if (Long.getLong("rafty.sim.seed") == null) {
      assertEquals(List.of(), EXPECTED.stream().filter(event -> !seen.contains(event)).toList(), "never happened");
    }
  }
}
