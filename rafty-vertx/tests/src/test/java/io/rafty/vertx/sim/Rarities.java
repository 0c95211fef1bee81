package io.rafty.vertx.sim;

import io.rafty.vertx.sim.fault.Selection;
import io.rafty.vertx.sim.fault.Selection.Background;
import java.util.random.RandomGenerator;

/**
 * Rare faults, which half of the runs have in addition to their {@link Mix}. They have their own random numbers: a new
 * kind of fault here does not change the runs without it.
 *
 * @param copies      weight of servers that are set up twice
 * @param halves      weight of logs lost without their snapshots, or snapshots without their log
 * @param damage      weight of files damaged while a server is down
 * @param suspensions weight of virtual machines suspended together with their clocks
 * @param neighbour   whether a second cluster runs in the same network, and addresses move between them
 * @param late        share of commands that a state machine executes slowly
 */
public record Rarities(int copies, int halves, int damage, int suspensions, boolean neighbour, double late) {

  public static final Rarities NONE = new Rarities(0, 0, 0, 0, false, 0);

  /** No suspensions with leases: leases are not safe if clocks stop, as the manual says. */
  static Rarities draw(RandomGenerator random, boolean leases) {
    if (random.nextBoolean()) {
      return NONE;
    }
    return new Rarities(weight(random), weight(random), weight(random), leases ? 0 : weight(random),
      random.nextInt(5) == 0, random.nextInt(3) == 0 ? random.nextDouble() * 0.05 : 0);
  }

  /** The same without what the selection leaves out. */
  Rarities less(Selection selection) {
    return selection.lacks(Background.LATE) ? new Rarities(copies, halves, damage, suspensions, neighbour, 0) : this;
  }

  private static int weight(RandomGenerator random) {
    return random.nextBoolean() ? 0 : 1 + random.nextInt(4);
  }
}
