package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when a timer is due, for delays from the whole range of {@link Duration}. */
@Tag("full")
class TimerDelayTest {

  private static final long START = 1_000;

  record Bells(List<Long> rungAt) {
  }

  /** Returns the leader, the follower and a restored server, after a timer was scheduled at {@link #START}. */
  private static List<Replica<Bells>> serversWithTimer(Duration delay) {
    ScriptedService<Bells, Void> service = ScriptedService.of(Bells.class);
    service.leader.pass(START);
    service.follower.pass(START);
    service.run((bells, step) -> step.schedule("bell", delay, new ScriptedService.Run()));
    return List.of(service.leader, service.follower, service.follower.restored());
  }

  private static boolean isDue(Replica<Bells> server, long afterMillis) {
    return server.machine.hasOwnWork(START + afterMillis, START + afterMillis);
  }

  @Test
  void aTimerIsDueInTheFirstMillisecondThatIsNotEarly() {
    Map<Duration, Long> dueAfter = Map.of(Duration.ofNanos(1), 1L, Duration.ofMillis(1), 1L,
      Duration.ofNanos(1_000_001), 2L, Duration.ofNanos(1_999_999), 2L, Duration.ofDays(36_500), 3_153_600_000_000L);
    dueAfter.forEach((delay, millis) -> serversWithTimer(delay).forEach(server -> {
      assertFalse(isDue(server, millis - 1), () -> "a timer of " + delay + " is early");
      assertTrue(isDue(server, millis), () -> "a timer of " + delay + " is late");
    }));
  }

  @Test
  void aTimerWithoutAPositiveDelayIsDueAtOnce() {
    for (Duration delay : List.of(Duration.ZERO, Duration.ofNanos(-1), Duration.ofSeconds(Long.MIN_VALUE))) {
      serversWithTimer(delay).forEach(server -> assertTrue(isDue(server, 0), delay::toString));
    }
  }

  @Test
  void aTimerWithAnEndlessDelayIsNotDueInAThousandYears() {
    for (Duration delay : List.of(Duration.ofMillis(Long.MAX_VALUE - START), Duration.ofMillis(Long.MAX_VALUE),
      Duration.ofSeconds(Long.MAX_VALUE), ChronoUnit.FOREVER.getDuration())) {
      serversWithTimer(delay).forEach(server ->
        assertFalse(isDue(server, ChronoUnit.MILLENNIA.getDuration().toMillis()), delay::toString));
    }
  }
}
