package io.rafty.vertx.scenario.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A running node lists its conditions, and tells the application's handlers of each change. */
@Simulated
class ConditionHandlersTest {

  private final SimCluster cluster = SimCluster.of(3);
  private final List<List<String>> heard = new ArrayList<>();
  private SimServer leader;
  private SimServer follower;
  private RaftNode node;
  private List<String> followerLost;

  @BeforeEach
  void start() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    leader = cluster.leader().orElseThrow();
    follower = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    followerLost = List.of("follower-lost " + follower.id());
    cluster.run(1_000);
    node = leader.node().onConditions(all -> heard.add(named(all)));
  }

  @Test
  void aHealthyNodeHasNothingToTell() {
    cluster.await(cluster.request(leader.id(), "one"));
    cluster.run(10_000);

    assertEquals(List.of(), node.conditions());
    assertEquals(List.of(), heard);
  }

  @Test
  void aConditionIsToldOnceWhenItBeginsAndOnceWhenItEnds() {
    follower.kill();
    cluster.run(10_000);
    assertEquals(followerLost, named(node.conditions()));
    assertEquals(List.of(followerLost), heard);

    follower.start();
    cluster.run(10_000);
    assertEquals(List.of(), node.conditions());
    assertEquals(List.of(followerLost, List.of()), heard);
  }

  @Test
  void aHandlerRunsOnTheNodesContextAndGetsWhatTheNodeLists() {
    List<Boolean> agrees = new ArrayList<>();
    node.onConditions(all -> agrees.add(leader.surroundings().inContext() && all.equals(node.conditions())));

    theFollowerGoesAndReturns();

    assertEquals(List.of(true, true), agrees);
  }

  @Test
  void aLeaderThatIsCutOffForgetsItsFollowersAndListsTheMostUrgentFirst() {
    follower.kill();
    cluster.run(3_000);
    cluster.isolate(leader.id());
    cluster.run(5_000);

    assertEquals(followerLost, heard.get(0));
    assertEquals(List.of("joining", "isolated"), heard.get(heard.size() - 1));
    assertEquals(List.of("joining", "isolated"), named(node.conditions()));
  }

  @Test
  void aStoppedNodeHasNoOtherCondition() {
    follower.kill();
    cluster.run(3_000);
    cluster.await(leader.stop());

    assertEquals(List.of("stopped"), named(node.conditions()));
    assertEquals(List.of("stopped"), heard.get(heard.size() - 1));
    assertFalse(heard.subList(0, heard.size() - 1).contains(List.of("stopped")), heard::toString);
  }

  @Test
  void aHandlerThatThrowsHarmsNeitherTheNodeNorOtherHandlersAndIsCalledAgain() {
    List<List<String>> heardByThrower = new ArrayList<>();
    List<List<String>> heardAfterIt = new ArrayList<>();
    long term = node.state().term();
    node.onConditions(all -> {
      heardByThrower.add(named(all));
      throw new IllegalStateException("a mistake of the application");
    }).onConditions(all -> heardAfterIt.add(named(all)));

    theFollowerGoesAndReturns();

    assertEquals(List.of(followerLost, List.of()), heardByThrower);
    assertEquals(heardByThrower, heardAfterIt);
    cluster.await(cluster.request(leader.id(), "one"));
    assertTrue(node.state().isLeader());
    assertEquals(term, node.state().term());
  }

  private void theFollowerGoesAndReturns() {
    follower.kill();
    cluster.run(3_000);
    follower.start();
    cluster.run(3_000);
  }

  private static List<String> named(List<NodeCondition> conditions) {
    return conditions.stream().map(each -> (each.kind() + " " + each.subject()).strip()).toList();
  }
}
