package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.internal.directory.DataPlan;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.sim.Stories;
import io.rafty.vertx.testkit.internal.Network.Weather;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated clusters that were founded apart, and then meet. */
@Simulated
class MergeTest {

  private Fleet fleet = new Fleet(1);
  private final Map<SimNode, List<SimNode>> sides = new HashMap<>();

  @ParameterizedTest(name = "{0} older nodes at {1} and {2} younger ones at {3} continue from {4}")
  @CsvSource({"5, 0, 1, 7, 7", "1, 2, 5, 0, 2", "1, 0, 2, 7, 7", "3, 2, 3, 0, 2"})
  void aSideWithoutDataTakesThatOfTheOther(int older, int oldCount, int younger, int newCount, long kept) {
    SimNode old = clusterOf(older, oldCount).get(0);
    SimNode young = clusterOf(younger, newCount).get(0);

    meet();

    assertEquals(List.of(kept + 1, kept + 2), List.of(count(old), count(young)));
    fleet.settle();
  }

  @ParameterizedTest(name = "{0} older nodes and {1} younger ones")
  @CsvSource({"1, 1", "3, 2", "1, 2", "1, 7", "3, 4"})
  @Tag("full")
  void aYoungClusterSetsItsDataAsideWhateverItsSize(int older, int younger) {
    List<SimNode> old = clusterOf(older, 2);
    fleet.skipAnHour();
    List<SimNode> young = clusterOf(younger, 7);
    FencedLock kept = old.get(0).await(node -> fleet.data.lock(node, 0)).await();
    FencedLock lost = young.get(0).await(node -> fleet.data.lock(node, 0)).await();

    meet();

    assertEquals(3, count(old.get(0)));
    young.forEach(this::assertSetAside);
    fleet.nodes().forEach(node -> assertEquals(older + younger, node.told.size()));
    assertEquals(List.of(true, false), List.of(kept.isHeld(), lost.isHeld()));
  }

  @ParameterizedTest(name = "{0} older nodes at {1} and {2} younger ones at {3}, under {4}")
  @CsvSource({"3, 0, 1, 7, WAIT", "1, 0, 3, 7, WAIT", "1, 7, 3, 0, WAIT", "3, 7, 2, 0, WAIT", "3, 0, 2, 0, WAIT",
    "3, 0, 1, 7, CONTINUE"})
  @Tag("full")
  void aSideThatHasOnlyReadTakesTheDataOfTheOther(int older, int oldCount, int younger, int newCount,
                                                  OnLostMajority choice) {
    fleet.options.setOnLostMajority(choice);
    SimNode old = clusterOf(older, oldCount).get(0);
    SimNode young = clusterOf(younger, newCount).get(0);
    List.of(old, young).forEach(node -> node.await(fleet.data::findKeys).await());
    fleet.skipAnHour();

    meet();

    assertEquals(List.of(oldCount + newCount + 1L, oldCount + newCount + 2L), List.of(count(old), count(young)));
    assertFalse(Stories.last(1000, fleet.world).contains("keeping its own data without using it"));
    fleet.settle();
  }

  @Test
  @Tag("full")
  void anEstablishedClusterThatHasOnlyALockKeepsIt() {
    SimNode old = clusterOf(3, 0).get(0);
    FencedLock kept = old.await(node -> fleet.data.lock(node, 0)).await();
    fleet.skipAnHour();
    SimNode young = clusterOf(1, 7).get(0);

    meet();

    assertTrue(kept.isHeld());
    assertSetAside(young);
  }

  @Test
  void aSideThatHasOnlyALockLosesItAndGoesOn() {
    clusterOf(3, 2);
    SimNode young = clusterOf(2, 0).get(0);
    FencedLock lost = young.await(node -> fleet.data.lock(node, 0)).await();

    meet();

    assertFalse(lost.isHeld());
    assertEquals(3, count(young));
  }

  @Test
  void aSideThatHasOnlyRunAJobTakesTheDataOfTheOther() {
    clusterOf(3, 2);
    SimNode young = clusterOf(2, 0).get(0);
    JobAcrossFork job = new JobAcrossFork(fleet, 3_600_000);
    job.startOn(young);
    job.awaitRunOn(List.of(young));

    meet();

    assertEquals(3, count(young));
  }

  @Test
  @Tag("full")
  void aSideThatHasPausedAJobSetsItsDataAside() {
    clusterOf(3, 2);
    SimNode young = clusterOf(2, 0).get(0);
    new JobAcrossFork(fleet, 3_600_000).startOn(young);
    young.await(on -> on.manager.job("job").pause()).await();

    meet();

    assertSetAside(young);
  }

