package io.rafty.vertx.sim;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code -Drafty.sim.field.seeds=N} seeds of {@link FieldRun}. */
@Simulated
@Tag("full")
class FieldTest {

  @Test
  void throughputReturnsAndTheStatusIsTrue() {
    Seeds.check("FieldTest", Depth.of("rafty.sim.field.seeds", 2, 6), seed -> FieldRun.run(seed, Plant.NONE));
  }

  /**
   * These seeds cover a load that exceeds the links, state machines that hang while links are saturated or followers
   * are slow, and a backlog that a new leader inherits. If a seed no longer produces its faults, find a seed that does.
   */
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"518 | each has links of 1[0-3].*",
    "1112 | each has links of 1[0-3].*leader . hangs.*", "629 | leader . has links.*old image.*leader . hangs.*",
    "215 | . hangs.*, . hangs.*", "599 | each has links.*leader . has disks that stall.*",
    "8 | each takes .. ms to apply.*leader . hangs.*"})
  void theInvariantsHoldInRareCombinationsOfProblems(long seed, String troubles) {
    assertLinesMatch(List.of(troubles), List.of(String.join(", ", FieldRun.run(seed, Plant.NONE))));
  }
}
