package io.rafty.vertx.mutation;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bugs that are planted in shared data. Clients must notice them, because a guarantee is broken. */
@Simulated
@Tag("full")
class SharedMutationTest {

  static final Hunt HUNT = new Hunt("shared-data.md", 30, SharedMutations.all());

  @Test
  void theTableListsEveryBug() {
    HUNT.checkTable();
  }

  @Test
  void everyBugCompiles() {
    HUNT.compileAll();
  }

  @Test
  @Tag("trials")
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
