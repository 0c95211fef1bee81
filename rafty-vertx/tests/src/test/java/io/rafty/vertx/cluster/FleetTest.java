package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Depth;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.group.Timing;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster manager in the simulator. The judges of the {@link Fleet} watch over the stories, too. */
@Simulated
class FleetTest {

  private static final int MAX_ADDITIONAL_SEEDS = 500;
  /** A run of a single story must not search for the pairs of states. */
  private static volatile boolean hasPlayedAllWorkloads;

  private final Fleet fleet = new Fleet(1);

  @AfterAll
  static void allPairsOfStatesHaveOccurred() {
    if (hasPlayedAllWorkloads) {
      FleetStates.PAIRS.check(MAX_ADDITIONAL_SEEDS,
        seed -> FleetSeeds.run((seed % 5 == 0 ? Ordeal.FORK_AFTER_RELAPSES : Ordeal.AMBUSHES).name(), seed, 1));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CROWD", "PEER_ERRORS", "LOCAL_ERRORS", "AFTER_RELAPSES", "FORK_AFTER_RELAPSES", "AMBUSHES",
    "STORM_WITH_FOLDERS"}, mode = EnumSource.Mode.EXCLUDE)
  @Tag("full")
  void theGuaranteesHoldUnderRandomFaults(Ordeal ordeal) {
    FleetSeeds.run(ordeal.name(), Depth.firstSeed() + 1, Depth.of(1, 1, 20));
    hasPlayedAllWorkloads = true;
  }

  /** These workloads have several variants, so CI plays several seeds. */
  @ParameterizedTest
  @CsvSource({"AFTER_RELAPSES, 2, 18", "FORK_AFTER_RELAPSES, 4, 20", "AMBUSHES, 4, 20"})
  @Tag("full")
  void theGuaranteesHoldWhenFaultsRepeatAndOverlap(Ordeal ordeal, int seedsInCi, int seedsInLongSearch) {
    FleetSeeds.run(ordeal.name(), Depth.firstSeed(), Depth.of(1, seedsInCi, seedsInLongSearch));
  }

  /** Each seed plays another error. */
  @ParameterizedTest
  @EnumSource(names = {"PEER_ERRORS", "LOCAL_ERRORS"})
  @Tag("full")
  void noErrorOfARunningNodeCountsAsItsDeath(Ordeal ordeal) {
    FleetSeeds.run(ordeal.name(), Depth.firstSeed(), Depth.of(1, 1, 2) * PeerError.values().length);
  }

  /** These seeds catch planted bugs that the first seeds miss: see {@code mutations/fleet.md}. */
  @ParameterizedTest
  @CsvSource({"STORM, 48", "STORM, 288", "CHURN, 0"})
  @Tag("full")
  void theGuaranteesHoldWhereRareBugsShow(Ordeal ordeal, long seed) {
    FleetSeeds.run(ordeal.name(), seed, 1);
  }

  /** In this seed, the three oldest nodes are dead and still listed while a node joins and leaves. */
  @Test
  @Tag("full")
  void aNewNodeFindsTheSharedDataThoughTheOldestNodesAreDead() {
    FleetSeeds.run("CHURN", 454, 1);
  }

  /** In this seed, a silent voter loses its vote to a learner before the leader has scheduled its marker. */
  @Test
  @Tag("full")
  void aVoterThatIsReplacedAtOnceStillGetsItsMarker() {
    FleetSeeds.run("AFTER_RELAPSES", 26_548_348, 1);
  }

  /**
   * A node that has restarted is removed, and later its data folder moves. In the first seed, that node rejoins before
   * it dies. In the second, a new node finds it in an old log entry, and reports it as missing.
   */
  @ParameterizedTest
  @ValueSource(longs = {26_548_418, 78_109_562})
  @Tag("full")
  void theFolderOfARemovedNodeProvesItsDeath(long seed) {
    FleetSeeds.run("AFTER_RELAPSES", seed, 1);
  }

  /** In this seed, a partition ends while Raft is removing a node, and that node enrolls again first. */
  @Test
  @Tag("full")
  void aNodeThatEnrollsDuringItsRemovalGetsANewTimeout() {
    FleetSeeds.run("HAVOC", 70_083_081, 1);
  }

  /** In this seed, a frozen node is removed, and all remaining members close before it can rejoin. */
  @Test
  @Tag("full")
  void aRemovedNodeRecoversAfterAllMembersHaveClosed() {
    FleetSeeds.run("HAVOC", 102, 1);
  }

  @Test
  void aLeaderThatHasStoodStillDoesNotRemoveANodeThatIsBackMeanwhile() {
    fleet.data.unusedUntil(Long.MAX_VALUE);
    List<SimNode> five = clusterOf(5);
    SimNode leader = fleet.leader(Directory.GROUP).orElseThrow();
    SimNode slow = five.stream().filter(node -> node != leader).findFirst().orElseThrow();
    slow.freeze(6000);
    fleet.run(4600);

    leader.freeze(1900);
    fleet.run(NODE_TIMEOUT);

    assertEquals(5, slow.told.size());
    assertEquals(0, slow.manager.overview().isolations());
  }

