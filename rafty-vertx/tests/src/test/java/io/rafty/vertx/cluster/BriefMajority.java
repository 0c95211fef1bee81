package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import java.util.List;

/**
 * A node is cut off, and reaches the other nodes for a few milliseconds now and then. Each confirmation of its quorum
 * postpones the moment at which it counts as isolated. So each confirmation must also complete the lookups that began
 * before it.
 */
public final class BriefMajority {

  private BriefMajority() {
  }

  /** Runs a seed, and throws if a guarantee is violated. */
  public static void play(long seed) {
    Fleet fleet = new Fleet(seed);
    fleet.data.unusedUntil(Long.MAX_VALUE);
    List<SimNode> side = fleet.start(3).subList(0, 1);
    fleet.settle();

    for (int flap = 0; flap < 20; flap++) {
      fleet.isolate(side);
      for (int lookups = 1 + fleet.random.nextInt(10); lookups > 0; lookups--) {
        fleet.consumers.lookUp(side.get(0), "address " + flap + " " + lookups);
        fleet.run(fleet.random.nextLong(NODE_TIMEOUT / 20));
      }
      fleet.heal();
      fleet.run(1 + fleet.random.nextInt(150));
      fleet.isolate(side);
      fleet.run(fleet.random.nextBoolean() ? NODE_TIMEOUT / 2 : 0);
      fleet.heal();
      fleet.run(fleet.random.nextInt(1000));
    }
    fleet.settle();
  }
}
