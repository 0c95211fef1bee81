package io.rafty.vertx.service.internal.loop;

import java.util.Optional;

/**
 * The timers of a service that should have run on this leader.
 *
 * @param lateMillis how long the earliest timer that is neither postponed nor failed has been due
 * @param postponed the number of timers that could not run, and will be tried again
 * @param why the reason for which the latest of them was postponed; empty if there is none
 */
public record TimerStatus(long lateMillis, int postponed, String why, Optional<Failed> failed) {

  public static final TimerStatus NONE = new TimerStatus(0, 0, "", Optional.empty());

  /**
   * The timers that are kept because their handlers have failed.
   *
   * @param timedOut how many of them have exceeded the time limit
   */
  public record Failed(int count, int timedOut, String oldestKey) {
  }
}
