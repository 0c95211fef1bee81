package io.rafty.vertx.scenario.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.sim.ClaimLog;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.SimJobs;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Periodic jobs keep their rules under crashes, pauses, partitions and deployments, and planted bugs are caught. */
@Simulated
@Tag("full")
class PeriodicJobSimulationTest {

  private static final long SEEDS = Depth.seedCount(8, 100);
  private static final long FROM = Depth.firstSeed("rafty.sim.from");
  private static final int SEEDS_FOR_A_BUG = 10;
  /**
   * The maximum number of seeds. Below this limit, the test plays more seeds until all required events have happened.
   */
  private static final long NEVER = 40;
  private static final List<String> MUST_HAPPEN = List.of("job: succeeded", "job: failed", "job: moved",
    "job: interrupted", "job: closed during a run", "job: overlaps a run that has lost its lease",
    "job: follows a run whose server has died", JobSimulation.LATE_CLAIM);

  @Test
  void theRulesHoldUnderFaultsAndDeployments() {
    Coverage coverage = new Coverage();
    for (long seed = FROM; seed < FROM + SEEDS || (seed < FROM + NEVER && !missing(coverage).isEmpty()); seed++) {
      try {
        coverage = coverage.plus(new JobSimulation(seed, seed % 4 == 0, UnaryOperator.identity()).run());
      } catch (Violation | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
    System.out.println("What happened in simulated clusters with periodic jobs:\n" + coverage);
    assertEquals(List.of(), missing(coverage), "events that never happened");
  }

  private static List<String> missing(Coverage coverage) {
    return MUST_HAPPEN.stream().filter(what -> coverage.of(what) == 0).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClaimThatExpiresEarlyIsCaught(boolean calm) {
    assertCaught(SimJobs.ONE_PERIOD_APART, calm, command -> command instanceof Command.Put put
      ? new Command.Put(put.map(), put.key(), put.condition(), put.ttl() * 9 / 10, 0, put.value()) : command);
  }

  @Test
  void aRunWithoutAClaimIsCaught() {
    assertCaught(JobSimulation.OWN_CLAIM, command -> command instanceof Command.Put put && ClaimLog.isClaim(put)
      ? new Command.Tick() : command);
  }

  @Test
  void aLockWithTwoHoldersIsCaught() {
    assertCaught(SimJobs.NO_OVERLAP, command -> command instanceof Command.Acquire acquire
      ? new Command.Acquire(acquire.claim(), 2, acquire.data()) : command);
  }

  @Test
  void aLeaseThatIsEndedDuringARunIsCaught() {
    assertCaught(JobSimulation.NO_RELEASE,
      command -> command instanceof Command.Keep keep ? new Command.End(keep.lease()) : command);
  }

  private static void assertCaught(String rule, UnaryOperator<Command> bug) {
    assertCaught(rule, true, bug);
  }

  private static void assertCaught(String rule, boolean calm, UnaryOperator<Command> bug) {
    Violation violation = assertThrows(Violation.class, () -> {
      for (int seed = 0; seed < SEEDS_FOR_A_BUG; seed++) {
        new JobSimulation(seed, calm, bug).run();
      }
    });
    assertTrue(violation.getMessage().contains(rule), violation::getMessage);
  }
}
