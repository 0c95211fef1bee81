package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ClusterTimeTest {

  private final ClusterTime time = new ClusterTime();

  @Test
  void aLeaderContinuesFromItsLogByItsOwnClock() {
    time.follow(1_000_000, true, 1, 700);
    time.lead(3, 1_000_000, false);
    assertEquals(700, time.of(1_000_000, 700));
    assertEquals(750, time.of(1_000_050, 700));
    assertEquals(760, time.of(1_000_060, 750), "the leader's own entries change nothing");
  }

  @Test
  void aLeaderAdoptsTheTimeOfInheritedEntriesOnceTheyAreApplied() {
    time.lead(3, 1_000_000, true);
    assertEquals(700, time.of(1_000_000, 700));
    assertEquals(20_000, time.of(1_000_010, 20_000));
    assertEquals(20_005, time.of(1_000_015, 20_000));
  }

  @Test
  void timePassesWithoutCommandsWhoeverLeadsButNotWithoutALeader() {
    time.follow(1_000_000, true, 1, 700);
    time.follow(1_025_000, false, 1, 700);
    time.follow(1_900_000, true, 1, 700);
    time.lead(5, 1_903_000, false);
    assertEquals(28_700, time.of(1_903_000, 700));
  }

  @Test
  void eachCommandBeginsTheCountAnewEvenIfItsTimeIsNoLater() {
    time.follow(1_000_000, true, 1, 700);
    time.follow(1_025_000, true, 2, 700);
    time.lead(5, 1_026_000, false);
    assertEquals(1_700, time.of(1_026_000, 700));
  }

  @Test
  void aCommandThatIsNotAppliedYetMayHaveRenewedALeaseJustNow() {
    time.follow(1_000_000, true, 1, 700);
    time.lead(5, 1_025_000, true);
    assertEquals(700, time.of(1_025_000, 700));
  }
}
