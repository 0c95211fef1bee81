package io.rafty.vertx.mutation;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Plant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the scripts that catch planted bugs against the unchanged code, where they would catch similar real bugs. A
 * script reaches its scenario with only some of its seeds, so one seed is not enough.
 */
@Simulated
@Tag("full")
class ScriptsTest {

  /** Returns a few seeds, including the seeds with which the scripts have caught their planted bugs. */
  static IntStream fewSeeds() {
    return Depth.seeds(Depth.seedCount(4, 4, 9));
  }

  static IntStream manySeeds() {
    return Depth.seeds(Depth.seedCount(8, 8, 30));
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void noReadIsStaleWhileLeadersAreDeposed(int seed) {
    ReadScript.run(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("manySeeds")
  void theSnapshotsOfTwoLeadersAreNeverMixed(int seed) {
    HalfSnapshots.ofTwoLeaders(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void noPartitionDuringAChangeOfMembersSplitsTheCluster(int seed) {
    OperatorScripts.joint(seed, Plant.NONE);
    OperatorScripts.learners(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void aTransferThatCannotSucceedAtOnceStillEnds(int seed) {
    OperatorScripts.transfer(seed, Plant.NONE);
    OperatorScripts.lostTransfer(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void linksThatWorkInOneDirectionCauseNoViolation(int seed) {
    OperatorScripts.timedOut(seed, Plant.NONE);
    OperatorScripts.deaf(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void crashesDuringElectionsCauseNoViolation(int seed) {
    Scripts.elections(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void aClusterIsBootstrappedDespitePowerFailures(int seed) {
    Troubles.foundings(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void anIsolatedFollowerHoldsNoMoreCommandsThanItMay(int seed) {
    Scripts.callers(seed, Plant.NONE);
  }
}
