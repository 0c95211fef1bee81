package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A state machine runs out of memory: the cause may be temporary, or the command itself. */
@Simulated
class ShortageTest {

  private final SimCluster cluster = SimCluster.of(11);

  /** So many attempts, of all servers together, run out of memory. */
  private SimServer begin(int shortages) {
    AtomicInteger left = new AtomicInteger(shortages);
    cluster.machines(() -> new PoisonTest.Frail(new Journal(), () -> {
      if (left.getAndDecrement() > 0) {
        throw new OutOfMemoryError("Java heap space");
      }
    }));
    cluster.start("1", "2", "3");
    return leader();
  }

  private SimServer leader() {
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  /** Restarts stopped servers, as supervisors do. */
  private void supervise(Future<?> request) {
    for (int passed = 0; passed < 100; passed++) {
      cluster.run(100);
      cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
    }
    assertTrue(request.isComplete(), "the caller should learn the outcome");
  }

  @Test
  void eachServerRetriesOnceInANewProcess() {
    supervise(cluster.request(begin(3).id(), PoisonTest.POISON));
    cluster.await(cluster.request(leader().id(), "next"));
    assertEquals("poison next", cluster.await(leader().node().read(Buffer.buffer())).toString());
  }

  @Test
  void noServerRetriesForever() {
    supervise(cluster.request(begin(Integer.MAX_VALUE).id(), PoisonTest.POISON));
    cluster.servers().forEach(server ->
      assertTrue(cluster.await(server.node().vitals()).failedAt() > 0, () -> server.id() + " has not failed"));
  }
}
