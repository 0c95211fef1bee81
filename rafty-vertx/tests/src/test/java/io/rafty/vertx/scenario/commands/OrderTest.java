package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.BatchRules;
import io.rafty.vertx.sim.OrderRun;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Seeded runs of {@link OrderRun}: {@code -Drafty.seeds=N}. */
@Simulated
class OrderTest {

  private static final long SEEDS = Depth.seedCount(2, 20, 300);

  @Test
  void allCommandsSucceedInOrderWhileTheLeadershipMoves() {
    Seeds.check("OrderTest", SEEDS, seed -> OrderRun.handovers(seed, Plant.NONE));
  }

  @Test
  void aRejectedCommandDoesNotStallTheLaterCommands() {
    Seeds.check("OrderTest", SEEDS, seed -> OrderRun.gaps(seed, Plant.NONE));
  }

  @Test
  void aClientGetsAllItsCommandsThroughAnOverload() {
    Seeds.check("OrderTest", SEEDS, seed -> OrderRun.overload(seed, Plant.NONE));
  }

  @Test
  void allCommandsThatHaveWaitedForALeaderGetThroughItsOverload() {
    Seeds.check("OrderTest", SEEDS, seed -> OrderRun.backlog(seed, Plant.NONE));
  }

  @Test
  void aLostCommandDoesNotBlockATransportWithFewConnections() {
    Seeds.check("OrderTest", SEEDS, seed -> OrderRun.fewConnections(seed, Plant.NONE));
  }

  @Test
  void batchesOfForwardedCommandsCostNeitherOrderNorProgress() {
    AtomicLong batches = new AtomicLong();

    Seeds.check("OrderTest", SEEDS,
      seed -> batches.addAndGet(OrderRun.overHttp(seed, Plant.NONE).of(BatchRules.BATCHES)));

    assertTrue(batches.get() > 0 || Long.getLong("rafty.sim.seed") != null, "no follower has sent a batch");
  }

  /** In this seed, a witness forwards urgent commands, which it cannot tell from the others. */
  @Test
  void aWitnessMayForwardUrgentCommandsInABatch() {
    OrderRun.overHttp(97_004_407, Plant.NONE);
  }

  @Test
  void noFaultChangesTheOrderOrStallsACallerForGood() {
    Seeds.check("OrderTest", SEEDS, seed -> OrderRun.faults(seed, Plant.NONE));
  }
}
