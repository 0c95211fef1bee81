package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.JobSchedule;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * The instants of an application's schedule, in whole seconds since 1970. Cron libraries differ in how they treat a
 * fraction of a second, so the schedule never gets one.
 *
 * @param label names the job in messages
 */
record JobCalendar(String label, JobSchedule schedule) {

  /** The schedule has no further instant. */
  static final long END = Long.MAX_VALUE;

  /** The schedule has failed. Like {@link #END}, this is later than any instant, so that no run is due for it. */
  static final long UNKNOWN = END - 1;

  static long seconds(long millis) {
    return Math.floorDiv(millis, 1_000);
  }

  /** The milliseconds from a time of the wall clock until an instant; {@code Long.MAX_VALUE} if it never comes. */
  static long millisUntil(long instant, long wallClock) {
    return instant > Long.MAX_VALUE / 1_000 ? Long.MAX_VALUE : instant * 1_000 - wallClock;
  }

  /** The first instant after a time, {@link #END} or {@link #UNKNOWN}. */
  long next(long after) {
    return ExceptionSafeCalls.value(() -> nextOrThrow(after), UNKNOWN);
  }

  /** Why the schedule gives no instant after this time; empty if it does, or has ended. */
  Optional<Throwable> failure(long after) {
    return ExceptionSafeCalls.run(() -> nextOrThrow(after));
  }

  private long nextOrThrow(long after) {
    Instant time = Instant.ofEpochSecond(after);
    return Objects.requireNonNull(schedule.next(time), "it has returned null instead of Optional.empty()").map(next -> {
      if (!next.isAfter(time)) {
        throw new IllegalArgumentException("it has returned " + next + " for " + time + ", but not a later instant");
      }
      return next.getEpochSecond() + (next.getNano() > 0 ? 1 : 0);
    }).orElse(END);
  }

  /** True if the schedule is known to lack that instant. While it fails, that is unknown. */
  boolean excludes(long instant) {
    long found = next(instant - 1);
    return found != instant && found != UNKNOWN;
  }

  /**
   * The latest instant from {@code first} up to {@code now}. A binary search, because there may be millions. It begins
   * near {@code now}, so that it is not misled by a time in the past for which the schedule fails.
   */
  long latest(long first, long now) {
    long back = 1;
    while (now - back > first && next(now - back) > now) {
      back *= 2;
    }
    long latest = now - back > first ? next(now - back) : first;
    long bound = now;
    while (latest < bound) {
      long middle = latest + (bound - latest) / 2;
      long found = next(middle);
      if (found <= bound) {
        latest = found;
      } else {
        bound = middle;
      }
    }
    return latest;
  }

  /**
   * Rejects a schedule that counts from its argument, because every server would have instants of its own. A schedule
   * that fails is accepted, so that a server can restart meanwhile: some parsers fail around daylight saving time.
   */
  void check(long wallClock) {
    long now = seconds(wallClock);
    if (moves(next(now)) || moves(next(next(now))) || (returnsItsArgument(now) && returnsItsArgument(now + 1))) {
      throw new IllegalArgumentException("the schedule of " + label + " gives different instants depending on when it"
        + " is asked: return fixed instants, such as every full hour, or give the job a period instead");
    }
  }

  private boolean moves(long instant) {
    return instant < UNKNOWN && excludes(instant);
  }

  private boolean returnsItsArgument(long after) {
    Instant time = Instant.ofEpochSecond(after);
    return ExceptionSafeCalls.value(() -> schedule.next(time).equals(Optional.of(time)), false);
  }
}
