package io.rafty.vertx.scenario.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.BatchRules;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code -Drafty.seeds=N} seeds of {@link ExtremeRun}. */
@Simulated
@Tag("full")
class ExtremesTest {

  @Test
  void aClusterWorksWithAllOptionsAndSizesThatAreAllowed() {
    Seeds.check("ExtremesTest", Depth.seedCount(6, 100),
      seed -> ExtremeRun.run(seed, Plant.NONE));
  }

  @Test
  void eachCommandOfABatchGetsItsResultWhateverItsSize() {
    AtomicLong partialResponses = new AtomicLong();

    Seeds.check("ExtremesTest", Depth.seedCount(6, 100), seed ->
      partialResponses.addAndGet(ExtremeRun.runWithBursts(seed, Plant.NONE).of(BatchRules.PARTIAL_RESPONSES)));

    assertTrue(partialResponses.get() > 0 || Long.getLong("rafty.sim.seed") != null, "no batch had several responses");
  }

  /**
   * In this seed, a follower has room for one request, and has forwarded a request to a leader that then loses power.
   */
  @Test
  void whatAFormerLeaderLeavesUnansweredTakesNoRoom() {
    ExtremeRun.run(615, Plant.NONE);
  }
}
