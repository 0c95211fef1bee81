package io.rafty.vertx.scenario.overload;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.BackgroundRun;
import io.rafty.vertx.scenario.TransactionRun;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SharedRun;
import io.rafty.vertx.sim.SimRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that no guarantee depends on the points at which bulk work pauses. */
@Simulated
@Tag("full")
class TinyBudgetTest {

  private static final long SEEDS = Depth.seedCount(3, 60);

  @Test
  void raftKeepsItsInvariants() {
    Seeds.check("TinyBudgetTest", SEEDS, seed -> new SimRun(seed, new TinyBudget(seed)).run());
  }

  @Test
  void transactionsKeepTheirGuarantees() {
    Seeds.check("TinyBudgetTest", SEEDS, seed -> TransactionRun.run(seed, new TinyBudget(seed)));
  }

  @Test
  void consumersAndMigrationsKeepTheirGuarantees() {
    Seeds.check("TinyBudgetTest", SEEDS, seed -> BackgroundRun.run(seed, new TinyBudget(seed)));
  }

  @Test
  void sharedDataKeepsItsGuarantees() {
    Seeds.check("TinyBudgetTest", SEEDS, seed -> new SharedRun(seed, new TinyBudget(seed)).run());
  }
}
