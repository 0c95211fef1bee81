package io.rafty.vertx.sim.mutation;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The planted bugs that take too long for the regular tests. */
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
}
