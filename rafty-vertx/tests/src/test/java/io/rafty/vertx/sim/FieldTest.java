package io.rafty.vertx.sim;

import io.rafty.vertx.Depth;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code -Drafty.sim.field.seeds=N} seeds of {@link FieldRun}. */
class FieldTest {

  @Test
  void throughputReturnsAndTheStatusIsTrue() {
    Seeds.check("FieldTest", Depth.of("rafty.sim.field.seeds", 2, 6), seed -> FieldRun.run(seed, Plant.NONE));
  }

  @Test
  void aLoadBeyondTheLinksIsAnsweredAtTheirSpeed() {
    FieldRun.run(18, Plant.NONE);
  }

  /** State machines that hang beside full links or slow followers, and a queue that is left to a new leader. */
  @ParameterizedTest
  @ValueSource(longs = {73, 198, 207, 530, 652})
  void alsoWhereFewSeedsLead(long seed) {
    FieldRun.run(seed, Plant.NONE);
  }
}
