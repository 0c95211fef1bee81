package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.sim.Stories;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a simulated cluster recovers after most of its nodes have died, and when it must not recover. */
@Simulated
@Tag("full")
class ComebackTest {

  private static final long LEASE = SharedDataOptions.DEFAULT_LEASE_MILLIS;

  private final Fleet fleet = new Fleet(1);

  @Test
  void twoOfThreeThatRestartAreReadyWithinANodeTimeoutAndTheLossIsAnnounced() {
    List<SimNode> three = clusterOf(3);
    long counted = count(three.get(0));

    kill(three.subList(1, 3));
    three.subList(1, 3).forEach(dead -> fleet.startAt(dead.address));
    fleet.run(NODE_TIMEOUT);

    assertAllReady();
    assertEquals(counted + 1, count(fleet.nodes().get(2)));
    assertTrue(Stories.last(100, fleet.world).contains("LAST WRITES TO THE SHARED DATA MAY BE MISSING"));
  }

  @Test
  void theNewestCopyAmongTheSurvivorsGoesOn() {
    clusterOf(5);
    SimNode leader = fleet.leader(DataGroup.NAME).orElseThrow();
    List<SimNode> followers = fleet.nodes().stream().filter(node -> node != leader).toList();
    fleet.isolate(followers.subList(3, 4));
    long counted = count(leader);
    fleet.run(10);

    kill(List.of(leader, followers.get(1), followers.get(2)));
    fleet.heal();
    fleet.run(3 * NODE_TIMEOUT);
    fleet.operator.declareDead(followers.get(3), List.of(leader, followers.get(1), followers.get(2))).await();
    fleet.run(NODE_TIMEOUT);

    assertEquals(counted + 1, count(followers.get(3)));
  }

  @Test
  void theLongerLogOfADeposedLeaderDoesNotReplaceAcknowledgedWrites() {
    clusterOf(5);
    SimNode deposed = fleet.leader(DataGroup.NAME).orElseThrow();
    fleet.isolate(List.of(deposed));
    for (int uncommitted = 0; uncommitted < 50; uncommitted++) {
      deposed.run(() -> fleet.data.put(deposed));
      fleet.run(1);
    }
    fleet.run(NODE_TIMEOUT / 2);
    SimNode leader = fleet.leader(DataGroup.NAME).orElseThrow();
    // The survivor must be a follower, because a leader would repair the longer log before stepping down.
    SimNode survivor = fleet.any(fleet.nodes().stream().filter(node -> node != leader && node != deposed).toList());
    List<SimNode> dead = fleet.nodes().stream().filter(node -> node != survivor && node != deposed).toList();
    long counted = count(survivor);
    fleet.run(10);

    kill(dead);
    fleet.heal();
    fleet.run(3 * NODE_TIMEOUT);
    assertTrue(lastIndex(deposed) > lastIndex(survivor), "the deposed leader must have the longer log");
    fleet.operator.declareDead(survivor, dead).await();
    fleet.run(NODE_TIMEOUT);

    assertEquals(counted + 1, count(survivor));
  }

  private static long lastIndex(SimNode node) {
    return node.host.state(DataGroup.NAME).orElseThrow().lastIndex();
  }

  @Test
  void aLockThatNoSurvivorKnowsOfRunsOutBeforeItIsGrantedAgain() {
    clusterOf(3);
    SimNode holder = fleet.start(1).get(0);
    fleet.settle();
    SimNode leader = fleet.leader(DataGroup.NAME).orElseThrow();
    List<SimNode> others = fleet.nodes().stream().filter(node -> node != leader && node != holder).toList();
    fleet.isolate(others.subList(0, 1));
    FencedLock first = holder.await(node -> fleet.data.lock(node, 0)).await();
    kill(List.of(leader, others.get(1)));
    fleet.heal();
    SimNode next = fleet.startAt(leader.address);
    fleet.startAt(others.get(1).address);
    fleet.run(NODE_TIMEOUT);

    String early = next.await(node -> fleet.data.lock(node, 100)).cause().getMessage();
    FencedLock second = next.await(node -> fleet.data.lock(node, 3 * LEASE)).await();

    assertTrue(early.startsWith("Timed out waiting to get lock") && early.contains("leases have expired"), early);
    assertFalse(first.isHeld());
    assertTrue(second.token() > first.token());
  }

  @Test
  void nodesThatCloseAsACutHealsLeaveTheirDataToTheNodeThatComesBack() {
    List<SimNode> three = clusterOf(3);
    SimNode away = three.get(0);
    fleet.isolate(List.of(away));
    fleet.run(4 * NODE_TIMEOUT);
    long counted = count(three.get(1));

    fleet.heal();
    three.subList(1, 3).forEach(SimNode::leave);
    fleet.run(LEASE + 3 * NODE_TIMEOUT);

    assertEquals(counted + 1, count(away));
  }

  @Test
  void silentVotersThatAreListedKeepTheDataAndHaWaitingButNotTheEventBus() {
    List<SimNode> five = clusterOf(5);
    five.subList(2, 5).forEach(node -> fleet.list(node.address));
    kill(five.subList(2, 5));
    SimNode newcomer = fleet.start(1).get(0);
    fleet.run(12 * NODE_TIMEOUT);

    assertEquals(3, newcomer.told.size());
    fleet.nodes().forEach(node -> assertTrue(node.connected() && node.manager.cluster().isEmpty()));
    String refusal = five.get(0).await(fleet.data::count).cause().getMessage();
    assertTrue(refusal.contains(five.get(4).address), refusal);

    fleet.operator.mayBeNeeded();
    fleet.settle();
  }

