package io.rafty.vertx.scenario.elections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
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

  private void start() {
    cluster.start("1", "2", "3", "4", "5").run(10_000);
    leader = cluster.leader().orElseThrow();
    term = leader.state().term();
    followers = cluster.servers().stream().filter(server -> server != leader).toList();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void theLeaderTransfersLeadershipIfNoQuorumReachesIt(Recipient recipient) {
    start();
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
    }
    assertEquals(1, reported(followers.get(0)).size(), "the cause stays visible under the new leader");
  }

  @Test
  void aSingleMisdirectedFollowerNamesTheCauseUntilTheAddressIsCorrect() {
    start();
    SimServer follower = followers.get(0);
    misdirectAndRequest(follower, follower.address(), 21_000);
    assertLeaderStays();
    assertEquals(List.of("the address " + leader.address() + " of member '" + leader.id() + "' leads to server '"
      + follower.id() + "': check the DNS record or the proxy for that address"), reported(follower));
    cluster.runUntil("the end of the condition", 20_000, () -> reported(follower).isEmpty());
  }

  @Test
  @Tag("full")
  void theConditionEndsWhenTheWrongServerStops() {
    start();
    SimServer follower = followers.get(0);
    SimServer other = cluster.addNeighbour().start("other").server("other");
    cluster.run(5_000);
    misdirectAndRequest(follower, other.address(), HOUR_MILLIS);
    cluster.runUntil("the condition", 5_000, () -> !reported(follower).isEmpty());
    other.crash();
    cluster.runUntil("the end of the condition", 5_000, () -> reported(follower).isEmpty());
  }

  @Test
  @Tag("full")
  void theConditionEndsWhenTheMemberLeaves() {
    start();
    SimServer follower = followers.get(0);
    misdirectAndRequest(follower, follower.address(), HOUR_MILLIS);
    cluster.runUntil("the condition", 5_000, () -> !reported(follower).isEmpty());
    leader.node().leave(10_000);
    cluster.runUntil("the end of the condition", 20_000, () -> reported(follower).isEmpty());
  }

  @Test
  @Tag("full")
  void priorityBringsTheLeaderBackOnlyWhenItsAddressIsCorrect() {
    cluster.limits(options -> options.setPriority(9 - Integer.parseInt(options.getNodeId())));
    start();
    SimServer successor = cluster.server("2");
    followers.stream().filter(follower -> follower != successor)
      .forEach(follower -> misdirectAndRequest(follower, follower.address(), 100_000));
    cluster.runUntil("the transfer", 10_000, () -> successor.state().isLeader());
    cluster.run(90_000);
    assertEquals(term + 1, successor.state().term(), cluster::describe);
    cluster.runUntil("the return of the leader", 40_000, () -> leader.state().isLeader());
  }

  @Test
  @Tag("full")
  void aShortMisdirectionDoesNotMoveLeadership() {
    cluster.limits(options -> options.setRequestTimeout(2_000));
    start();
    followers.forEach(follower -> misdirectAndRequest(follower, follower.address(), 2_500));
    assertLeaderStays();
  }

  private void misdirectAndRequest(SimServer caller, String instead, long millis) {
    cluster.names().mislead(caller, leader.address(), instead, millis * 1000);
    cluster.request(caller.id(), "misdirected by " + caller.id());
  }

  private static List<String> reported(SimServer server) {
    return server.node().conditions().stream().filter(condition -> condition.kind().equals("wrong-address"))
      .map(NodeCondition::detail).toList();
  }

  private void assertLeaderStays() {
    cluster.run(20_000);
    assertTrue(leader.state().isLeader() && leader.state().term() == term, cluster::describe);
  }
}
