package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated nodes wait for nodes that have vanished, until an operator declares the vanished nodes dead. */
@Simulated
class DeclareDeadTest {

  private static final String ADVICE = "make sure that these nodes have stopped";

  private Fleet fleet = new Fleet(1);

  @ParameterizedTest(name = "DNS keeps the dead node: {0}")
  @ValueSource(booleans = {false, true})
  void oneOfTwoReplicasIsReplacedAndTheDataReturnsAfterTheDeclaration(boolean listed) {
    List<SimNode> two = clusterOf(2);
    SimNode survivor = two.get(0);
    long counted = count(two.get(1));
    fleet.kill(two.get(1));
    if (listed) {
      fleet.list(two.get(1).address);
    }
    SimNode replacement = fleet.start(1).get(0);
    fleet.run(6 * NODE_TIMEOUT);

    assertEquals(Set.of(survivor.id, replacement.id), replacement.told);
    fleet.nodes().forEach(node -> assertWaitsFor(node, two.subList(1, 2)));
    fleet.operator.declareDead(replacement, two.subList(1, 2)).await();
    fleet.run(NODE_TIMEOUT);

    assertAllReady();
    assertEquals(counted + 1, count(replacement));
  }

  @Test
  @Tag("full")
  void declarationsOnDifferentNodesAndAtDifferentTimesAddUp() {
    List<SimNode> five = clusterOf(5);
    long counted = count(five.get(0));
    kill(five.subList(2, 5));
    five.subList(2, 5).forEach(dead -> fleet.list(dead.address));
    fleet.run(3 * NODE_TIMEOUT);

    fleet.operator.declareDead(five.get(0), five.subList(2, 4)).await();
    fleet.run(6 * NODE_TIMEOUT);
    fleet.nodes().forEach(node -> assertWaitsFor(node, five.subList(4, 5)));
    fleet.operator.declareDead(five.get(1), five.subList(4, 5)).await();
    fleet.run(NODE_TIMEOUT);

    assertAllReady();
    assertEquals(counted + 1, count(five.get(1)));
  }

  @Test
  void aDeclarationDoesNotApplyToTheNextNodeAtThatAddress() {
    List<SimNode> two = clusterOf(2);
    SimNode survivor = two.get(0);
    fleet.kill(two.get(1));
    fleet.run(3 * NODE_TIMEOUT);
    fleet.operator.declareDead(survivor, two.subList(1, 2)).await();
    fleet.run(NODE_TIMEOUT / 2);
    SimNode next = fleet.startAt(two.get(1).address);
    fleet.awaitJoins();
    fleet.run(NODE_TIMEOUT / 10);

    fleet.isolate(List.of(next));
    fleet.run(4 * NODE_TIMEOUT);

    assertWaitsFor(survivor, List.of(next));
  }

  @Test
  void nothingIsDeclaredIfAnAddressIsUnknownOrItsNodeResponds() {
    List<SimNode> three = clusterOf(3);
    SimNode survivor = three.get(0);
    String dead = three.get(1).address;
    kill(three.subList(1, 3));
    fleet.startAt(three.get(2).address);
    fleet.run(3 * NODE_TIMEOUT);

    for (Set<String> wrong : List.of(Set.<String>of(), Set.of(dead, "typo:7700"), Set.of(dead, survivor.address),
      Set.of(dead, three.get(2).address))) {
      assertInstanceOf(IllegalArgumentException.class,
        survivor.await(node -> node.manager.self().declareDead(wrong)).cause());
    }
    fleet.run(NODE_TIMEOUT);

    assertWaitsFor(survivor, three.subList(1, 2));
  }

  @Test
  void aNodeThatHasJoinedAMinorityKeepsWaitingWhenTheMinorityHasClosed() {
    List<SimNode> three = clusterOf(3);
    List<SimNode> majority = three.subList(1, 3);
    fleet.isolate(majority);
    fleet.dns(1, asker -> Fleet.addresses(fleet.nodes().stream()
      .filter(node -> majority.contains(node) == majority.contains(asker)).toList()));
    fleet.run(3 * NODE_TIMEOUT);
    SimNode newcomer = fleet.start(1).get(0);
    fleet.isolate(majority);
    fleet.awaitJoins();

    three.get(0).leave();
    fleet.run(4 * NODE_TIMEOUT);

    assertWaitsFor(newcomer, majority);
    fleet.settle();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("full")
  void closingNodesAreNotGoneWhileTheyCanStillAdmitOthers(int seed) {
    fleet = new Fleet(seed);
    List<SimNode> three = clusterOf(3);
    SimNode lone = three.get(0);
    three.subList(1, 3).forEach(SimNode::leave);
    fleet.runUntil(NODE_TIMEOUT, () -> lone.manager.view().directory().closedNodes().count() == 2);

    fleet.start(2);
    fleet.isolate(List.of(lone));
    fleet.dns(1, asker -> Fleet.addresses(fleet.nodes().stream().filter(node -> (node == lone) == (asker == lone))
      .toList()));
    fleet.run(4 * NODE_TIMEOUT);

    assertWaitsFor(lone, three.subList(1, 3));
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 11})
  @Tag("full")
  void nodesThatHaveMissedTheFirstWriteBeginNoDataWhenItsHolderReturns(int seed) {
    fleet = new Fleet(seed);
    fleet.data.unusedUntil(Long.MAX_VALUE);
    List<SimNode> three = clusterOf(3);
    SimNode holder = three.get(2);
    fleet.isolate(three.subList(0, 1));
    fleet.run(2 * NODE_TIMEOUT);
    long counted = count(holder);
    kill(three.subList(1, 2));
    SimNode restarted = fleet.startAt(three.get(1).address);
    fleet.heal();
    fleet.isolate(List.of(holder));
    fleet.start(1);
    fleet.isolate(List.of(holder));
    fleet.run(4 * NODE_TIMEOUT);

    fleet.heal();

    assertEquals(counted + 1, count(restarted));
  }

