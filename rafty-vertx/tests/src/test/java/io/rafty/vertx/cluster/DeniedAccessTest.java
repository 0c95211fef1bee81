package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static io.rafty.vertx.cluster.RaftClusterOptions.DEFAULT_JOIN_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Running nodes respond to newer nodes with status 401, as nodes without a secret do if the newer nodes have one. The
 * newer nodes accept the running nodes, as they do with the option {@code insecure}.
 */
@Simulated
class DeniedAccessTest {

  private static final List<String> PEERS = List.of("a:7700", "b:7700", "c:7700");
  private static final long LONGER_THAN_ANY_WAIT = DEFAULT_JOIN_TIMEOUT / 2 + 3 * NODE_TIMEOUT;

  private Fleet fleet = new Fleet(1);

  @ParameterizedTest(name = "with peers: {0}, and expectedNodes {1}")
  @CsvSource({"true, 0", "true, 2", "false, 0", "false, 2"})
  void newNodesThatOutnumberADenyingNodeWaitAndNameIt(boolean peers, int expectedNodes) {
    SimNode old = lastOldNode(peers);
    fleet.options.setExpectedNodes(expectedNodes);
    List<SimNode> fresh = startTwoNewNodes();

    fleet.run(LONGER_THAN_ANY_WAIT);

    for (SimNode node : fresh) {
      String trouble = node.manager.overview().trouble();
      assertTrue(!node.joined() && trouble.startsWith(old.address + " denies access"), trouble);
      assertTrue(trouble.contains("restart the nodes one at a time"), trouble);
    }
    assertOneClusterOnceAdmitted();
  }

  @ParameterizedTest
  @EnumSource
  void aDenyingNodeThatPausesIsNotTakenForAbsent(OnLostMajority policy) {
    fleet.options.setOnLostMajority(policy);
    SimNode old = lastOldNode(true);
    List<SimNode> fresh = startTwoNewNodes();
    fleet.run(3 * NODE_TIMEOUT);

    old.freeze(NODE_TIMEOUT / 2);
    fleet.run(3 * NODE_TIMEOUT);

    assertTrue(fresh.stream().noneMatch(SimNode::joined));
    assertOneClusterOnceAdmitted();
  }

  @Test
  void aClusterThatBootstrappedBesideASilentNodeIsNotConfirmedWhileThatNodeDeniesAccess() {
    SimNode old = lastOldNode(true);
    List<SimNode> fresh = startTwoNewNodes();
    fleet.isolate(fresh);
    fleet.awaitJoins();

    fleet.heal();
    fresh.forEach(node -> fleet.block(old, node));
    fleet.run(LONGER_THAN_ANY_WAIT);

    String refusal = fresh.get(0).await(fleet.data::count).cause().getMessage();
    assertTrue(refusal.contains(old.address), refusal);
    fleet.unauthorized = (caller, there) -> false;
    fleet.settle();
  }

  /** The survivors know that all former voters are gone, so only the denying address keeps them waiting. */
  @Test
  void nodesThatContinueAfterALostQuorumAreNotConfirmedWhileAnAddressDeniesAccess() {
    fleet.options.setJoinTimeout(DEFAULT_JOIN_TIMEOUT).setExpectedNodes(2);
    fleet.data.neverApart();
    List<SimNode> old = fleet.start(3);
    fleet.settle();
    fleet.startDenying("other:7700");

    for (SimNode victim : old.subList(1, 3)) {
      Ordeal.mayDie(fleet, victim);
      fleet.kill(victim);
      fleet.startAt(victim.address);
    }
    fleet.run(LONGER_THAN_ANY_WAIT + 2 * NODE_TIMEOUT);

    assertTrue(fleet.nodes().stream().allMatch(node -> node.joined() && node.manager.cluster().isEmpty()));
    fleet.unlist("other:7700");
    fleet.settle();
  }

  @Test
  void withOneExpectedNodeADenyingAddressCountsAsUnreachable() {
    fleet.options.setJoinTimeout(DEFAULT_JOIN_TIMEOUT).setExpectedNodes(1);
    fleet.startDenying("other:7700");
    SimNode node = fleet.start(1).get(0);

    fleet.run(LONGER_THAN_ANY_WAIT);

    assertEquals(1, node.await(fleet.data::count).await());
  }

  static LongStream seeds() {
    return LongStream.range(0, Depth.seedCount(12));
  }

  /**
   * An operator replaces all nodes but one under load, and does not wait for the new nodes to become ready. Nodes that
   * are killed cost the rest their quorum, so the last node may have to continue the cluster.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void aRollingRestartThatIgnoresReadinessNeverSplitsTheCluster(long seed) {
    fleet = new Fleet(seed);
    List<String> addresses = IntStream.range(0, fleet.random.nextInt(2, 6)).mapToObj(at -> "p" + at + ":7700").toList();
    if (fleet.random.nextBoolean()) {
      fleet.options.setDns("").setPeers(addresses);
    }
    fleet.options.setDataFolder(fleet.random.nextInt(3) == 0 ? "data" : "")
      .setExpectedNodes(fleet.random.nextBoolean() ? 0 : addresses.size() / 2 + 1);
    fleet.data.neverApart();
    fleet.platform.supervise();
    List<SimNode> old = addresses.stream().map(fleet::startAt).toList();
    Ordeal.begin(fleet, 0);
    denyNewerNodes(old);

    for (SimNode node : fleet.some(old.size() - 1)) {
      replace(node);
      fleet.run(Ordeal.moment(fleet, 20_000));
      fleet.any(fleet.nodes()).freeze(1 + Ordeal.moment(fleet, (int) NODE_TIMEOUT / 2));
    }
    fleet.run(LONGER_THAN_ANY_WAIT);

    assertFalse(fleet.nodes().stream().anyMatch(node -> !old.contains(node) && node.joined()));
    fleet.unauthorized = (caller, there) -> false;
    fleet.settle();
  }

  private void replace(SimNode node) {
    Ordeal.mayDie(fleet, node);
    if (fleet.random.nextBoolean()) {
      fleet.kill(node);
    } else {
      node.leave();
      fleet.runUntil(3 * NODE_TIMEOUT, () -> !node.alive());
    }
    fleet.startAt(node.address);
  }

  /** Starts a cluster of three, and closes all nodes but the last. */
  private SimNode lastOldNode(boolean peers) {
    fleet.options.setJoinTimeout(DEFAULT_JOIN_TIMEOUT).setDns(peers ? "" : "app")
      .setPeers(peers ? PEERS : List.of());
    fleet.data.neverApart();
    List<SimNode> old = PEERS.stream().map(fleet::startAt).toList();
    fleet.settle();
    for (SimNode node : old.subList(0, 2)) {
      node.leave();
      fleet.run(NODE_TIMEOUT);
    }
    denyNewerNodes(old);
    return old.get(2);
  }

  private void denyNewerNodes(List<SimNode> old) {
    fleet.unauthorized = (caller, there) -> old.contains(there) && !old.contains(caller);
  }

  private List<SimNode> startTwoNewNodes() {
    return PEERS.subList(0, 2).stream().map(fleet::startAt).toList();
  }

  private void assertOneClusterOnceAdmitted() {
    fleet.unauthorized = (caller, there) -> false;
    fleet.settle();
    assertEquals(1, fleet.rosters.founded());
  }
}
