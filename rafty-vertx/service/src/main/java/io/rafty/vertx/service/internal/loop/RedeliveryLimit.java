package io.rafty.vertx.service.internal.loop;

/**
 * Limits the events that a consumer handles beyond its replicated position, which a new leader redelivers. A fast
 * consumer may go further, or it would spend most of its time waiting for its position to be committed.
 */
final class RedeliveryLimit {

  private static final int MIN_EVENTS = 1000;
  private static final int MAX_EVENTS = 10_000;
  /** The events of the current and the previous period count, so none of them is older than 250 ms. */
  private static final long PERIOD_MILLIS = 125;

  private long period;
  private long inPeriod;
  private long inPreviousPeriod;

  /** Counts a successful call that began at that time, in milliseconds. */
  void count(long beganAt) {
    long own = beganAt / PERIOD_MILLIS;
    if (own > period) {
      inPreviousPeriod = own == period + 1 ? inPeriod : 0;
      inPeriod = 0;
      period = own;
    }
    inPeriod++;
  }

  int events(long now) {
    long age = now / PERIOD_MILLIS - period;
    long recent = (age <= 1 ? inPeriod : 0) + (age == 0 ? inPreviousPeriod : 0);
    return Math.clamp(recent, MIN_EVENTS, MAX_EVENTS);
  }
}
