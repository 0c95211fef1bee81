package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A server that is too full for another command still accepts its operator's requests, and other servers' reads. */
@Simulated
class FullServerTest {

  private static final int LIMIT = 4;

  private final SimCluster cluster = SimCluster.of(7)
    .limits(options -> options.setMaxPendingRequests(LIMIT).setMaxCommandBytes(8));
  private final SimServer leader = settled();
  private final SimServer follower = cluster.servers().stream().filter(server -> server != leader).findFirst()
    .orElseThrow();

  private SimServer settled() {
    cluster.start("1", "2", "3").run(5_000);
    cluster.await(cluster.request("1", "first"));
    return cluster.leader().orElseThrow();
  }

  /**
   * Fills a server with open commands. All disks are stalled until the requests have been sent and have reached the
   * leader.
   */
  private void fill(SimServer full) {
    cluster.servers().forEach(server -> server.disk().stall(true));
    for (int i = 0; i < LIMIT; i++) {
      cluster.request(full.id(), "c" + i);
    }
    Future<Buffer> oneMore = cluster.request(full.id(), "more");
    cluster.run(20);
    assertEquals(RejectedException.Reason.OVERLOADED,
      assertInstanceOf(RejectedException.class, oneMore.cause()).reason());
  }

  private <T> T afterTheStall(Future<T> request) {
    cluster.run(20);
    assertFalse(request.failed(), () -> "rejected: " + request.cause());
    cluster.servers().forEach(server -> server.disk().stall(false));
    return cluster.await(request);
  }

  @Test
  void aFullLeaderHandsOver() {
    fill(leader);
    assertEquals(follower.id(), afterTheStall(leader.node().transferLeadership(follower.id())));
  }

  @Test
  void aFullFollowerPassesAChangeOnToAFullLeaderThoughItIsLargerThanACommand() {
    fill(follower);
    SimServer third = cluster.servers().stream().filter(server -> !List.of(leader, follower).contains(server))
      .findFirst().orElseThrow();
    assertEquals(2, afterTheStall(follower.node().changeMembers(MembershipChange.NONE.removing(third.id())))
      .members().size());
  }

  @Test
  void aFullServerTakesASnapshot() {
    fill(leader);
    cluster.await(afterTheStall(leader.node().snapshot()).close());
  }

  @Test
  void aFullLeaderConfirmsTheReadsOfAFollower() {
    fill(leader);
    afterTheStall(follower.node().read(Buffer.buffer()));
  }
}
