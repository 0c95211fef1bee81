package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.testkit.TestCluster;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** The complete state machine that the manual shows. */
class VisitCounterTest {

  @Test
  void theCounterCountsRejectsInvalidCommandsAndRestartsFromItsSnapshot() {
    try (TestCluster cluster = TestCluster.create(1, server -> new VisitCounter())) {
      assertEquals(5, cluster.request(Buffer.buffer().appendInt(5)).getLong(0));
      assertThrows(CommandFailedException.class, () -> cluster.request(Buffer.buffer().appendInt(-1)));
      assertThrows(CommandFailedException.class, () -> cluster.request(Buffer.buffer("a")));
      String server = cluster.leader();
      cluster.snapshot(server);
      cluster.crash(server);
      cluster.restart(server);

      assertEquals(5, cluster.read(Buffer.buffer()).getLong(0));
    }
  }
}
