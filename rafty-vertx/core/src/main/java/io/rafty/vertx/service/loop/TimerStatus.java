package io.rafty.vertx.service.loop;

/**
 * The timers of a service that should have run on this leader.
 *
 * @param lateMillis how long the earliest timer that is not postponed has been due
 * @param postponed the number of timers that could not run, and will be tried again
 * @param why the reason for which the latest of them was postponed; empty if there is none
 */
public record TimerStatus(long lateMillis, int postponed, String why) {
}
