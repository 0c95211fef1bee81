package io.rafty.vertx.scenario.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.OperatorRequests;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Pressure;
import io.rafty.vertx.sim.Seeds;
import io.rafty.vertx.sim.SimRun;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the simulator with {@link OperatorRequests}. {@code -Drafty.seeds=N} sets the number of seeds. */
@Simulated
@Tag("full")
class OperatorRequestsTest {

  private static final int SEEDS = Depth.seedCount(20, 200);
  /** One of so many seeds also has {@link Pressure}, and so a service and several state machines. */
  private static final int UNDER_PRESSURE = 10;
  /** So many seeds are enough for all required events. */
  private static final int ALL_EVENTS = 20;
  private static final List<String> MUST_HAPPEN = List.of("backups restored", "keys retried after a restore",
    "handovers checked", "changes checked", "reports checked", "statuses that are WELL", "statuses that are AT_RISK");

  @Test
  void eachRequestOfAnOperatorKeepsItsPromise() {
    Set<String> events = ConcurrentHashMap.newKeySet();
    Seeds.check("OperatorRequestsTest", SEEDS, seed -> events.addAll((seed % UNDER_PRESSURE == UNDER_PRESSURE - 1
      ? SimRun.withRequestsUnderPressure(seed) : SimRun.withRequests(seed, Plant.NONE)).run().cluster().coverage()
      .names()));
    if (SEEDS >= ALL_EVENTS && Long.getLong("rafty.sim.seed") == null) {
      assertEquals(List.of(), MUST_HAPPEN.stream().filter(event -> !events.contains(event)).toList(), "never happened");
    }
  }
}
