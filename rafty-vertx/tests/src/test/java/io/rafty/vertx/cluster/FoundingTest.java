package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static io.rafty.vertx.cluster.RaftClusterOptions.DEFAULT_JOIN_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Stories;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when simulated nodes that find no cluster bootstrap a new cluster. */
@Simulated
class FoundingTest {

  private final Fleet fleet = new Fleet(1);

  @BeforeEach
  void useTheDefaultJoinTimeout() {
    fleet.options.setJoinTimeout(DEFAULT_JOIN_TIMEOUT);
  }

  @ParameterizedTest(name = "with expectedNodes {0}")
  @ValueSource(ints = {0, 2})
  @Tag("full")
  void newNodesBeginNoDataBesideOneThatRefusesThemAndNameIt(int expectedNodes) {
    fleet.data.neverApart();
    SimNode old = fleet.start(1).get(0);
    fleet.settle();
    fleet.options.setExpectedNodes(expectedNodes);
    List<SimNode> fresh = fleet.start(2);
    fresh.forEach(node -> fleet.reject(node, old));
    fresh.forEach(node -> fleet.reject(old, node));

    fleet.run(2 * NODE_TIMEOUT);
    fresh.forEach(node -> node.run(() -> fleet.data.count(node)));
    fleet.run(3 * NODE_TIMEOUT);

    for (SimNode node : fresh) {
      String trouble = node.manager.overview().trouble();
      assertTrue(trouble.contains("dead: [" + old.address + "]"), trouble);
    }
    fleet.settle();
  }

  @Test
  void aNodeThatCallsIsNotAbsentThoughItCannotBeCalled() {
    SimNode old = fleet.start(1).get(0);
    fleet.settle();
    SimNode fresh = fleet.start(1).get(0);
    fleet.block(fresh, old);

    fleet.run(DEFAULT_JOIN_TIMEOUT - 2 * NODE_TIMEOUT);

    assertFalse(fresh.joined());
    fleet.settle();
    assertEquals(1, fleet.rosters.founded());
  }

  @ParameterizedTest(name = "{0} old nodes and {1} new ones, with expectedNodes {2}")
  @CsvSource({"1, 1, 0", "3, 1, 0", "2, 2, 0", "2, 2, 2", "3, 7, 2"})
  @Tag("full")
  void nodesThatAreLockedOutNeverBecomeReady(int running, int added, int expectedNodes) {
    fleet.options.setJoinTimeout(2 * DEFAULT_JOIN_TIMEOUT).setExpectedNodes(expectedNodes);
    SimNode old = fleet.start(running).get(0);
    fleet.settle();
    List<SimNode> fresh = fleet.start(added);
    fleet.isolate(fresh);

    fleet.run(2 * DEFAULT_JOIN_TIMEOUT - 2 * NODE_TIMEOUT);

    String trouble = fresh.get(0).manager.overview().trouble();
    assertTrue(trouble.contains(old.address) && trouble.contains("set option 'expectedNodes' to 1"), trouble);
    fleet.settle();
    assertEquals(1, fleet.rosters.founded());
  }

  @ParameterizedTest(name = "{0} old nodes and {1} new ones")
  @CsvSource({"1, 2", "2, 5"})
  @Tag("full")
  void nodesThatOutnumberThoseThatLockThemOutHaveAnEventBusButNeverDataOfTheirOwn(int running, int added) {
    fleet.data.neverApart();
    SimNode old = fleet.start(running).get(0);
    fleet.settle();
    List<SimNode> fresh = fleet.start(added);
    fleet.isolate(fresh);

    fleet.run(2 * NODE_TIMEOUT);
    fresh.forEach(node -> assertEquals("", node.manager.overview().trouble()));
    fleet.run(DEFAULT_JOIN_TIMEOUT);

    String refusal = fresh.get(0).await(fleet.data::count).cause().getMessage();
    assertTrue(refusal.contains(old.address), refusal);
    assertEquals(refusal, fresh.get(0).manager.overview().trouble());
    fleet.settle();
  }

  @Test
  void aNodeOfAnotherApplicationIsNotWaitedFor() {
    fleet.startForeign("other:7700");
    SimNode node = fleet.start(1).get(0);

    fleet.run(NODE_TIMEOUT / 2);

    assertTrue(node.joined() && node.await(fleet.data::count).succeeded());
  }

  @Test
  void nodesWithStoredDataNeedNotOutnumberTheSilentAddresses() {
    fleet.options.setDataFolder("data");
    List<SimNode> three = fleet.start(3);
    fleet.settle();
    long counted = three.get(0).await(fleet.data::count).await();
    three.forEach(fleet::kill);
    three.forEach(node -> fleet.list(node.address));

    for (SimNode node : three.subList(0, 2)) {
      fleet.swapFolders(node.address, "m" + node.address);
      fleet.startAt("m" + node.address);
    }
    fleet.awaitJoins();

    assertEquals(counted + 1, fleet.nodes().get(0).await(fleet.data::count).await());
  }

