package io.rafty.vertx.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.Simulated;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader's heartbeats arrive, but calls to its address reach another server. */
@Simulated
class WrongLeaderAddressTest {

  enum Recipient { FOLLOWER, FOLLOWER_WITHOUT_LEADER, OTHER_CLUSTER }

  private static final long HOUR_MILLIS = 3_600_000;

  private final SimCluster cluster = SimCluster.of(1);
  private SimServer leader;
  private long term;
  private List<SimServer> followers;

  @BeforeEach
  void start() {
    cluster.start("1", "2", "3", "4", "5").run(10_000);
    leader = cluster.leader().orElseThrow();
    term = leader.state().term();
    followers = cluster.servers().stream().filter(server -> server != leader).toList();
  }

  @ParameterizedTest
  @EnumSource
  void theLeaderTransfersLeadershipIfNoQuorumReachesIt(Recipient recipient) {
    String instead = recipient == Recipient.OTHER_CLUSTER ? "other" : followers.get(3).address();
    if (recipient == Recipient.OTHER_CLUSTER) {
      cluster.addNeighbour().start(instead);
    } else if (recipient == Recipient.FOLLOWER_WITHOUT_LEADER) {
      cluster.network().cut(leader.id(), instead);
    }
    cluster.run(5_000);
    followers.forEach(follower -> misdirectAndRequest(follower, instead, HOUR_MILLIS));

    cluster.runUntil("another leader", 10_000, () -> cluster.leader().filter(now -> now != leader).isPresent());

    for (SimServer follower : followers) {
      cluster.await(cluster.request(follower.id(), "through " + follower.id()));
      assertEquals(List.of(), reported(follower));
    }
  }

  @Test
  void aSingleMisdirectedFollowerNamesTheCauseUntilARequestSucceeds() {
    SimServer follower = followers.get(0);
    misdirectAndRequest(follower, follower.address(), 9_000);
    cluster.run(9_001);
    assertEquals(List.of("the address " + leader.address() + " of leader '" + leader.id() + "' leads to server '"
      + follower.id() + "', so this server cannot forward requests: check the DNS record or the proxy for that"
      + " address"), reported(follower));

    cluster.await(cluster.request(follower.id(), "after the correction"));

    assertEquals(List.of(), reported(follower));
    assertLeaderStays();
  }

  @Test
  void theConditionEndsWithoutFurtherRequests() {
    SimServer follower = followers.get(0);
    misdirectAndRequest(follower, follower.address(), 9_000);
    cluster.runUntil("the condition", 3_000, () -> !reported(follower).isEmpty());
    cluster.runUntil("the end of the condition", 20_000, () -> reported(follower).isEmpty());
    assertLeaderStays();
  }

  @Test
  void aShortMisdirectionDoesNotMoveLeadership() {
    followers.forEach(follower -> misdirectAndRequest(follower, follower.address(), 2_500));
    assertLeaderStays();
  }

  private void misdirectAndRequest(SimServer caller, String instead, long millis) {
    cluster.names().mislead(caller, leader.address(), instead, millis * 1000);
    cluster.request(caller.id(), "misdirected by " + caller.id());
  }

  private static List<String> reported(SimServer server) {
    return server.node().conditions().stream().filter(condition -> condition.kind().equals("wrong-leader-address"))
      .map(NodeCondition::detail).toList();
  }

  private void assertLeaderStays() {
    cluster.run(20_000);
    assertTrue(leader.state().isLeader() && leader.state().term() == term, cluster::describe);
  }
}
