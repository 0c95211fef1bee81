package io.rafty.vertx.scenario.reads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which reads of a follower are confirmed by a response of the leader. Each message takes 10 ms. */
@Simulated
class ReadConfirmationTest extends Story {

  private SimCluster cluster;
  private SimServer follower;

  @BeforeEach
  void startThreeServers() {
    cluster = newCluster();
    List<String> ids = List.of("1", "2", "3");
    ids.forEach(id -> cluster.add(id, ids).start());
    cluster.network().weather(new Network.Weather(0, 0, 10_000, 10_000, 0));
    follower = cluster.server(leader(cluster) == cluster.server("1") ? "2" : "1");
    cluster.await(read());
  }

  @Test
  void aReadWhoseRequestWasLostCompletesWithTheNextRead() {
    cluster.isolate(follower.id());
    Future<Buffer> lost = read();
    cluster.run(50);
    cluster.heal();
    assertFalse(lost.isComplete());

    cluster.await(read());

    assertTrue(lost.succeeded());
  }

  @Test
  void aReadIsNotConfirmedByARequestThatWasSentBeforeIt() {
    Future<Buffer> earlier = read();
    cluster.run(35);
    assertFalse(earlier.isComplete());
    Future<Buffer> later = read();

    cluster.await(earlier);

    assertFalse(later.isComplete());
    cluster.await(later);
  }

  @Test
  void aDelayedResponseDoesNotLetAStaleReadMissOlderWrites() {
    cluster.run(100);
    cluster.network().slow(leader(cluster).id(), follower.id(), 300_000);
    Future<Buffer> delayed = read();
    cluster.run(50);
    write(cluster, "acknowledged");
    long acknowledgedAt = cluster.world().millis();
    cluster.await(delayed);
    assertEquals(List.of(), cluster.journal(follower.id()), "the write has not reached the follower yet");

    long maxAge = cluster.world().millis() - acknowledgedAt - 1;

    assertEquals("acknowledged", cluster.await(follower.node().readStale(Buffer.buffer(), maxAge)).toString());
  }

  private Future<Buffer> read() {
    return follower.node().read(Buffer.buffer());
  }
}
