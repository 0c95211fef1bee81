package io.rafty.vertx.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** The cluster's time continues from the log, and advances with each leader's own clock. */
class ClusterTimeTest {

  private final ClusterTime time = new ClusterTime();

  @Test
  void theTimeContinuesFromTheLogWhateverTheLeadersClockSays() {
    assertEquals(700, time.of(3, 1_000_000, 700));
    assertEquals(750, time.of(3, 1_000_050, 700));
    assertEquals(760, time.of(3, 1_000_060, 750), "the leader's own entries change nothing");
  }

  @Test
  void aNewLeaderAdoptsTheTimeOfInheritedEntriesOnceApplied() {
    assertEquals(700, time.of(3, 1_000_000, 700));
    assertEquals(20_000, time.of(3, 1_000_010, 20_000));
    assertEquals(20_005, time.of(3, 1_000_015, 20_000));
  }

  @Test
  void aReelectedLeaderContinuesFromTheLog() {
    assertEquals(700, time.of(3, 1_000_000, 700));
    assertEquals(900, time.of(5, 1_900_000, 900), "other servers have led since");
  }
}
