package io.rafty.vertx.scenario.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The measurements of services and jobs, which {@code FaultyApplicationTest} does not reach. A measurement that throws
 * is switched off, and changes no outcome.
 */
@Simulated
public class FaultyMeasurementsTest extends Story {

  record Counter(Cell<Long> count) {
  }

  record Increment() implements Command<Long> {
  }

  private static final Service<Counter, Long> SERVICE = Service.create("counter", Counter.class, Long.class)
    .command(Increment.class, (counter, increment, step) -> {
      step.emit(counter.count.update(count -> count + 1));
      return counter.count.get();
    });

  private final List<Long> consumed = new ArrayList<>();
  private SimCluster cluster;
  private int calls;

  /** Plays the test of {@code handlerEnded} with a planted bug. */
  public static void run(long seed, Plant plant) {
    trial(FaultyMeasurementsTest::new, test -> test.aServiceGoesOnAfterAMeasurementHasThrown("handlerEnded"))
      .run(seed, plant);
  }

  @ParameterizedTest
  @ValueSource(strings = {"handlerEnded", "consumerEnded", "consumerLag"})
  void aServiceGoesOnAfterAMeasurementHasThrown(String method) {
    assertGoesOn(startWithFaulty(method));
  }

  @Test
  void aNodeGoesOnAfterTheMeasurementOfItsJobsHasThrown() {
    SimServer leader = startWithFaulty("jobs");

    ((LocalNode) leader.node()).jobsMeasured(List.of());

    assertGoesOn(leader);
  }

  private SimServer startWithFaulty(String method) {
    cluster = newCluster().unwrapped().machines(SERVICE.consumer("mail", (event, key) -> {
      consumed.add(event);
      return Future.succeededFuture();
    })::newMachine).start("a", "b", "c");
    cluster.run(5_000);
    SimServer leader = leader(cluster);
    leader.node().measure((RaftMeasurements) Proxy.newProxyInstance(RaftMeasurements.class.getClassLoader(),
      new Class<?>[] {RaftMeasurements.class}, (proxy, called, arguments) -> {
        if (called.getName().equals(method)) {
          calls++;
          throw new IllegalStateException("planted");
        }
        return null;
      }));
    cluster.run(10);
    return leader;
  }

  private void assertGoesOn(SimServer leader) {
    for (long count = 1; count <= 3; count++) {
      assertEquals(count, cluster.await(SERVICE.on(leader.node()).request(new Increment())));
      cluster.run(2_000);
    }
    assertEquals(List.of(1L, 2L, 3L), consumed);
    assertEquals(leader, leader(cluster));
    assertEquals(1, calls, "calls of the faulty measurement");
  }
}