  @Test
  void aVoterThatIsCutOffDoesNotDesertItsDataForAnother() {
    List<SimNode> own = clusterOf(3);
    SimNode cutOff = own.get(2);
    String clusterId = dataOf(cutOff);
    Function<SimNode, Future<List<String>>> apart = asker -> Fleet.addresses(fleet.nodes().stream()
      .filter(node -> own.contains(node) == own.contains(asker)).toList());
    fleet.dns(1, apart);
    fleet.start(4);
    fleet.awaitJoins();
    for (SimNode fellow : own.subList(0, 2)) {
      fleet.block(cutOff, fellow);
      fleet.block(fellow, cutOff);
    }
    fleet.run(NODE_TIMEOUT);
    fleet.dns(1, asker -> asker == cutOff ? Fleet.addresses(fleet.nodes()) : apart.apply(asker));
    fleet.run(4 * NODE_TIMEOUT);

    assertEquals(clusterId, dataOf(cutOff));
  }

  private static String dataOf(SimNode node) {
    return node.host.state(DataGroup.NAME).orElseThrow().configuration().clusterId();
  }

  @Test
  @Tag("full")
  void selectorsAreToldAtOnceAlsoAfterABurstOfJoins() {
    FleetSeeds.run("CROWD", Depth.firstSeed() + 1, Depth.of(1, 2));
  }

  @Test
  @Tag("full")
  void theSameSeedGivesTheSameRun() {
    Fleet again = new Fleet(1);
    Ordeal.CARNAGE.run(fleet);
    Ordeal.CARNAGE.run(again);
    assertEquals(fleet.world.digest(), again.world.digest());
  }

  @Test
  void aNodeJoinsAndLeavesWithoutWaitingForATimeout() {
    clusterOf(3);
    SimNode guest = fleet.start(1).get(0);
    fleet.run(100);
    assertTrue(guest.joined());

    guest.leave();
    fleet.run(50);
    assertFalse(guest.alive());
    fleet.nodes().forEach(node -> assertFalse(node.told.contains(guest.id)));
  }

  @Test
  @Tag("full")
  void aNodeThatRefusesConnectionsGetsNoMessagesUntilItAnswersAgain() {
    List<SimNode> nodes = clusterOf(3);
    SimNode sender = fleet.start(1).get(0);
    SimNode guarded = nodes.stream().filter(node -> fleet.leader(Directory.GROUP).get() != node).findFirst().get();
    fleet.reject(sender, guarded);
    fleet.awaitJoins();
    fleet.run(200);

    assertFalse(receivers(sender).contains(guarded.id));
    assertTrue(sender.told.contains(guarded.id));
    fleet.heal();
    fleet.run(1000);
    assertEquals(Set.of("n1", "n2", "n3"), receivers(sender));
  }

  /** A test of Vert.x counts these reports, to learn that all nodes know of the removal. */
  @Test
  void aNodeReportsTheRemovalOfItsOwnConsumerOnce() {
    SimNode owner = clusterOf(2).get(0);
    Consumers.Consumer consumer = owner.await(node -> Future.succeededFuture(fleet.consumers.add(node, "a", false)))
      .result();
    fleet.settle();
    receivers(owner);
    int before = owner.selectors.get("a").size();
    owner.run(() -> fleet.consumers.remove(consumer));
    fleet.runUntil(NODE_TIMEOUT, () -> owner.selectors.get("a").size() < before);
    List<RegistrationInfo> reported = owner.selectors.get("a");

    fleet.runUntil(NODE_TIMEOUT, () -> fleet.consumers.openCall().isEmpty());

    assertSame(reported, owner.selectors.get("a"));
  }

  @Test
  void aNodeThatStoodStillReturnsWithItsConsumers() {
    List<SimNode> nodes = clusterOf(3);
    nodes.get(2).freeze(8000);
    fleet.run(7000);
    assertEquals(Set.of("n1", "n2"), receivers(nodes.get(0)));

    fleet.run(3000);
    assertEquals(Set.of("n1", "n2", "n3"), receivers(nodes.get(0)));
  }

  @Test
  void aNodeThatIsShortOfProcessorTimeStaysAMemberButRunsNoHaVerticleWithoutProof() {
    SimNode busy = clusterOf(3).get(2);
    BooleanSupplier connected = busy.staysConnected();
    busy.freeze(500);
    fleet.run(600);
    fleet.isolate(List.of(busy));
    fleet.run(NODE_TIMEOUT / 2);
    assertTrue(busy.manager.cluster().isEmpty());

    fleet.settle();
    assertTrue(connected.getAsBoolean());
  }

