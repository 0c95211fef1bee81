package io.rafty.vertx.internal.node.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Role;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A leader gets one entry in each millisecond, and may take a second to apply it. */
class CatchUpTrackerTest {

  private final CatchUpTracker tracker = new CatchUpTracker(0, 1000);

  private Set<Boolean> verdicts(long from, long to, long behind) {
    Set<Boolean> verdicts = new HashSet<>();
    for (long now = from; now < to; now += 100) {
      tracker.see(now, new NodeState("a", Role.LEADER, 2, Optional.of("a"), Optional.of("a"), now, now - behind, now,
        now, Configuration.NONE, true, ""));
      verdicts.add(tracker.caughtUp());
    }
    return verdicts;
  }

  @Test
  void behindALongQueueItIsNeverCaughtUpThoughItApplies() {
    verdicts(10_000, 20_000, 6_000);
    assertEquals(Set.of(false), verdicts(20_000, 40_000, 6_000));
    verdicts(40_000, 41_000, 500);
    assertEquals(Set.of(true), verdicts(41_000, 60_000, 500));
  }
}
