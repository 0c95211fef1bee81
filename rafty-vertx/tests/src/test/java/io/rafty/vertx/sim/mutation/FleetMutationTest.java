package io.rafty.vertx.sim.mutation;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Plants one bug in the cluster manager; a trial plants the others. */
class FleetMutationTest {

  @Test
  void everyBugFitsTheCode() {
    FleetMutations.all().forEach(bug -> MutatedSources.edited(List.of(bug.edit())));
  }

  @Test
  void theFirstBugIsCaught() throws ReflectiveOperationException {
    FleetMutations.all().get(0).mustBeCaught();
  }
}
