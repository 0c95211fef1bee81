package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.Printable;
import io.rafty.vertx.shared.Job;
import io.rafty.vertx.shared.JobSchedule;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Limits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the application has asked for. A job has either a period or a schedule. The constructors throw {@link
 * IllegalArgumentException} for invalid values.
 */
public record JobDefinition(String name, @Nullable Duration period, @Nullable JobSchedule schedule,
                            @Nullable Duration timeLimit, Job job, JobThreads threads) {

  private static final Duration SHORTEST = Duration.ofMillis(1);
  private static final Duration LONGEST = Duration.ofMillis(Limits.MILLIS);

  public JobDefinition {
    StateAccess.name(StateAccess.JOB_KIND, Objects.requireNonNull(name, "name"));
    Objects.requireNonNull(job, "job");
    if (period != null && (period.compareTo(SHORTEST) < 0 || period.compareTo(LONGEST) > 0)) {
      throw new IllegalArgumentException("the period of " + label(name) + " must be 1 to " + Limits.MILLIS
        + " ms, but is " + period);
    }
    if (timeLimit != null && timeLimit.compareTo(SHORTEST) < 0) {
      throw new IllegalArgumentException("the time limit of " + label(name) + " is " + timeLimit
        + "; allowed: 1 ms or more");
    }
  }

  public JobDefinition(String name, Duration period, Job job, JobThreads threads) {
    this(name, Objects.requireNonNull(period, "period"), null, null, job, threads);
  }

  public JobDefinition(String name, JobSchedule schedule, Job job, JobThreads threads) {
    this(name, null, Objects.requireNonNull(schedule, "schedule"), null, job, threads);
  }

  /** The same job with a time limit. A limit that could overflow a deadline is shortened to a thousand years. */
  public JobDefinition withTimeLimit(Duration limit) {
    return new JobDefinition(name, period, schedule,
      Objects.requireNonNull(limit, "timeLimit").compareTo(LONGEST) < 0 ? limit : LONGEST, job, threads);
  }

  /** The name of the job's lock, and of the map with its claim. */
  String sharedName() {
    return StateAccess.JOB_KIND + name;
  }

  /** Empty for a job with a period. */
  Optional<JobCalendar> calendar() {
    return Optional.ofNullable(schedule).map(instants -> new JobCalendar(label(), instants));
  }

  /** The period in milliseconds. It is rounded up, so that two claims are never less than a period apart. */
  long periodMillis() {
    return Objects.requireNonNull(period, "period").plusNanos(999_999).toMillis();
  }

  /** The job's name for the log. */
  String label() {
    return label(name);
  }

  static String label(String name) {
    return "job '" + Printable.of(name) + "'";
  }
}
