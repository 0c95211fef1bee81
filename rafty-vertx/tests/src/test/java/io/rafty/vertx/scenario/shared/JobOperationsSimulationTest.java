package io.rafty.vertx.scenario.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.sim.ClaimLog;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.SimJobs;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs keep their rules under faults, wrong clocks, pauses and changed schedules, and planted bugs are caught. */
@Simulated
@Tag("full")
class JobOperationsSimulationTest {

  private static final long SEEDS = Depth.seedCount(4, 100);
  private static final long FROM = Depth.firstSeed("rafty.sim.from");
  private static final int SEEDS_FOR_A_BUG = 10;
  /** Up to this number of seeds, the test plays more seeds until all required events have happened. */
  private static final long MAX_SEEDS = 40;
  private static final List<String> MUST_HAPPEN = List.of("job: paused", "job: runs while paused", "job: hangs",
    "job: claim shortened", "job: runs with a clock that is a year wrong");

  @Test
  void theRulesHoldUnderFaultsAndOperations() {
    Coverage coverage = new Coverage();
    for (long seed = FROM; seed < FROM + SEEDS || (seed < FROM + MAX_SEEDS && !missing(coverage).isEmpty()); seed++) {
      try {
        coverage = coverage.plus(new JobOperationsSimulation(seed, seed % 4 == 0, UnaryOperator.identity()).run());
      } catch (Violation | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
    System.out.println("What happened in simulated clusters with operated jobs:\n" + coverage);
    assertEquals(List.of(), missing(coverage), "events that never happened");
  }

  private static List<String> missing(Coverage coverage) {
    return MUST_HAPPEN.stream().filter(what -> coverage.of(what) == 0).toList();
  }

  /** The bug changes the last byte of the record, which belongs to the instant that was claimed last. */
  @Test
  void aForgottenInstantIsCaught() {
    assertCaught(JobOperationsSimulation.INSTANT_ONCE, record("scheduled",
      value -> value.setByte(value.length() - 1, (byte) 0)));
  }

  /** The bug clears the second byte of the record, which is its pause. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aForgottenPauseIsCaught(boolean calm) {
    assertCaught(JobOperationsSimulation.PAUSED, calm, record("periodic", value -> value.setByte(1, (byte) 0)));
  }

  @Test
  void aClaimThatIsShortenedTooMuchIsCaught() {
    assertCaught(SimJobs.ONE_PERIOD_APART, command -> command instanceof Command.Put put && ClaimLog.isClaim(put)
      && put.condition().kind() == Condition.Kind.VALUE
      ? new Command.Put(put.map(), put.key(), put.condition(), 1, 0, put.value()) : command);
  }

  @Test
  void aClaimThatNeverExpiresIsCaught() {
    assertCaught(JobOperationsSimulation.GOES_ON, command -> command instanceof Command.Put put
      ? new Command.Put(put.map(), put.key(), put.condition(), 0, 0, put.value()) : command);
  }

  private static UnaryOperator<Command> record(String job, UnaryOperator<Buffer> change) {
    return command -> command instanceof Command.Put put && put.key().equals(job)
      ? new Command.Put(put.map(), job, put.condition(), 0, 0, change.apply(put.value().copy())) : command;
  }

  private static void assertCaught(String rule, UnaryOperator<Command> bug) {
    assertCaught(rule, true, bug);
  }

  private static void assertCaught(String rule, boolean calm, UnaryOperator<Command> bug) {
    Violation violation = assertThrows(Violation.class, () -> {
      for (int seed = 0; seed < SEEDS_FOR_A_BUG; seed++) {
        new JobOperationsSimulation(seed, calm, bug).run();
      }
    });
    assertTrue(violation.getMessage().contains(rule), violation::getMessage);
  }
}