  @ParameterizedTest(name = "with expectedNodes {0}, they start: {1}")
  @CsvSource({"0, false", "2, true"})
  @Tag("full")
  void halfOfThePeersStartOnlyIfNoMoreAreExpected(int expectedNodes, boolean start) {
    fleet.options.setExpectedNodes(expectedNodes);
    List<SimNode> two = startTwoOf("a:7700", "b:7700", "c:7700", "d:7700");

    fleet.run(DEFAULT_JOIN_TIMEOUT - 2 * NODE_TIMEOUT);

    two.forEach(node -> assertEquals(start, node.joined() && node.await(fleet.data::count).succeeded()));
  }

  @Test
  void theExpectedNodesStartWithoutADeadOneInDns() {
    fleet.options.setExpectedNodes(2);
    fleet.dns(1, asker -> Fleet.addresses(fleet.nodes())
      .map(live -> Stream.concat(live.stream(), Stream.of("dead:7700")).toList()));
    List<SimNode> nodes = fleet.start(2);

    fleet.run(DEFAULT_JOIN_TIMEOUT / 2 + NODE_TIMEOUT);

    assertTrue(nodes.stream().allMatch(node -> node.await(fleet.data::count).succeeded()));
  }

  @Test
  void aClusterStartsThoughDnsTakesLongerThanTheNodeTimeout() {
    // as on a real host, all callers that ask during a lookup share its result
    fleet.dns(1, asker -> Future.future(found -> asker.host.env().schedule(7000 - fleet.now() % 7000,
      () -> Fleet.addresses(fleet.nodes()).onComplete(found))));
    List<SimNode> two = fleet.start(2);

    fleet.run(DEFAULT_JOIN_TIMEOUT - NODE_TIMEOUT);

    assertTrue(two.stream().allMatch(SimNode::joined));
  }

  @Test
  @Tag("full")
  void besideADeadPeerTheEventBusStartsSoonAndTheDataAfterHalfOfTheJoinTimeout() {
    List<SimNode> two = startTwoOf("a:7700", "b:7700", "c:7700");

    fleet.run(NODE_TIMEOUT);
    assertTrue(two.stream().noneMatch(SimNode::joined));
    fleet.run(NODE_TIMEOUT * 3 / 4);
    assertTrue(two.stream().allMatch(SimNode::joined));

    assertEquals(1, two.get(0).await(fleet.data::count).await());
    assertTrue(fleet.now() > DEFAULT_JOIN_TIMEOUT / 2);
    assertTrue(Stories.last(100, fleet.world).contains("is bootstrapping a cluster without [c:7700]"));
  }

  @Test
  void aCallFromAnotherPortOfItsHostDoesNotKeepADeadAddressAlive() {
    List<SimNode> two = startTwoOf("a:7700", "b:7700", "b:7701");

    fleet.run(DEFAULT_JOIN_TIMEOUT / 2 + NODE_TIMEOUT);

    assertTrue(two.stream().allMatch(SimNode::joined));
  }

  @Test
  void theWaitEndsWhenTheLastAddressAnswers() {
    startTwoOf("a:7700", "b:7700", "c:7700");
    fleet.run(NODE_TIMEOUT);

    fleet.startAt("c:7700");
    fleet.run(NODE_TIMEOUT / 5);

    assertTrue(fleet.nodes().stream().allMatch(SimNode::joined));
  }

  @Test
  void oneOfThreePeersOnTheLoopbackWaitsAndNamesExpectedNodes() {
    fleet.options.setDns("").setPeers(List.of("127.0.0.1:7700", "127.0.0.1:7701", "127.0.0.1:7702"));
    SimNode node = fleet.startAt("127.0.0.1:7700");

    fleet.run(DEFAULT_JOIN_TIMEOUT - 2 * NODE_TIMEOUT);

    String trouble = node.manager.overview().trouble();
    assertFalse(node.joined());
    assertTrue(trouble.contains("[127.0.0.1:7701, 127.0.0.1:7702]") && trouble.contains("'expectedNodes'"), trouble);
  }

  @Test
  void nodesThatPreferAvailabilityWaitOnlyForTheNodeTimeout() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    List<SimNode> two = startTwoOf("a:7700", "b:7700", "c:7700");

    fleet.run(NODE_TIMEOUT + 1000);

    assertTrue(two.stream().allMatch(SimNode::joined));
  }

  private List<SimNode> startTwoOf(String... peers) {
    fleet.options.setDns("").setPeers(List.of(peers));
    return List.of(fleet.startAt(peers[0]), fleet.startAt(peers[1]));
  }
}
