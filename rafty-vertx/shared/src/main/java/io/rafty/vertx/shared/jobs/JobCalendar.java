package io.rafty.vertx.shared.jobs;

import io.rafty.vertx.shared.JobSchedule;
import java.time.Instant;
import java.util.Objects;

/**
 * The instants of an application's schedule, in whole seconds since 1970. Cron libraries differ in how they treat a
 * fraction of a second, so the schedule never gets one.
 *
 * @param label names the job in messages
 */
record JobCalendar(String label, JobSchedule schedule) {

  /** The schedule has no further instant. */
  static final long END = Long.MAX_VALUE;

  static long seconds(long millis) {
    return Math.floorDiv(millis, 1_000);
  }

  /** The first instant after a time, or {@link #END}. */
  long next(long after) {
    Instant time = Instant.ofEpochSecond(after);
    return Objects.requireNonNull(schedule.next(time), () -> "the schedule of " + label + " has returned null: return"
      + " Optional.empty() if it has no further instant").map(next -> {
        if (!next.isAfter(time)) {
          throw new IllegalArgumentException("the schedule of " + label + " has returned " + next + " for " + time
            + ": it must return a later instant");
        }
        return next.getEpochSecond() + (next.getNano() > 0 ? 1 : 0);
      }).orElse(END);
  }

  /** The milliseconds from a time of the wall clock until the next instant; {@code Long.MAX_VALUE} if there is none. */
  long millisUntilNext(long wallClock) {
    long next = next(seconds(wallClock));
    return next > Long.MAX_VALUE / 1_000 ? Long.MAX_VALUE : next * 1_000 - wallClock;
  }

  boolean includes(long instant) {
    return next(instant - 1) == instant;
  }

  /** The latest instant from {@code first} up to {@code now}. A binary search, because there may be millions. */
  long latest(long first, long now) {
    long latest = first;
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

  /** Rejects a schedule that counts from its argument, because every server would have instants of its own. */
  void check(long wallClock) {
    long next = next(seconds(wallClock));
    if (next != END && !(includes(next) && (next(next) == END || includes(next(next))))) {
      throw new IllegalArgumentException("the schedule of " + label + " gives different instants depending on when it"
        + " is asked: return fixed instants, such as every full hour, or give the job a period instead");
    }
  }
}
