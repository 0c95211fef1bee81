package io.rafty.vertx.mutation;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Plants all bugs of the tables; {@code -Drafty.sim.regenerate=true} also renews the tables. */
@Timeout(value = 1, unit = TimeUnit.DAYS)
class MutationTrial {

  @Test
  void everyMutationIsCaughtByTheInvariantThatShould() throws IOException {
    MutationTest.HUNT.runLong();
  }

  @Test
  void everyMutationOfSharedDataIsCaughtByTheInvariantThatShould() throws IOException {
    SharedMutationTest.HUNT.runLong();
  }

  @Test
  void soIsEveryBugInTheCodeThatTheSimulatorReplaces() throws IOException {
    RealMutations.HUNT.runLong();
  }

  @Test
  void soIsEveryBugInTheClusterManager() throws IOException {
    FleetMutationTest.HUNT.runLong();
  }
}
