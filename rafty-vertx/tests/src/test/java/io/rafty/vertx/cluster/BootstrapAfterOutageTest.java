package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Stories;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No reachable node has a replica of the directory, but some nodes know of an earlier cluster. */
@Simulated
class BootstrapAfterOutageTest {

  private final Fleet fleet = new Fleet(1);

  @Test
  void aNewNodeThatHasHeardOfHiddenNodesWaitsUntilItsAdviceIsFollowed() {
    fleet.data.unusedUntil(Long.MAX_VALUE);
    List<SimNode> three = fleet.start(3);
    fleet.settle();
    List<SimNode> hidden = three.subList(1, 3);
    fleet.isolate(hidden);
    fleet.dns(1, asker -> Fleet.addresses(fleet.nodes().stream()
      .filter(node -> hidden.contains(node) == hidden.contains(asker)).toList()));
    fleet.run(NODE_TIMEOUT);
    SimNode newcomer = fleet.start(1).get(0);
    fleet.isolate(hidden);
    fleet.run(NODE_TIMEOUT / 10);
    assertFalse(newcomer.joined());

    fleet.kill(three.get(0));
    fleet.run(4 * NODE_TIMEOUT);

    String trouble = newcomer.manager.overview().trouble();
    assertTrue(hidden.stream().allMatch(node -> trouble.contains(node.address)), trouble);
    assertFalse(newcomer.joined());
    hidden.forEach(fleet::kill);
    fleet.operator.mayBeNeeded();
    fleet.settle();
  }

  @ParameterizedTest(name = "the smallest address restarts last: {0}")
  @ValueSource(booleans = {false, true})
  void restartedPeersThatHaveHeardOfUnlistedMembersBootstrapNoSecondCluster(boolean smallestLast) {
    fleet.data.neverApart();
    fleet.options.setDns("").setPeers(List.of("a:7700", "b:7700"));
    List<SimNode> peers = List.of(fleet.startAt("a:7700"), fleet.startAt("b:7700"));
    List<SimNode> unlisted = fleet.start(3);
    fleet.settle();
    fleet.isolate(unlisted);
    fleet.run(NODE_TIMEOUT);

    for (SimNode peer : smallestLast ? List.of(peers.get(1), peers.get(0)) : peers) {
      fleet.kill(peer);
      fleet.startAt(peer.address);
      fleet.run(NODE_TIMEOUT * 2 / 5);
    }
    fleet.run(4 * NODE_TIMEOUT);

    assertEquals(unlisted, fleet.nodes().stream().filter(SimNode::joined).toList());
    fleet.settle();
  }

  @ParameterizedTest(name = "DNS keeps the dead nodes: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void aFormerMemberAndANewNodeWithASmallerAddressFormOneUnconfirmedCluster(boolean listed) {
    fleet.data.unusedUntil(Long.MAX_VALUE);
    List<SimNode> three = fleet.start(3);
    fleet.settle();
    SimNode survivor = three.get(0);
    List<SimNode> dead = three.subList(1, 3);
    fleet.isolate(dead);
    fleet.run(5 * NODE_TIMEOUT);
    fleet.heal();
    fleet.runUntil(NODE_TIMEOUT, () -> survivor.manager.replicas().findAny().isEmpty());
    assertEquals(0, survivor.manager.replicas().count());

    dead.forEach(fleet::kill);
    dead.stream().filter(node -> listed).forEach(node -> fleet.list(node.address));
    fleet.startAt("a:7700");
    fleet.settle();

    assertTrue(fleet.nodes().stream().allMatch(node -> node.manager.cluster().isEmpty()));
    assertFalse(hasLoggedConfirmation());
    fleet.operator.declareDead(survivor, dead).await();
    fleet.run(2 * NODE_TIMEOUT);
    assertTrue(fleet.nodes().stream().allMatch(node -> node.manager.cluster().isPresent()));
    assertTrue(hasLoggedConfirmation());
  }

  @ParameterizedTest(name = "the option is set on node {0}")
  @ValueSource(ints = {0, 1, 2})
  @Tag("full")
  void newNodesStartOnceTheLostNodesAreDeclaredDeadOnOneOfThem(int chosen) {
    loseAllOldNodes();
    fleet.run(12 * NODE_TIMEOUT);
    assertTrue(fleet.nodes().stream().noneMatch(SimNode::joined), "no timeout decides that a node is dead");

    fleet.operator.restartWithDeadNodes(fleet.nodes().get(chosen));
    fleet.data.unusedUntil(fleet.now());

    fleet.settle();
  }

  @Test
  @Tag("full")
  void aDeclarationThatIsLeftInTheOptionsCoversNoLaterNodeAtItsAddress() {
    List<SimNode> lost = loseAllOldNodes();
    fleet.operator.restartWithDeadNodes(fleet.nodes().get(0));
    fleet.settle();
    List<SimNode> replaced = fleet.nodes();
    List<SimNode> later = lost.stream().map(node -> fleet.startAt(node.address)).toList();
    fleet.settle();
    replaced.forEach(SimNode::leave);
    fleet.run(NODE_TIMEOUT);
    fleet.settle();

    SimNode newcomer = hideAllButOneFromANewNode(later);

    assertFalse(newcomer.joined());
    String trouble = newcomer.manager.overview().trouble();
    assertTrue(later.subList(1, 3).stream().allMatch(node -> trouble.contains(node.address)), trouble);
  }

  @Test
  @Tag("full")
  void aDeclarationEndsWhenItsNodeResponds() {
    fleet.data.neverApart();
    List<SimNode> declared = fleet.start(3);
    fleet.settle();
    fleet.options.setDeadNodes(declared.stream().map(node -> node.id).toList());
    List<SimNode> minority = fleet.start(2);
    fleet.settle();

    fleet.isolate(minority);
    fleet.dns(1, asker -> Fleet.addresses(minority.contains(asker) ? minority : declared));
    fleet.run(6 * NODE_TIMEOUT);

    assertTrue(minority.stream().noneMatch(SimNode::ready));
  }

  /**
   * Replaces three old nodes with three new nodes, and returns the old nodes. Before it dies, the last old node tells
   * the new nodes about the two missing nodes.
   */
  private List<SimNode> loseAllOldNodes() {
    fleet.data.unusedUntil(Long.MAX_VALUE);
    fleet.options.setExpectedNodes(2);
    List<SimNode> old = fleet.start(3);
    fleet.settle();
    old.subList(1, 3).forEach(fleet::kill);
    fleet.run(4_000);
    fleet.start(2);
    fleet.run(2_000);
    fleet.kill(old.get(0));
    fleet.run(2_000);
    fleet.start(1);
    fleet.run(2 * NODE_TIMEOUT);
    return old;
  }

  /**
   * Starts and returns a new node that can reach only the first old node. That old node tells the new node about the
   * other old nodes, and then dies.
   */
  private SimNode hideAllButOneFromANewNode(List<SimNode> three) {
    List<SimNode> hidden = three.subList(1, 3);
    fleet.isolate(hidden);
    fleet.dns(1, asker -> Fleet.addresses(fleet.nodes().stream()
      .filter(node -> hidden.contains(node) == hidden.contains(asker)).toList()));
    fleet.run(NODE_TIMEOUT);
    SimNode newcomer = fleet.start(2).get(0);
    fleet.isolate(hidden);
    fleet.run(NODE_TIMEOUT / 10);
    fleet.kill(three.get(0));
    fleet.run(8 * NODE_TIMEOUT);
    return newcomer;
  }

  private boolean hasLoggedConfirmation() {
    return Stories.last(100, fleet.world).contains("a split brain is ruled out");
  }
}
