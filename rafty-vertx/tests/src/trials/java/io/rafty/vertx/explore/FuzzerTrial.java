package io.rafty.vertx.explore;

import io.rafty.vertx.Depth;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

/** Many thousand random runs, with every fault and every judge. */
class FuzzerTrial {

  private static final long FROM = Long.getLong("rafty.explore.from", 1_000_000);
  private static final long RUNS = Depth.seedCount(200_000);

  @Test
  void noRunBreaksAnything() {
    FuzzerTest.breakNothing(new Fuzzer(EnumSet.allOf(Judge.class)), FROM, RUNS,
      "-Ptrials test -Dtest=FuzzerTrial");
  }

  @Test
  void noRunWithReadsAndLateMessagesBreaksAnything() {
    FuzzerTest.breakNothing(new Fuzzer(EnumSet.allOf(Judge.class)).withReadsAndLateMessages(), FROM, RUNS / 5,
      "-Ptrials test -Dtest=FuzzerTrial");
  }
}
