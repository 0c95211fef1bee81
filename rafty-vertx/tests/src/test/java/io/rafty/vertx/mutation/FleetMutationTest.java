package io.rafty.vertx.mutation;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.BriefMajority;
import io.rafty.vertx.cluster.InterruptedRollCall;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bugs that are planted in the cluster manager. Each must break the expected guarantee. */
@Simulated
@Tag("full")
class FleetMutationTest {

  static final Hunt HUNT = new Hunt("fleet.md", 1000, FleetMutations.all());

  @Test
  void theTableListsEveryBug() {
    HUNT.checkTable();
  }

  @Test
  void everyBugCompiles() {
    HUNT.compileAll();
  }

  @Test
  void theStoriesCauseNoViolation() {
    BriefMajority.play(0);
    InterruptedRollCall.play(0);
  }
}
