package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An address may now belong to a server of another cluster: it rejects requests for the first one. */
@Simulated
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

  /** Two clusters of one server each, x and y, which restart with these peers while the other is out of reach. */
  private SimCluster meetingLate(List<String> peersOfX, List<String> peersOfY) {
    SimCluster other = cluster.addNeighbour();
    List<SimServer> both = List.of(cluster.add("x", List.of()), other.add("y", List.of()));
    both.forEach(SimServer::start);
    cluster.run(2_000);
    both.forEach(SimServer::kill);
    both.get(0).seeds(peersOfX);
    both.get(1).seeds(peersOfY);
    List.of(cluster, other).forEach(each -> each.partition(List.of("x"), List.of("y")));
    both.forEach(SimServer::start);
    cluster.run(60_000);
    List.of(cluster, other).forEach(SimCluster::heal);
    cluster.run(21_000);
    return other;
  }

  private static String headline(SimCluster asked, String id) {
    return asked.await(ClusterStatus.of(asked.server(id).node())).headline();
  }

  @Test
  void serversThatNameEachOtherNoticeAtAnyTimeThatTheyAreTwoClusters() {
    SimCluster other = meetingLate(List.of("y"), List.of("x"));
    assertTrue(headline(cluster, "x").startsWith("Two clusters: y belongs to cluster"));
    assertTrue(headline(other, "y").startsWith("Two clusters: x belongs to cluster"));
  }

  @Test
  @Tag("full")
  void aServerThatBootstrapsDuringAStatusRequestIsNotReportedAsForeign() {
    for (int seed = 0; seed < 10; seed++) {
      SimCluster starting = SimCluster.of(seed);
      starting.start("1", "2", "3");
      List<Future<ClusterStatus>> statuses = new ArrayList<>();
      for (int millis = 0; millis < 20_000 && starting.leader().isEmpty(); millis++) {
        starting.run(1);
        statuses.add(ClusterStatus.of(starting.server("1").node()));
      }
      assertTrue(starting.leader().isPresent());
      for (Future<ClusterStatus> status : statuses) {
        String json = starting.await(status).toJson().encode();
        assertFalse(json.contains("another cluster responds"), json);
      }
    }
  }

  @Test
  void oneWrongPeerIsNoSecondCluster() {
    meetingLate(List.of("y"), List.of());
    assertEquals("Works; the next loss stops it", headline(cluster, "x"));
  }
}
