package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.sim.InHeap;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.transport.Host;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks on the production transport that a result at the size limit has the same outcome on all servers, and that a
 * larger result does too.
 */
@Simulated
class LargestResultTest {

  private static final int LARGEST = 3 << 20;

  private final SimCluster cluster =
    SimCluster.of(5).plant(new InHeap(8L * LARGEST, id -> HostSettings.standalone()))
    .machines(() -> (index, command) -> Future.succeededFuture(Buffer.buffer(new byte[command.getInt(0)])));

  @BeforeEach
  void start() {
    cluster.overHttp(new Host.Tuning(4 << 20, 0, false)).limits(options -> options.setSessionTimeout(60_000));
    cluster.start("1", "2", "3").run(5_000);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  @Tag("full")
  void everyServerGetsTheLargestResult() {
    for (SimServer server : cluster.servers()) {
      assertEquals(LARGEST, cluster.await(server.node().request(Buffer.buffer().appendInt(LARGEST))).length());
    }
  }

  @Test
  void aResultAboveTheLimitFailsEverywhereAfterOneEntry() {
    SimServer leader = cluster.leader().orElseThrow();
    for (SimServer server : cluster.servers()) {
      long before = leader.state().lastIndex();
      Future<Buffer> outcome = server.node().request(Buffer.buffer().appendInt(LARGEST + 1));
      cluster.runUntil("the request ends", 200, outcome::isComplete);
      assertEquals("the command was applied, but its result is too large: it has 3145729 bytes, and the leader allows"
        + " 3145728. Do not send it again: fetch the data with queries",
        assertInstanceOf(UnknownOutcomeException.class, outcome.cause()).getMessage());
      cluster.run(6_000);
      assertEquals(before + 1, leader.state().lastIndex());
    }
  }
}