  @Test
  @Tag("full")
  void aFirstWriteDuringTheMergerIsKept() {
    for (int millis = 0; millis < 600; millis += 20) {
      fleet = new Fleet(millis);
      SimNode empty = clusterOf(3, 0).get(0);
      empty.await(fleet.data::findKeys).await();
      SimNode stray = clusterOf(1, 7).get(0);
      fleet.heal();
      fleet.network.weather(new Weather(0, 0, 10_000, 10_000, 0));
      fleet.runUntil(2 * NODE_TIMEOUT, () -> !stray.connected());
      fleet.run(millis);

      empty.await(fleet.data::put);

      meet();
      fleet.data.checkKept();
    }
  }

  @Test
  @Tag("full")
  void ofTwoEstablishedClustersTheLargerGoesOn() {
    SimNode stray = clusterOf(1, 2).get(0);
    SimNode larger = clusterOf(3, 7).get(0);
    fleet.skipAnHour();

    meet();

    assertEquals(8, count(larger));
    assertSetAside(stray);
  }

  @Test
  @Tag("full")
  void dataThatIsSetAsideReturnsToServiceWhenTheOtherNodesAreStopped() {
    List<SimNode> old = clusterOf(2, 2);
    List<SimNode> young = clusterOf(3, 7);
    meet();
    fleet.run(12 * NODE_TIMEOUT);

    old.forEach(SimNode::leave);
    fleet.run(2 * NODE_TIMEOUT);

    assertEquals(8, count(young.get(0)));
  }

  @Test
  void nodesThatHaveSetTheirDataAsideTakeTheOtherAfterARestart() {
    clusterOf(1, 2);
    List<SimNode> young = clusterOf(2, 7);
    meet();

    young.forEach(SimNode::leave);
    SimNode restarted = fleet.start(2).get(0);
    fleet.awaitJoins();

    assertEquals(3, count(restarted));
  }

  @Test
  @Tag("full")
  void nodesThatPreferAvailabilityDiscardTheYoungerData() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    clusterOf(1, 2);
    SimNode young = clusterOf(2, 7).get(0);

    meet();

