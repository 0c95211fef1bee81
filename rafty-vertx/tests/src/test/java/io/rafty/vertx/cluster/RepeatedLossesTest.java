package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static io.rafty.vertx.shared.SharedDataOptions.DEFAULT_LEASE_MILLIS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One cluster loses its quorum again and again, so each recovery begins with what the earlier recoveries have left.
 * Every time, the locks must behave as the manual says, with any timeout and on any node, and their fencing tokens must
 * increase.
 */
@Simulated
@Tag("full")
class RepeatedLossesTest {

  private static final int LOSSES = 4;
  private static final long HOUR = 3_600_000;

  @Test
  void locksKeepTheirGuaranteesThroughAnySequenceOfLosses() {
    for (int seed : Depth.seeds(Depth.seedCount(6, 200)).toArray()) {
      try {
        new Run(seed).play();
      } catch (Violation | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  @Test
  void aNodeThatHasRespondedSinceItWasDeclaredDeadIsWaitedForAgain() {
    Fleet fleet = new Fleet(1);
    fleet.options.setMaxVoters(5);
    List<SimNode> five = fleet.start(5);
    fleet.settle();
    SimNode survivor = five.get(0);
    List<SimNode> alive = five.subList(1, 2);
    List<SimNode> dead = five.subList(2, 5);
    fleet.isolate(alive);
    dead.forEach(fleet::kill);
    fleet.run(3 * NODE_TIMEOUT);
    fleet.operator.declareDead(survivor, alive).await();
    fleet.heal();
    fleet.run(2 * NODE_TIMEOUT);

    fleet.isolate(alive);
    fleet.operator.declareDead(survivor, dead).await();
    fleet.run(4 * NODE_TIMEOUT);

    String trouble = survivor.manager.overview().trouble();
    assertFalse(survivor.ready());
    assertTrue(trouble.contains("declare them dead: [" + alive.get(0).address + "]"), trouble);
  }

  private static final class Run {

    private final Fleet fleet;
    private long lastToken;
    private int names;

    private Run(int seed) {
      fleet = new Fleet(seed);
      fleet.respondsToEveryPoll = true;
    }

    private void play() {
      SimNode founder = fleet.start(1).get(0);
      // In odd seeds, the first node's clock is an hour ahead. Tokens must keep increasing even so.
      fleet.clockErrors.put(founder.address, fleet.world.seed() % 2 * HOUR);
      fleet.awaitJoins();
      lock(founder, NODE_TIMEOUT).await();
      fleet.clockErrors.clear();
      for (int loss = 0; loss < LOSSES; loss++) {
        resize(fleet.random.nextInt(2, 4));
        SimNode survivor = fleet.any(fleet.nodes());
        List<SimNode> others = fleet.nodes().stream().filter(node -> !node.equals(survivor)).toList();
        FencedLock held = lock(survivor, 0).await();
        if (others.size() == 1) {
          loseOneOfTwo(survivor, others, held);
        } else {
          loseTheLastWrites(survivor, others, held);
        }
      }
    }

    private void resize(int size) {
      fleet.some(Math.max(0, fleet.nodes().size() - size)).forEach(SimNode::leave);
      fleet.start(size - fleet.staying().size());
      fleet.run(2 * NODE_TIMEOUT);
      awaitReady();
      // A node that joins soon after writes were lost pauses before it grants locks, so wait for every node.
      fleet.nodes().forEach(node -> lock(node, 2 * DEFAULT_LEASE_MILLIS).await());
    }

    private void loseOneOfTwo(SimNode survivor, List<SimNode> other, FencedLock held) {
      other.forEach(fleet::kill);
      confirmDeaths(survivor, other);
      awaitReady();

      check(held.isHeld(), "the survivor of two has lost its lock");
      lock(survivor, 0).await();
    }

    private void loseTheLastWrites(SimNode survivor, List<SimNode> majority, FencedLock held) {
      fleet.isolate(List.of(survivor));
      for (int unknown = 0; unknown < 3; unknown++) {
        lock(fleet.any(majority), NODE_TIMEOUT).await();
      }
      majority.forEach(fleet::kill);
      fleet.heal();
      long confirmedAt = fleet.now();
      confirmDeaths(survivor, majority);
      awaitReady();

      check(!held.isHeld(), "a lock has outlasted a loss of writes");
      while (lock(fleet.any(fleet.nodes()), fleet.any(List.of(0, 0, 1, 100, 2_000))).failed()) {
        check(fleet.now() - confirmedAt < 4 * DEFAULT_LEASE_MILLIS, "no lock is granted any more");
        fleet.run(200);
      }
      check(fleet.now() - confirmedAt >= DEFAULT_LEASE_MILLIS,
        "a lock is granted " + (fleet.now() - confirmedAt) + " ms after a loss of writes");
    }

    private void confirmDeaths(SimNode survivor, List<SimNode> dead) {
      if (fleet.random.nextBoolean()) {
        dead.forEach(node -> fleet.startAt(node.address));
      } else {
        fleet.operator.declareDead(survivor, dead).await();
      }
      // Until the survivor notices the deaths, it still counts as ready.
      fleet.run(NODE_TIMEOUT);
    }

    private void awaitReady() {
      fleet.await(Guarantee.HEALS, 6 * NODE_TIMEOUT, () -> fleet.nodes().stream().filter(node -> !node.ready())
        .findFirst().map(node -> node + " is not ready: " + node.manager.overview().trouble()));
    }

    /** Requests a lock that was never used before. */
    private Future<FencedLock> lock(SimNode node, long timeout) {
      String name = "lock " + ++names;
      Future<FencedLock> lock = node.await(on -> on.manager.lock(name, timeout));
      if (lock.succeeded()) {
        long token = lock.result().token();
        check(token > lastToken, node + " gets token " + token + " after " + lastToken);
        lastToken = token;
      }
      return lock;
    }

    private void check(boolean holds, String otherwise) {
      if (!holds) {
        throw fleet.broken(Guarantee.LOCKS_AND_COUNTERS, otherwise);
      }
    }
  }
}
