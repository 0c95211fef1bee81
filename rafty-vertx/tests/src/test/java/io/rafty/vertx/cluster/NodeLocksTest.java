package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static io.rafty.vertx.shared.SharedDataOptions.DEFAULT_LEASE_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.sim.Stories;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock belongs to the simulated node that took it, for as long as its lease lasts. */
@Simulated
class NodeLocksTest {

  private final Fleet fleet = new Fleet(1);

  @ParameterizedTest(name = "node {0} holds it")
  @ValueSource(ints = {0, 1})
  void theSurvivorOfTwoKeepsItsLockWhenTheOtherIsRestarted(int holder) {
    List<SimNode> two = clusterOf(2);
    FencedLock lock = lock(two.get(holder));

    fleet.kill(two.get(1 - holder));
    fleet.run(NODE_TIMEOUT);
    SimNode restarted = fleet.startAt(two.get(1 - holder).address);
    fleet.awaitJoins();

    assertStaysHeld(lock, restarted);
  }

  @ParameterizedTest(name = "{0} ms after it was granted")
  @ValueSource(ints = {0, 450, 1200, 2400, 4900})
  @Tag("full")
  void aLockSurvivesAPauseThatGetsItsNodeRemoved(int millis) {
    List<SimNode> three = clusterOf(3);
    FencedLock lock = lock(three.get(0));
    fleet.run(millis);

    three.get(0).freeze(DEFAULT_LEASE_MILLIS * 8 / 10);
    fleet.run(DEFAULT_LEASE_MILLIS);

    assertEquals(1, fleet.rosters.removals(three.get(0)));
    assertStaysHeld(lock, three.get(1));
  }

  @Test
  @Tag("full")
  void aLockThatIsLostIsLoggedByName() {
    List<SimNode> three = clusterOf(3);
    FencedLock lock = lock(three.get(0));

    fleet.isolate(three.subList(0, 1));
    fleet.run(DEFAULT_LEASE_MILLIS);

    assertFalse(lock.isHeld());
    assertTrue(Stories.last(100, fleet.world).contains("lock 'lock' with token " + lock.token() + " is lost"));
  }

  @Test
  void aNodeThatContinuesAloneGivesUpItsLock() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    List<SimNode> three = clusterOf(3);
    FencedLock lock = lock(three.get(0));

    fleet.isolate(three.subList(0, 1));
    fleet.run(3 * NODE_TIMEOUT);

    assertTrue(three.get(0).await(fleet.data::count).succeeded());
    assertTrue(lock.lost().isComplete());
  }

  @Test
  void aClosingNodeLetsTheWorkUnderItsLockEnd() {
    List<SimNode> three = clusterOf(3);
    FencedLock lock = lock(three.get(0));
    Future<FencedLock> next = request(three.get(1));

    three.get(0).leave();
    fleet.run(300);
    assertFalse(next.isComplete());
    three.get(0).run(lock::release);
    fleet.run(50);

    assertTrue(next.succeeded());
    assertFalse(three.get(0).alive());
  }

  @Test
  void aClosingNodePassesOnALockThatIsNeverReleased() {
    List<SimNode> three = clusterOf(3);
    lock(three.get(0));
    Future<FencedLock> next = request(three.get(1));

    three.get(0).leave();
    fleet.run(1100);

    assertTrue(next.succeeded());
    assertTrue(Stories.last(100, fleet.world).contains("may get it: this node is leaving"));
  }

  @Test
  void aClosingNodeTakesNoMoreLocks() {
    List<SimNode> three = clusterOf(3);
    FencedLock lock = lock(three.get(0));
    Future<FencedLock> second = request(three.get(0));

    three.get(0).leave();
    three.get(0).run(lock::release);
    fleet.run(100);

    assertTrue(second.failed());
    assertTrue(lock(three.get(1)).isHeld());
  }

  private List<SimNode> clusterOf(int size) {
    List<SimNode> nodes = fleet.start(size);
    fleet.settle();
    return nodes;
  }

  private FencedLock lock(SimNode holder) {
    return holder.await(node -> fleet.data.lock(node, 0)).await();
  }

  private Future<FencedLock> request(SimNode node) {
    return Future.future(granted -> node.run(() -> fleet.data.lock(node, DEFAULT_LEASE_MILLIS).onComplete(granted)));
  }

  private void assertStaysHeld(FencedLock lock, SimNode rival) {
    Throwable refusal = rival.await(node -> fleet.data.lock(node, 2 * DEFAULT_LEASE_MILLIS)).cause();
    assertEquals(SharedDataException.Reason.TIMEOUT, assertInstanceOf(SharedDataException.class, refusal).reason());
    assertTrue(lock.isHeld());
  }
}
