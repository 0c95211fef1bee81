package io.rafty.vertx.shared;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instants at which a job is due: see {@link RaftSharedData#every(String, JobSchedule, Job)}.
 *
 * <p>The instants must be the same on every server, and must not depend on when the question is asked, so "one hour
 * after the argument" is not a schedule. The resolution is one second: an instant with a fraction of a second is
 * rounded up. A schedule is called often, on an event loop, so it must not block.
 *
 * <p>While a schedule throws, or returns null or an instant that is not later, its server reports the condition {@code
 * job-schedule-failing}. The last instant that it has returned still runs, and so does a requested run. Once it works
 * again, the latest missed instant is made up.
 */
@FunctionalInterface
public interface JobSchedule {

  /** Returns the first instant that is later than the argument; empty if there is none. */
  Optional<Instant> next(Instant after);

  /**
   * A schedule from a function in a time zone, such as {@code CronExpression.parse("0 0 3 * * MON")::next} of Spring.
   *
   * @param next returns the first time that is later than its argument, or null if there is none
   */
  static JobSchedule of(ZoneId zone, Function<ZonedDateTime, @Nullable ZonedDateTime> next) {
    Objects.requireNonNull(zone, "zone");
    Objects.requireNonNull(next, "next");
    return after -> Optional.ofNullable(next.apply(after.atZone(zone))).map(ZonedDateTime::toInstant);
  }

  /**
   * Once on every day, at this local time. If daylight saving time skips the time, the job is later by the length of
   * the gap, for example at 3:30 instead of 2:30. If the time occurs twice, only its first occurrence counts.
   */
  static JobSchedule daily(LocalTime time, ZoneId zone) {
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(zone, "zone");
    // The search begins one day early, because a gap just before midnight moves that day's instant into the next day.
    return after -> Stream.iterate(LocalDate.ofInstant(after, zone).minusDays(1), day -> day.plusDays(1))
      .map(day -> ZonedDateTime.of(day, time, zone).toInstant()).filter(after::isBefore).findFirst();
  }
}
