package io.rafty.vertx.sim.mutation;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plants each of the {@link FleetMutations}. */
class FleetMutationTrial {

  @ParameterizedTest
  @MethodSource("io.rafty.vertx.sim.mutation.FleetMutations#all")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void aBugInTheClusterManagerIsCaught(FleetMutations.Bug bug) throws ReflectiveOperationException {
    bug.mustBeCaught();
  }
}
