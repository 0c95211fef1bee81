package io.rafty.vertx.sim;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import org.junit.jupiter.api.Test;

/** Seeded runs of {@link OrderRun}: {@code -Drafty.sim.order.seeds=N}. */
@Simulated
class OrderTest {

  private static final long SEEDS = Integer.getInteger("rafty.sim.order.seeds", Depth.of(2, 20, 300));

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
  void noFaultChangesTheOrderOrStallsACallerForGood() {
    Seeds.check("OrderTest", SEEDS, seed -> OrderRun.faults(seed, Plant.NONE));
  }
}