  @Test
  void dnsThatFailsDoesNotKeepTheOperatorFromRestoringTheData() {
    List<SimNode> three = clusterOf(3);
    long counted = count(three.get(0));
    fleet.dns(1, asker -> Future.failedFuture("no answer"));
    kill(three.subList(1, 3));
    fleet.run(6 * NODE_TIMEOUT);
    assertTrue(three.get(0).await(fleet.data::count).failed());

    fleet.operator.declareDead(three.get(0), three.subList(1, 3)).await();
    fleet.run(NODE_TIMEOUT);

    assertEquals(counted + 1, count(three.get(0)));
  }

  @Test
  @Tag("full")
  void aNodeThatDnsShowsOnlyItselfNeverContinuesAlone() {
    List<SimNode> three = clusterOf(3);
    SimNode lone = three.get(0);
    SimNode holder = three.get(1);
    FencedLock held = holder.await(node -> fleet.data.lock(node, 0)).await();

    fleet.isolate(List.of(lone));
    fleet.dns(1, asker -> Fleet.addresses(asker == lone ? List.of(lone) : three.subList(1, 3)));
    fleet.run(120 * NODE_TIMEOUT);

    assertTrue(lone.await(node -> fleet.data.lock(node, 0)).failed());
    assertTrue(held.isHeld() && lone.manager.cluster().isEmpty());
    holder.run(held::release);
    fleet.settle();
  }

  @Test
  void theFirstCallOfANodeWaitsForAPodThatIsSlowToStart() {
    fleet.options.setJoinTimeout(RaftClusterOptions.DEFAULT_JOIN_TIMEOUT);
    fleet.list("slow:7700");
    SimNode early = fleet.start(2).get(0);
    fleet.awaitJoins();
    fleet.run(NODE_TIMEOUT);
    fleet.after(30_000, () -> fleet.startAt("slow:7700"));

    assertEquals(1, count(early));
  }

  @Test
  void theFirstCallFailsWithTheReasonWhenTheJoinTimeoutIsOver() {
    fleet.options.setJoinTimeout(30_000);
    fleet.list("dead:7700");
    SimNode early = fleet.start(2).get(0);
    fleet.awaitJoins();
    fleet.run(NODE_TIMEOUT);

    String refusal = early.await(fleet.data::count).cause().getMessage();

    assertTrue(refusal.contains("[dead:7700]"), refusal);
    assertEquals(30_000, fleet.now(), 1000);
  }

  @Test
  void dataThatBeginsEmptyGrantsNoLockForALease() {
    fleet.data.unusedUntil(Long.MAX_VALUE);
    SimNode holder = clusterOf(1).get(0);
    holder.await(node -> node.manager.lock("lock", 0)).await();
    SimNode newcomer = fleet.start(1).get(0);
    fleet.runUntil(NODE_TIMEOUT, newcomer::connected);
    fleet.kill(holder);
    fleet.startAt(holder.address);
    fleet.runUntil(4 * NODE_TIMEOUT, () -> fleet.leader(DataGroup.NAME).isPresent());

    Future<FencedLock> early = newcomer.await(node -> node.manager.lock("lock", 100));

    assertTrue(Stories.last(200, fleet.world).contains("starting with empty shared data"));
    assertTrue(early.failed() && early.cause().getMessage().contains("leases have expired"), early::toString);
  }

  @Test
  void afterALongOutageAMajorityRunsHaVerticlesBesideADeadAddress() {
    List<SimNode> three = clusterOf(3);
    fleet.list("dead:7700");
    three.forEach(node -> fleet.isolate(List.of(node)));
    fleet.run(4 * NODE_TIMEOUT);
    three.forEach(node -> assertTrue(node.connected() && node.manager.cluster().isEmpty()));

    fleet.settle();
  }

  @Test
  void aMinorityThatHasGrownLargerJoinsTheMajorityAndNotTheOtherWayRound() {
    List<SimNode> three = clusterOf(3);
    fleet.isolate(three.subList(0, 1));
    fleet.run(3 * NODE_TIMEOUT);
    List<SimNode> grown = fleet.start(3);
    fleet.isolate(three.subList(1, 3));
    fleet.awaitJoins();
    Object before = three.get(1).manager.cluster().orElseThrow();

    fleet.settle();

    assertEquals(before, grown.get(0).manager.cluster().orElseThrow());
  }

  private List<SimNode> clusterOf(int size) {
    fleet.data.neverApart();
    List<SimNode> nodes = fleet.start(size);
    fleet.settle();
    return nodes;
  }

  private void kill(List<SimNode> victims) {
    victims.forEach(fleet.data::mayLoseLastWrites);
    victims.forEach(fleet::kill);
  }

  private long count(SimNode node) {
    return node.await(fleet.data::count).await();
  }

  private void assertAllReady() {
    fleet.nodes().forEach(node -> assertEquals("", node.manager.overview().trouble()));
  }
}
