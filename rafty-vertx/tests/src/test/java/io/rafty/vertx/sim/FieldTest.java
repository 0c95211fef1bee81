package io.rafty.vertx.sim;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** A leader that hangs behind a full link, and two followers that hang. Few seeds lead there. */
  @ParameterizedTest
  @ValueSource(longs = {198, 207})
  void alsoWhereStateMachinesHang(long seed) {
    FieldRun.run(seed, Plant.NONE);
  }
}
