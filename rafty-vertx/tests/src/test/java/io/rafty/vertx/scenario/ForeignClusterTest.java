package io.rafty.vertx.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.session.Envelope;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An address may now belong to a server of another cluster: it rejects requests for the first one. */
class ForeignClusterTest {

  private final SimCluster cluster = SimCluster.of(6);

  @Test
  void aLeaderRejectsRequestsForAnotherCluster() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    SimServer leader = cluster.leader().orElseThrow();
    cluster.await(cluster.request(leader.id(), "own"));
    long last = leader.state().lastIndex();
    for (CommandRequest.Kind kind : CommandRequest.Kind.values()) {
      Buffer body = kind == CommandRequest.Kind.COMMAND ? new Envelope.Writer().plain(Buffer.buffer("foreign"))
        .toBuffer()
        : Buffer.buffer("2");
      assertEquals(Reason.FOREIGN_CLUSTER,
        cluster.await(leader.node().endpoint().command(new CommandRequest("another", kind, body, 1))).reason(),
        kind::toString);
    }
    cluster.run(1_000);
    assertEquals(last, leader.state().lastIndex(), "nothing was written");
    assertEquals(List.of("own"), cluster.journal(leader.id()));
  }
}
