package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Plants bugs in shared data one at a time. Clients must notice them, because a guarantee is broken. */
class SharedMutationTest {

  static final Hunt HUNT = new Hunt("shared-data.md", 30, SharedMutations.all());

  @Test
  void everyBugIsCaughtByTheExpectedInvariant() throws IOException {
    HUNT.run();
  }

  @Test
  void correctCodeCausesNoViolation() {
    Nodes unchanged = MutantLoader.nodes(Map.of());
    SharedMutations.CLIENTS.run(0, new Plant() {
      @Override
      public Nodes nodes() {
        return unchanged;
      }
    });
  }
}
