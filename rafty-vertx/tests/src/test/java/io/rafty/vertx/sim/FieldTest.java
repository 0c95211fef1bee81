package io.rafty.vertx.sim;

import org.junit.jupiter.api.Test;

/** Runs {@code -Drafty.sim.field.seeds=N} seeds of {@link FieldRun}. */
class FieldTest {

  @Test
  void throughputReturnsAndTheStatusIsTrue() {
    Seeds.check("FieldTest", Long.getLong("rafty.sim.field.seeds", 6), seed -> FieldRun.run(seed, Plant.NONE));
  }

  @Test
  void aLoadBeyondTheLinksIsAnsweredAtTheirSpeed() {
    FieldRun.run(18, Plant.NONE);
  }
}
