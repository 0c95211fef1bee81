package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.BusyServers;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Seeded runs in which work takes time. {@code -Drafty.seeds=N} sets the number of seeds for each kind of run.
 */
@Simulated
@Tag("full")
class BusyServersTest {

  private static final long SEEDS = Depth.seedCount(10, 100);

  @ParameterizedTest(name = "{0} groups")
  @ValueSource(ints = {1, 100})
  @Tag("full")
  void aFloodOfReadsCausesNoElection(int groups) {
    check(1, seed -> assertShort(LoadRuns.floodOfReads(seed, Plant.NONE, groups)));
  }

  @ParameterizedTest(name = "{0} groups")
  @ValueSource(ints = {1, 100})
  @Tag("full")
  void aBurstOfCommandsCausesNoElection(int groups) {
    check(1, seed -> assertShort(LoadRuns.floodOfCommands(seed, Plant.NONE, groups, 10_000)));
  }

  @ParameterizedTest(name = "{0} groups")
  @ValueSource(ints = {1, 100})
  @Tag("full")
  void aFloodOfCommandsCausesNoElection(int groups) {
    check(1, seed -> assertShort(LoadRuns.floodOfCommands(seed, Plant.NONE, groups, 60_000)));
  }

  /**
   * Checks the longest pass of an event loop. A pass gets enough time for its own budget, the rest of the previous
   * budget, and the messages.
   */
  private static void assertShort(long longestPassMicros) {
    assertTrue(longestPassMicros < 25_000, "a pass took " + longestPassMicros + " microseconds");
  }

  @Test
  void aPauseOfAllServersCausesNoElection() {
    check(SEEDS, seed -> LoadRuns.commonPauses(seed, Plant.NONE));
  }

  @Test
  void serversThatAreAllStarvedKeepTheirLeader() {
    check(SEEDS, seed -> LoadRuns.commonStarvation(seed, Plant.NONE));
  }

  @Test
  @Tag("full")
  void manyGroupsOnOneEventLoopKeepTheirLeadersThroughPausesAndStarvation() {
    check(Math.max(2, SEEDS / 10), seed -> {
      BusyServers servers = LoadRuns.drawServers(seed, Plant.NONE, 100);
      LoadRuns.commonPauses(servers);
      LoadRuns.commonStarvation(servers);
    });
  }

  @Test
  void aClusterWhoseVotesTakeTwoSecondsElectsALeader() {
    check(SEEDS, seed -> SlowVotes.run(seed, Plant.NONE));
  }

  @Test
  @Tag("full")
  void manyGroupsWhoseVotesTakeTwoSecondsElectLeaders() {
    check(Math.max(2, SEEDS / 10), seed -> SlowVotes.run(seed, Plant.NONE, 100));
  }

  @Test
  void leaseReadsAreLinearizableWhileServersArePausedAndStarved() {
    check(SEEDS, seed -> PausedLeases.run(seed, Plant.NONE));
  }

  private static void check(long seeds, LongConsumer run) {
    Seeds.check("BusyServersTest", seeds, run);
  }
}