  @Test
  @Tag("full")
  void aNodeStaysGoneAfterItsSuccessorAtTheAddressHasClosed() {
    List<SimNode> three = clusterOf(3);
    kill(three.subList(1, 3));
    SimNode successor = fleet.startAt(three.get(1).address);
    fleet.run(5 * NODE_TIMEOUT);

    successor.leave();
    fleet.run(NODE_TIMEOUT);
    fleet.startAt(three.get(2).address);
    fleet.run(2 * NODE_TIMEOUT);

    assertAllReady();
  }

  @Test
  void aFirstStartDoesNotWaitForANodeThatItsMajorityHasRemoved() {
    fleet.list("slow:7700");
    List<SimNode> four = fleet.start(4);
    fleet.run(3 * NODE_TIMEOUT);
    fleet.kill(four.get(3));
    fleet.run(2 * NODE_TIMEOUT);

    fleet.startAt("slow:7700");
    fleet.run(NODE_TIMEOUT);

    assertAllReady();
  }

  @Test
  void theSidesOfAFirstStartThatIsPartitionedWaitForEachOther() {
    fleet.data.neverApart();
    fleet.list("slow:7700");
    List<SimNode> two = fleet.start(2);
    fleet.run(3 * NODE_TIMEOUT);

    fleet.isolate(two.subList(0, 1));
    fleet.dns(1, asker -> Fleet.addresses(List.of(asker)));
    fleet.run(6 * NODE_TIMEOUT);

    two.forEach(node -> assertTrue(node.connected() && node.manager.cluster().isEmpty()));
  }

  @ParameterizedTest(name = "{0} nodes with the data in service")
  @ValueSource(ints = {1, 3})
  @Tag("full")
  void dataThatIsSetAsideIsServedAfterTheKilledHoldersOfTheOtherAreDeclaredDead(int holders) {
    List<SimNode> old = separateCluster(holders, 2);
    List<SimNode> young = separateCluster(2, 7);
    fleet.heal();
    fleet.run(4 * NODE_TIMEOUT);
    kill(old);
    fleet.run(6 * NODE_TIMEOUT);

    young.forEach(node -> assertWaitsFor(node, old));
    fleet.operator.declareDead(young.get(0), old).await();
    fleet.run(3 * NODE_TIMEOUT);

    assertAllReady();
    assertEquals(8, count(young.get(1)));
  }

  @Test
  void dataThatIsSetAsideIsServedWhenTheHoldersOfTheOtherCloseTogether() {
    List<SimNode> old = separateCluster(3, 2);
    List<SimNode> young = separateCluster(2, 7);
    fleet.heal();
    fleet.run(4 * NODE_TIMEOUT);

    old.forEach(node -> fleet.list(node.address));
    old.forEach(SimNode::leave);
    fleet.run(2 * NODE_TIMEOUT);

    assertEquals(8, count(young.get(0)));
  }

  @Test
  @Tag("full")
  void aForkStaysSetAsideWhileTheOtherDataIsCutOff() {
    Fork fork = new Fork(fleet, 3, 1);
    fork.grow(2, 0);
    fork.heal();

    fleet.isolate(fork.others);
    fleet.dns(1, asker -> Fleet.addresses(fork.others.contains(asker) ? fork.others : fork.mistaken));
    fleet.run(6 * NODE_TIMEOUT);
    fork.mistaken.forEach(node -> assertWaitsFor(node, fork.others));
    fork.others.forEach(fleet::kill);
    fleet.operator.declareDead(fork.mistaken.get(0), fork.others).await();
    fleet.run(3 * NODE_TIMEOUT);

    fork.mistaken.forEach(fork::checkData);
  }