    assertEquals(3, count(young));
  }

  @Test
  @Tag("full")
  void aClusterKeepsRunningUntilTheLargerOneCanReachIt() {
    List<SimNode> larger = clusterOf(4, 0);
    List<SimNode> younger = clusterOf(3, 1);
    List<BooleanSupplier> connected = younger.stream().map(SimNode::staysConnected).toList();
    fleet.heal();
    younger.forEach(node -> larger.forEach(other -> fleet.block(other, node)));
    fleet.run(4 * NODE_TIMEOUT);
    assertTrue(connected.stream().allMatch(BooleanSupplier::getAsBoolean));

    meet();
    assertEquals(2, count(larger.get(0)));
  }

  @Test
  void aNodeThatYieldsKeepsItsDataIfTheOlderClusterDiesFirst() {
    SimNode older = clusterOf(1, 5).get(0);
    SimNode younger = clusterOf(1, 1).get(0);
    fleet.heal();
    fleet.runUntil(2 * NODE_TIMEOUT, () -> !younger.connected());
    fleet.kill(older);

    fleet.run(4 * NODE_TIMEOUT);
    assertTrue(younger.connected());
    assertEquals(2, count(younger));
  }

  @Test
  @Tag("full")
  void aRestartedPeerReturnsToTheUnlistedNodes() {
    List<String> peers = List.of("a:7700");
    fleet.options.setDns("").setPeers(peers);
    SimNode listed = fleet.startAt(peers.get(0));
    fleet.awaitJoins();
    fleet.start(3);
    fleet.awaitJoins();
    assertEquals(1, count(listed));
    listed.leave();
    fleet.run(NODE_TIMEOUT);

    SimNode restarted = fleet.startAt(listed.address);
    fleet.run(4 * NODE_TIMEOUT);
    assertEquals(4, restarted.told.size());
    assertEquals(2, count(restarted));
  }

  @Test
  @Tag("full")
  void oneOfTwoNodesContinuesThoughTheRestartedOneHasFoundedACluster() {
    List<SimNode> two = clusterOf(2, 1);
    fleet.heal();
    fleet.kill(two.get(0));
    fleet.run(NODE_TIMEOUT);
    SimNode restarted = restartApart(two.get(0));

    fleet.settle();
    assertEquals(4, count(restarted));
  }

  @Test
  @Tag("full")
  void theSurvivorOfTwoKeepsItsDataThoughTheRestartedOneHasUsedSome() {
    List<SimNode> two = clusterOf(2, 5);
    fleet.heal();
    fleet.kill(two.get(0));
    fleet.run(NODE_TIMEOUT);
    SimNode restarted = restartApart(two.get(0));
    assertEquals(1, count(restarted));

    fleet.heal();
    fleet.run(4 * NODE_TIMEOUT);
    assertEquals(6, count(two.get(1)));
    assertSetAside(restarted);
  }

  @Test
  @Tag("full")
  void oneSideKeepsItsDataIfANodeJoinsDuringTheMerger() {
    for (int seed : Depth.seeds(Depth.seedCount(10, 30)).toArray()) {
      fleet = new Fleet(seed);
      SimNode older = clusterOf(1 + seed % 2, 1).get(0);
      clusterOf(2, 1);
      fleet.heal();
      fleet.network.weather(new Weather(0, 0, 10_000, 10_000, 0));
      fleet.runUntil(2 * NODE_TIMEOUT, () -> fleet.nodes().stream().anyMatch(node -> !node.connected()));
      fleet.run(fleet.random.nextInt(100));
      fleet.start(2);
      fleet.run(4 * NODE_TIMEOUT);
      assertEquals(2, count(older));
    }
  }

  @Test
  @Tag("full")
  void aStrayNodeWhoseDataHasNoMajorityDoesNotDisableACluster() {
    SimNode healthy = clusterOf(3, 0).get(0);
    fleet.kill(clusterOf(2, 1).get(0));
    fleet.run(NODE_TIMEOUT);

    fleet.heal();
    fleet.run(12 * NODE_TIMEOUT);
    assertEquals("", healthy.manager.overview().trouble());
  }

  @Test
  @Tag("full")
  void theNodesOfTheSmallerClusterMoveTogether() {
    SimNode larger = clusterOf(3, 0).get(0);
    SimNode first = clusterOf(1, 0).get(0);
    fleet.run(NODE_TIMEOUT / 2);
    sides.put(fleet.start(1).get(0), List.of(first));
    fleet.awaitJoins();

    // Only the smaller cluster finds the other, so that no invitation hurries it.
    fleet.dns(1, asker -> Fleet.addresses(sides.get(asker).contains(first) ? fleet.nodes() : sides.get(asker)));
    fleet.runUntil(2 * NODE_TIMEOUT, () -> larger.told.size() > 3);
    fleet.run(NODE_TIMEOUT / 10);
    assertEquals(5, larger.told.size());
  }

  @Test
  void clustersStayApartIfOnlyOneHasDataFolders() {
    SimNode older = clusterOf(1, 0).get(0);
    fleet.options.setDataFolder("data");
    SimNode younger = clusterOf(1, 0).get(0);

    meet();
    assertEquals(List.of(1, 1), List.of(older.told.size(), younger.told.size()));
    assertTrue(Stories.last(100, fleet.world).contains("only one of the two clusters has option 'dataFolder'"));
  }

  @Test
  @Tag("full")
  void theDataOfTheLargerClusterStaysIfTheyMeetWhenAnOutageEnds() {
    for (int seed : Depth.seeds(Depth.seedCount(8, 25)).toArray()) {
      fleet = new Fleet(seed);
      clusterOf(1, 2);
      List<SimNode> five = clusterOf(5, 7);
      fleet.skipAnHour();
      five.forEach(node -> fleet.isolate(List.of(node)));
      fleet.run(fleet.random.nextInt(3000, 8001));

      meet();
      assertEquals(8, count(five.get(0)), "seed " + seed);
    }
  }

  @Test
  @Tag("full")
  void aNodeThatHasSleptDoesNotReplaceTheDataOfThoseThatContinued() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    List<SimNode> two = clusterOf(2, 1);
    fleet.heal();
    long wakes = fleet.now() + 8 * NODE_TIMEOUT;
    two.get(0).freeze(8 * NODE_TIMEOUT);
    fleet.run(3 * NODE_TIMEOUT);
    SimNode added = fleet.start(3).get(0);
    fleet.awaitJoins();
    assertEquals(2, count(added));
    two.get(1).leave();
    fleet.run(wakes - fleet.now() - 1);
    fleet.startAt(two.get(1).address);

    meet();
    assertEquals(3, count(added));
  }

  @Test
  @Tag("full")
  void aStrayNodeWithADataFolderDoesNotKeepOthersFromJoining() {
    SimNode healthy = clusterOf(3, 1).get(0);
    fleet.options.setDataFolder("data");
    clusterOf(1, 0);
    fleet.options.setDataFolder("");
    meet();

    fleet.start(1);
    fleet.awaitJoins();
    assertEquals(4, healthy.told.size());
  }

  @Test
  @Tag("full")
  void aStrayNodeThatDiesBeforeItsDataIsCopiedDoesNotDisableACluster() {
    for (int millis = 0; millis < 400; millis += 20) {
      fleet = new Fleet(millis);
      clusterOf(3, 0);
      SimNode stray = clusterOf(1, 1).get(0);
      fleet.heal();
      fleet.network.weather(new Weather(0, 0, 5000, 5000, 0));
      fleet.runUntil(2 * NODE_TIMEOUT, () -> !stray.connected());
      fleet.run(millis);
      fleet.data.discard(stray);
      fleet.kill(stray);

      fleet.settle();
    }
  }

  @Test
  @Tag("full")
  void anOlderStrayNodeThatDiesDuringTheMergerDoesNotDisableACluster() {
    SimNode stray = clusterOf(1, 0).get(0);
    List<BooleanSupplier> connected = clusterOf(5, 1).stream().map(SimNode::staysConnected).toList();
    fleet.heal();
    fleet.runUntil(2 * NODE_TIMEOUT, () -> stray.told.size() > 1);
    fleet.kill(stray);

    fleet.settle();
    assertTrue(connected.stream().allMatch(BooleanSupplier::getAsBoolean));
  }

  @Test
  @Tag("full")
  void threeClustersHealAfterACutDuringTheirMerger() {
    List<SimNode> oldest = clusterOf(3, 0);
    SimNode stray = clusterOf(1, 1).get(0);
    List<SimNode> two = clusterOf(2, 1);
    fleet.heal();
    fleet.isolate(List.of(stray));
    fleet.runUntil(2 * NODE_TIMEOUT, () -> oldest.get(0).told.size() > 3);
    SimNode behind = two.get(oldest.get(0).told.contains(two.get(0).id) ? 1 : 0);
    fleet.heal();
    fleet.isolate(List.of(stray, behind));
    fleet.run(8 * NODE_TIMEOUT);

    fleet.settle();
  }

  @Test
  @Tag("full")
  void withDataFoldersTheDataOfTheLargerClusterStaysAndSurvivesAStop() {
    fleet.options.setDataFolder("data");
    fleet.data.foundedApart();
    clusterOf(1, 2);
    List<SimNode> larger = clusterOf(3, 7);
    fleet.skipAnHour();
    meet();
    assertEquals(8, count(larger.get(0)));

    fleet.nodes().forEach(fleet::kill);
    larger.forEach(node -> fleet.startAt(node.address));
    fleet.awaitJoins();
    assertEquals(9, count(fleet.nodes().get(0)));
  }

  @Test
  @Tag("full")
  void withDataFoldersNodesThatHaveLeftDoNotMakeAClusterLarger() {
    fleet.options.setDataFolder("data");
    fleet.data.foundedApart();
    SimNode larger = clusterOf(4, 2).get(0);
    clusterOf(5, 7).subList(0, 2).forEach(SimNode::leave);
    fleet.skipAnHour();
    fleet.run(2 * NODE_TIMEOUT);

    meet();
    assertEquals(3, count(larger));
  }

  @Test
  @Tag("full")
  void aNodeThatContinuedAloneDoesNotReplaceTheDataOfFourDuringTheirOutage() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    List<SimNode> five = clusterOf(5, 1);
    List<SimNode> four = five.subList(1, 5);
    fleet.heal();
    fleet.isolate(five.subList(0, 1));
    fleet.run(3 * NODE_TIMEOUT);
    assertEquals(2, count(four.get(0)));
    separate(four);
    fleet.run(NODE_TIMEOUT / 2);
    fleet.heal();
    separate(four);
    fleet.run(4100);

    meet();
    assertEquals(3, count(four.get(0)));
  }

  @Test
  @Tag("full")
  void dataThatIsBroughtAlongSurvivesAnOutageDuringTheMerger() {
    for (int seed : Depth.seeds(Depth.seedCount(10, 30)).toArray()) {
      fleet = new Fleet(seed);
      SimNode larger = clusterOf(4, 0).get(0);
      clusterOf(3, 5);
      fleet.heal();
      fleet.network.weather(new Weather(0, 0, 5000, 5000, 0));
      fleet.runUntil(2 * NODE_TIMEOUT, () -> !larger.manager.view().directory().dataPlan().equals(DataPlan.NONE));
      fleet.run(fleet.random.nextInt(100));
      separate(fleet.nodes());
      fleet.run(8000);

      meet();
      assertEquals(6, count(larger), "seed " + seed);
    }
  }

  @Test
  @Tag("full")
  void dataThatIsCopiedStaysThoughItsLeaderCannotMove() {
    List<SimNode> larger = clusterOf(4, 0);
    List<SimNode> smaller = clusterOf(3, 5);
    fleet.heal();
    fleet.block(those(larger, Directory.GROUP, NodeState::isLeader).get(0),
      those(smaller, DataGroup.NAME, NodeState::isLeader).get(0));
    fleet.run(4 * NODE_TIMEOUT);

    assertEquals(6, count(larger.get(0)));
  }

  @Test
  @Tag("full")
  void sevenNodesDoNotFollowAVoterThatHasMissedTheirGrowth() {
    fleet = new Fleet(0);
    SimNode stray = clusterOf(3, 2).get(0);
    List<SimNode> three = clusterOf(3, 7);
    fleet.skipAnHour();
    List<SimNode> behind = those(three, Directory.GROUP, state -> !state.isLeader()).subList(0, 1);
    List<SimNode> others = new ArrayList<>(fleet.start(4));
    others.forEach(node -> sides.put(node, three));
    fleet.isolate(behind);
    fleet.awaitJoins();
    fleet.run(200);
    three.stream().filter(node -> !behind.contains(node)).forEach(others::add);
    separate(others);
    fleet.run(NODE_TIMEOUT / 2);
    fleet.heal();
    separate(others);
    others.forEach(node -> separate(List.of(node, behind.get(0))));
    fleet.run(NODE_TIMEOUT);
    fleet.heal();
    separate(others);
    fleet.run(2 * NODE_TIMEOUT);

    meet();
    assertEquals(8, count(three.get(0)));
    assertSetAside(stray);
  }

  @ParameterizedTest(name = "as cluster {0}, a node of {1} lists {3} after it has met one of {2}")
  @CsvSource({"default, shop, bank, 1", "default, shop.test, shop.live, 1", "default, shop, shops, 1",
    "default, shop, Shop.live.svc., 2", "named, shop, store, 2"})
  @Tag("full")
  void withoutAClusterNameTheDnsNameTellsApplicationsApart(String name, String dns, String otherDns, int listed) {
    fleet.options.setClusterName(name).setDns(dns);
    SimNode node = clusterOf(1, 0).get(0);
    fleet.options.setDns(otherDns);
    clusterOf(1, 0);

    meet();
    assertEquals(listed, node.told.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop ", " shop", "shop\r", "shop\r\n"})
  @Tag("full")
  void spacesAroundTheClusterNameMakeNoOtherCluster(String typed) {
    fleet.options.setClusterName("shop");
    SimNode node = clusterOf(1, 0).get(0);
    fleet.options.setClusterName(typed);
    clusterOf(1, 0);

    meet();
    assertEquals(2, node.told.size());
  }

  private List<SimNode> those(List<SimNode> nodes, String group, Predicate<NodeState> wanted) {
    return nodes.stream().filter(node -> node.host.state(group).filter(wanted).isPresent()).toList();
  }

  /** Cuts these nodes off from each other, but not from the rest. */
  private void separate(List<SimNode> nodes) {
    nodes.forEach(node -> nodes.stream().filter(other -> other != node).forEach(other -> fleet.drop(node, other)));
  }

  /** Nodes to which DNS shows only each other, and which have counted so far. */
  private List<SimNode> clusterOf(int size, int counted) {
    fleet.dns(1, asker -> Fleet.addresses(sides.get(asker)));
    List<SimNode> nodes = fleet.start(size);
    nodes.forEach(node -> sides.put(node, nodes));
    fleet.awaitJoins();
    for (long next = 1; next <= counted; next++) {
      assertEquals(next, count(fleet.any(nodes)));
    }
    fleet.run(NODE_TIMEOUT);
    return nodes;
  }

  /** DNS shows the new process none of the others, so it founds a cluster. */
  private SimNode restartApart(SimNode killed) {
    SimNode restarted = fleet.startAt(killed.address);
    fleet.dns(1, asker -> Fleet.addresses(asker == restarted ? List.of(asker) : fleet.nodes()));
    fleet.isolate(List.of(restarted));
    fleet.awaitJoins();
    return restarted;
  }

  private void assertSetAside(SimNode node) {
    ClusterException refusal = assertInstanceOf(ClusterException.class, node.await(fleet.data::count).cause());
    assertEquals(ClusterException.Reason.DATA_SET_ASIDE, refusal.reason());
    assertEquals(refusal.getMessage(), node.manager.overview().trouble());
  }

  private void meet() {
    fleet.heal();
    fleet.run(3 * NODE_TIMEOUT);
  }

  private long count(SimNode node) {
    return node.await(fleet.data::count).await();
  }
}
