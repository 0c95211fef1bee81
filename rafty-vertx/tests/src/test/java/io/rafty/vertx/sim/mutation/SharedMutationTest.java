package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plants bugs in shared data one at a time. Clients must notice them, because a guarantee is broken. */
class SharedMutationTest {

  static final Hunt HUNT = new Hunt("shared-data.md", 30, SharedMutations.all());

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