  @Test
  @Tag("full")
  void foldersThatReturnAtNewAddressesRestoreTheDataAndHaWithoutAnOperator() {
    fleet.options.setDataFolder("data");
    List<SimNode> three = clusterOf(3);
    long counted = count(three.get(0));

    // in the second round, the killed processes use folders that earlier processes have created
    for (int round = 0; round < 2; round++) {
      List<SimNode> moved = fleet.nodes().subList(1, 3);
      moved.forEach(fleet::kill);
      fleet.run(3 * NODE_TIMEOUT);
      for (SimNode node : moved) {
        fleet.swapFolders(node.address, "m" + node.address);
        fleet.startAt("m" + node.address);
      }
      fleet.run(3 * NODE_TIMEOUT);

      assertAllReady();
      assertEquals(++counted, count(three.get(0)));
    }
  }

  @Test
  void foldersAreRecognizedThoughTheirNodesDiedSoonAfterARestart() {
    fleet.options.setDataFolder("data");
    List<SimNode> stopped = clusterOf(5).subList(3, 5);
    stopped.forEach(fleet::kill);
    fleet.run(3 * NODE_TIMEOUT);
    stopped.forEach(node -> fleet.startAt(node.address));
    fleet.awaitJoins();
    fleet.run(NODE_TIMEOUT / 10);

    for (SimNode node : fleet.nodes().subList(2, 5)) {
      fleet.kill(node);
      fleet.swapFolders(node.address, "m" + node.address);
      fleet.startAt("m" + node.address);
    }
    fleet.run(4 * NODE_TIMEOUT);

    assertAllReady();
  }

  private List<SimNode> clusterOf(int size) {
    fleet.options.setJoinTimeout(6 * NODE_TIMEOUT);
    fleet.data.neverApart();
    List<SimNode> nodes = fleet.start(size);
    fleet.settle();
    return nodes;
  }

  /**
   * Starts a second cluster, and increments its counter {@code counted} times. DNS shows each node only the nodes of
   * its own cluster.
   */
  private List<SimNode> separateCluster(int size, int counted) {
    List<SimNode> earlier = fleet.nodes();
    List<SimNode> nodes = fleet.start(size);
    fleet.dns(1, asker -> Fleet.addresses(earlier.contains(asker) ? earlier : nodes));
    fleet.awaitJoins();
    for (long next = 1; next <= counted; next++) {
      assertEquals(next, count(nodes.get(0)));
    }
    fleet.run(NODE_TIMEOUT);
    return nodes;
  }

  private void kill(List<SimNode> victims) {
    victims.forEach(fleet.data::mayLoseLastWrites);
    victims.forEach(fleet::kill);
  }

  private long count(SimNode node) {
    return node.await(fleet.data::count).await();
  }

  private void assertWaitsFor(SimNode node, List<SimNode> missing) {
    Future<Long> call = node.await(fleet.data::count);
    String message = assertInstanceOf(ClusterException.class, call.cause()).getMessage();
    String addresses = missing.stream().map(each -> each.address).sorted().toList().toString();
    assertTrue(message.startsWith(ADVICE) && message.contains(addresses) && message.contains("declareDead"), message);
    assertFalse(node.manager.overview().ready());
  }

  private void assertAllReady() {
    for (SimNode node : fleet.nodes()) {
      assertEquals("", node.manager.overview().trouble());
      assertTrue(node.manager.cluster().isPresent(), node + " would run no HA verticles");
    }
  }

  @Test
  void twoNodesThatDenyEachOtherAccessBothWait() {
    List<SimNode> two = clusterOf(2);
    count(two.get(0));
    fleet.isolate(two.subList(0, 1));
    two.forEach(node -> fleet.startDenying(node.address));
    fleet.run(6 * NODE_TIMEOUT);

    two.forEach(node -> assertFalse(node.manager.overview().ready()));
  }

  @Test
  @Tag("full")
  void withoutDiscoveryAClosedPortProvesADeathAfterALease() {
    fleet.options.setDns("");
    SimNode survivor = fleet.startAt("127.0.0.1:7700");
    SimNode other = fleet.startAt("127.0.0.1:7701");
    fleet.settle();
    long counted = count(other);

    fleet.end(other);
    fleet.run(fleet.options.getSharedData().getLeaseMillis());
    assertFalse(survivor.manager.overview().ready());
    fleet.run(2 * NODE_TIMEOUT);

    assertAllReady();
    assertEquals(counted + 1, count(survivor));
  }

  @Test
  @Tag("full")
  void aNodeThatOneSurvivorSawLeaveIsDeadForAllSurvivors() {
    List<SimNode> five = clusterOf(5);
    count(five.get(0));
    fleet.isolate(five.subList(0, 1));
    fleet.run(NODE_TIMEOUT / 2);
    fleet.isolate(five.subList(1, 3));
    fleet.run(4 * NODE_TIMEOUT);
    fleet.data.mayLoseLastWrites(five.get(2));
    five.get(2).leave();
    fleet.run(2 * NODE_TIMEOUT);

    kill(five.subList(3, 5));
    fleet.heal();
    five.subList(3, 5).forEach(node -> fleet.startAt(node.address));
    fleet.run(8 * NODE_TIMEOUT);

    assertAllReady();
  }
}
