package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server joins a quiet cluster, and its disk is so slow that it lags whenever it must prove that the disk works. */
@Simulated
@Tag("full")
class SlowLearnerTest extends Story {

  private SimCluster joinedBy(long diskMillis, int maxVoters) {
    SimCluster cluster = newCluster().limits(options -> options.setMaxVoters(maxVoters)).start("1", "2", "3");
    write(cluster, "first");
    followers(cluster).get(0).crash();
    cluster.diskLatency(() -> diskMillis * 1000).add("4", List.of(leader(cluster).id())).start();
    cluster.run(60_000);
    return cluster;
  }

  private static void assertQuiet(SimCluster cluster) {
    SimServer leader = leader(cluster);
    long last = leader.state().lastIndex();
    cluster.run(30_000);
    assertEquals(last, leader.state().lastIndex(), "nobody has sent a command");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aSlowLearnerTakesTheVoteOfAServerThatIsGone(int maxVoters) {
    SimCluster cluster = joinedBy(800, maxVoters);
    assertQuiet(cluster);
    assertTrue(leader(cluster).state().configuration().isVoter("4"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aLearnerGetsNoVoteIfItsDiskNeedsLongerThanAProofLasts(int maxVoters) {
    assertFalse(leader(joinedBy(5_000, maxVoters)).state().configuration().isVoter("4"));
  }
}
