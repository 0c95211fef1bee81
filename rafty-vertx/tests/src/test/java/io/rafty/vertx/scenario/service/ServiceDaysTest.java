package io.rafty.vertx.scenario.service;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.BackgroundRun;
import io.rafty.vertx.scenario.ServiceRun;
import io.rafty.vertx.scenario.TransactionRun;
import io.rafty.vertx.sim.Plant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays {@link ServiceRun} and {@link TransactionRun}: more seeds with {@code -Drafty.seeds=1000}. */
@Simulated
@Tag("full")
class ServiceDaysTest {

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(6, 100));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachEventAndEachDeadlineComesOnce(int seed) {
    ServiceRun.run(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("transactionSeeds")
  void noAcknowledgedOutcomeChanges(int seed) {
    TransactionRun.run(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("transactionSeeds")
  void aConsumerMissesNoEventAndAMigrationNoElement(int seed) {
    BackgroundRun.run(seed, Plant.NONE);
  }

  @ParameterizedTest
  @MethodSource("transactionSeeds")
  void aMigrationLocksWhatItHasModifiedAndANewConsumerGetsItsEvents(int seed) {
    MigrationRun.run(seed);
  }

  @ParameterizedTest
  @MethodSource("transactionSeeds")
  void timersRunOnceAndKeepTheirPlaceAtALimit(int seed) {
    TimerRun.run(seed);
  }

  @ParameterizedTest
  @MethodSource("transactionSeeds")
  void noApplicationExhaustsItsCluster(int seed) {
    ExhaustionRun.run(seed, Plant.NONE);
  }

  static IntStream transactionSeeds() {
    return Depth.seeds(Depth.seedCount(1, 6, 100));
  }
}
