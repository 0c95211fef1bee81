package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.cluster.BriefMajority;
import io.rafty.vertx.cluster.InterruptedRollCall;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plants bugs in the cluster manager one at a time. Each must break the expected guarantee. */
class FleetMutationTest {

  static final Hunt HUNT = new Hunt("fleet.md", 1000, FleetMutations.all());

  static Stream<Named<Mutation>> due() {
    return HUNT.due();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("due")
  void theExpectedInvariantCatches(Mutation bug) {
    HUNT.mustCatch(bug);
  }

  @Test
  void theTableIsUpToDate() {
    HUNT.checkTable();
  }

  @Test
  void theStoriesCauseNoViolation() {
    BriefMajority.play(0);
    InterruptedRollCall.play(0);
  }
}
