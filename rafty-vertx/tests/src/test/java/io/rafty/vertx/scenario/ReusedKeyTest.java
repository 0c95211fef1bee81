package io.rafty.vertx.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A command has the key of another one. Its first attempt is delayed until that key is forgotten. */
@Simulated
class ReusedKeyTest {

  private final SimCluster cluster = SimCluster.of(5).limits(options -> options.setSessionTimeout(10_000));

  @Test
  void aRejectedCommandIsNeverApplied() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    cluster.await(cluster.leader().orElseThrow().node().transferLeadership("1"));
    cluster.await(cluster.server("1").node().request("key", Buffer.buffer("first")));
    cluster.run(500);
    cluster.network().slow("2", "1", 15_000_000);
    Future<Buffer> second = cluster.server("2").node().request("key", Buffer.buffer("second"));
    cluster.run(5);
    cluster.network().slow("2", "1", 0);
    cluster.runUntil("the request ends", 5_000, second::isComplete);
    assertEquals(RejectedException.Reason.KEY_REUSED,
      assertInstanceOf(RejectedException.class, second.cause()).reason());
    cluster.run(20_000);
    assertEquals(List.of("first"), cluster.journal("1"));
  }
}
