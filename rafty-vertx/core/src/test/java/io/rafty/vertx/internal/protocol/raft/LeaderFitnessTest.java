package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntriesResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a follower reports its fitness. Servers of other releases read these values, so they must not change. */
class LeaderFitnessTest {

  @ParameterizedTest
  @CsvSource({"FIT,0,0", "FIT,501,501", "FIT,2147483647,2147483647", "PREPARING,0,4294967296",
    "PREPARING,700,4294967996", "HANDS_OVER,0,8589934592", "AHEAD,0,12884901888", "AWAITS_VERSION,5,17179869189"})
  void theFitnessAndTheDelayShareOneField(LeaderFitness fitness, long delay, long field) {
    assertEquals(field, fitness.encodeWith(delay));
    AppendEntriesResponse response = new AppendEntriesResponse(1, true, 1, 0, field);
    assertEquals(fitness, LeaderFitness.decode(response.conflictIndex()));
    assertEquals(delay, response.applyDelay());
  }

  @ParameterizedTest
  @CsvSource({"quota-full,FIT", "of-a-later-release,FIT", "index-building,PREPARING", "stopped,HANDS_OVER",
    "disk-stalled,HANDS_OVER", "state-machine-failed,HANDS_OVER", "outvoted,HANDS_OVER",
    "restoring-snapshot,HANDS_OVER", "index-building schema-changed,HANDS_OVER"})
  void theWorstConditionDecides(String kinds, LeaderFitness fitness) {
    assertEquals(fitness,
      LeaderFitness.of(Stream.of(kinds.split(" ")).map(kind -> new NodeCondition(kind, "", "a detail")).toList()));
  }

  @Test
  void aHugeDelayDoesNotChangeTheFitness() {
    assertEquals(Integer.MAX_VALUE, LeaderFitness.FIT.encodeWith(Long.MAX_VALUE));
  }

  @Test
  void anUnknownValueIsTheWorstCase() {
    assertEquals(LeaderFitness.HANDS_OVER, LeaderFitness.decode(7L << 32));
  }

  @Test
  void aFailedFollowerReportsALargerValueThanAPreparingFollower() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1);
    follower.core().appliedState().fail(follower.now(), 2, 2, "a bug");
    long call = follower.append(1, "b", 2, 1, 2);
    assertTrue(follower.sync().appendAnswer(call).conflictIndex() > LeaderFitness.PREPARING.encodeWith(0));
  }

  @Test
  void aFollowerThatKnowsOfItsDivergenceReportsThatItWouldHandOver() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1);
    follower.core().appliedState().compared(Map.of("a", true, "b", false, "c", false));
    long call = follower.append(1, "b", 2, 1, 2);
    assertEquals(LeaderFitness.HANDS_OVER, LeaderFitness.decode(follower.sync().appendAnswer(call).conflictIndex()));
  }
}