  @Test
  @Tag("full")
  void aNodeThatWakesUpToReadItsOwnRemovalIsIsolatedFirst() {
    clusterOf(5);
    SimNode leader = fleet.leader(Directory.GROUP).orElseThrow();
    List<SimNode> followers = fleet.nodes().stream().filter(node -> node != leader).toList();
    SimNode sleeper = followers.get(0);
    BooleanSupplier connected = sleeper.staysConnected();
    fleet.kill(followers.get(1));
    sleeper.freeze(2 * NODE_TIMEOUT);
    fleet.runUntil(2 * NODE_TIMEOUT, () -> fleet.rosters.removals(sleeper) > 0);

    sleeper.host.env().resume();
    fleet.settle();
    assertFalse(connected.getAsBoolean());
  }

  @Test
  void aMinorityKeepsItsEventBusAndNothingElse() {
    List<SimNode> nodes = clusterOf(5);
    fleet.isolate(nodes.subList(0, 2));
    fleet.run(2 * NODE_TIMEOUT);
    assertEquals(Set.of("n1", "n2"), receivers(nodes.get(0)));
    assertEquals(Set.of("n3", "n4", "n5"), receivers(nodes.get(4)));
    assertHasNoMajority(nodes.get(0));
    assertTrue(nodes.get(4).await(fleet.data::count).succeeded());

    fleet.settle();
  }

  @Test
  @Tag("full")
  void theSurvivorOfTwoWaitsUntilTheOtherIsRestarted() {
    List<SimNode> nodes = clusterOf(2);
    long count = count(nodes.get(1));
    fleet.kill(nodes.get(1));
    fleet.list(nodes.get(1).address);
    fleet.run(6 * NODE_TIMEOUT);
    assertEquals(Set.of("n1"), receivers(nodes.get(0)));
    assertHasNoMajority(nodes.get(0));

    SimNode restarted = fleet.startAt(nodes.get(1).address);
    fleet.awaitJoins();
    assertEquals(count + 1, count(restarted));
  }

  @Test
  void aRestartedNodeOfTwoDoesNotKeepSendingToItsFormerSelf() {
    SimNode killed = clusterOf(2).get(1);
    fleet.kill(killed);
    fleet.run(2 * NODE_TIMEOUT);
    SimNode restarted = fleet.startAt(killed.address);
    fleet.awaitJoins();
    fleet.run(2 * Timing.of(fleet.options).tick());
    assertEquals(Set.of("n1"), receivers(restarted));
  }

  @Test
  void survivorsThatMayContinueKeepTheirDataAlsoFromASnapshot() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    fleet.shortLogs(true);
    List<SimNode> nodes = clusterOf(5);
    fleet.work();
    fleet.run(2 * NODE_TIMEOUT);
    fleet.settle();
    long count = count(nodes.get(0));
    long restored = fleet.coverage.of("snapshot restored");

    nodes.subList(2, 5).forEach(fleet::kill);
    fleet.run(3 * NODE_TIMEOUT);
    assertEquals(count + 1, count(nodes.get(1)));
    assertTrue(fleet.coverage.of("snapshot restored") > restored);
    fleet.settle();
  }

  @Test
  void aNewcomerThatHasJustGotItsVoteMayContinueAlone() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    SimNode founder = clusterOf(1).get(0);
    SimNode newcomer = fleet.start(1).get(0);
    fleet.runUntil(NODE_TIMEOUT, () -> members(newcomer).members().size() == 2);
    fleet.block(newcomer, founder);
    fleet.runUntil(NODE_TIMEOUT, () -> members(newcomer).voters().size() == 2);
    fleet.kill(founder);
    assertFalse(newcomer.joined());

    fleet.settle();
  }

  @Test
  void aNewcomerThatIsCutOffBeforeItHearsOfItsVoteKeepsIt() {
    SimNode founder = clusterOf(1).get(0);
    SimNode newcomer = fleet.start(1).get(0);
    fleet.runUntil(NODE_TIMEOUT, () -> members(newcomer).members().size() == 2);
    fleet.block(newcomer, founder);
    fleet.runUntil(NODE_TIMEOUT, () -> members(founder).voters().size() == 2);
    fleet.isolate(List.of(founder));
    fleet.run(2 * NODE_TIMEOUT);

    fleet.settle();
  }

  /** Each node has a consumer at the same address. */
  private List<SimNode> clusterOf(int size) {
    List<SimNode> nodes = fleet.start(size);
    fleet.awaitJoins();
    nodes.forEach(node -> node.run(() -> fleet.consumers.add(node, "a", false)));
    fleet.settle();
    return nodes;
  }

  private Set<String> receivers(SimNode sender) {
    return sender.await(node -> fleet.consumers.lookUp(node, "a")).result().stream().map(RegistrationInfo::nodeId)
      .collect(Collectors.toSet());
  }

  private static Configuration members(SimNode node) {
    return node.host.state(Directory.GROUP).map(NodeState::configuration).orElse(Configuration.NONE);
  }

  private long count(SimNode node) {
    return node.await(fleet.data::count).await();
  }

  private void assertHasNoMajority(SimNode node) {
    assertEquals(ClusterException.Reason.NO_MAJORITY,
      assertInstanceOf(ClusterException.class, node.await(fleet.data::count).cause()).reason());
  }
}
