package io.rafty.vertx.sim;

import io.rafty.vertx.sim.fault.Selection;
import io.rafty.vertx.sim.fault.Selection.Background;
import io.rafty.vertx.testkit.internal.Network;
import java.util.random.RandomGenerator;

/**
 * The faults and options of one run, drawn from its seed (swarm testing): many runs with a few frequent kinds of faults
 * find more bugs than runs with a little of everything.
 *
 * @param clients         number of clients
 * @param keys            number of keys that they use
 * @param thinkMillis     average time between two operations of a client
 * @param calmStartMillis time before the first fault
 * @param gapMillis       average time between two faults
 * @param partitions      weight of cutting links
 * @param crashes         weight of power failures of single servers
 * @param kills           weight of killed processes
 * @param pauses          weight of paused processes
 * @param blackouts       weight of power failures of all servers
 * @param disks           weight of disks that fail, fill or stall
 * @param members         weight of joins, removals, moves and lost disks
 * @param weather         how the links behave
 * @param slowDisks       share of very slow writes
 * @param drift           largest deviation of a clock's rate
 * @param entriesPerBatch limit of entries in a message
 * @param window          limit of messages in flight
 * @param tailBytes       limit of entries in memory
 * @param segmentBytes    size of a file of the log
 * @param leases          whether leaders answer reads by lease
 * @param snapshotBytes   size of the log between two snapshots; 0 for none
 * @param chunkBytes      limit of a message with a piece of a snapshot
 * @param preferences     whether servers have different priorities as leaders
 * @param witness         whether there are witnesses
 * @param pendingBytes    limit of uncommitted commands
 * @param sessionMillis   timeout of unused sessions; 0 for none
 */
public record Mix(int clients, int keys, long thinkMillis, long calmStartMillis, long gapMillis, int partitions,
                  int crashes, int kills, int pauses, int blackouts, int disks, int members, Network.Weather weather,
                  double slowDisks, double drift, int entriesPerBatch, int window, long tailBytes, int segmentBytes,
                  boolean leases, long snapshotBytes, int chunkBytes, boolean preferences, boolean witness,
                  long pendingBytes, int sessionMillis) {

  /** Longer than a run. */
  private static final int LASTING = 600_000;

  public static Mix draw(RandomGenerator random) {
    boolean calm = random.nextInt(10) == 0;
    boolean crowded = random.nextInt(25) == 0;
    return new Mix(crowded ? 40 : 1 + random.nextInt(6), 1 + random.nextInt(4), 60 + random.nextInt(400),
      random.nextInt(3) == 0 ? 0 : 4_000, calm ? 1_000_000 : 400 + random.nextInt(6_000),
      weight(random), weight(random), weight(random), weight(random), weight(random) / 4, weight(random),
      weight(random),
      calm || random.nextBoolean() ? Network.Weather.CALM : new Network.Weather(random.nextDouble() * 0.1,
        random.nextDouble() * 0.1, 100, 500 + random.nextInt(20_000), random.nextDouble() * 0.05),
      random.nextBoolean() ? 0 : random.nextDouble() * 0.02, random.nextBoolean() ? 0 : random.nextDouble() * 0.05,
      pick(random, 1, 2, 64, 1024), pick(random, 1, 2, 8), pick(random, 0, 200, 1 << 20),
      pick(random, 4096, 8192, 1 << 16), random.nextBoolean(),
      pick(random, 0, 300, 2_000, 20_000), pick(random, 150, 1_000, 10_000),
      random.nextInt(3) == 0, random.nextInt(3) == 0,
      crowded ? 1024 : 1 << 20, pick(random, 0, 200, 3_000, LASTING, LASTING));
  }

  /** The exact bound by which one clock may be faster than another, without a margin. */
  public double clockBound() {
    return (1 + drift) / (1 - drift) - 1;
  }

  /** The same mix with faults so frequent that they overlap. */
  Mix dense() {
    return new Mix(Math.min(clients, 6), keys, thinkMillis, 2_000, Math.min(gapMillis, 400 + gapMillis % 1_500),
      partitions, crashes, kills, pauses, blackouts, disks, members + 1, weather, slowDisks, drift, entriesPerBatch,
      window, tailBytes, segmentBytes, leases, snapshotBytes, chunkBytes, preferences, witness, pendingBytes,
      sessionMillis);
  }

  /** The same mix without what the selection leaves out. */
  Mix less(Selection selection) {
    return new Mix(selection.lacks(Background.CLIENTS) ? 1 : clients, keys, thinkMillis, calmStartMillis, gapMillis,
      partitions, crashes, kills, pauses, blackouts, disks, members,
      selection.lacks(Background.WEATHER) ? Network.Weather.CALM : weather,
      selection.lacks(Background.SLOW_DISKS) ? 0 : slowDisks, selection.lacks(Background.DRIFT) ? 0 : drift,
      entriesPerBatch, window, tailBytes, segmentBytes, leases,
      snapshotBytes, chunkBytes, preferences, witness,
      pendingBytes, sessionMillis);
  }

  /** Zero in half of the cases. */
  private static int weight(RandomGenerator random) {
    return random.nextBoolean() ? 0 : 1 + random.nextInt(8);
  }

  private static int pick(RandomGenerator random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
