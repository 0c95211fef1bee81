package io.rafty.vertx.shared.jobs;

import io.rafty.vertx.Printable;
import io.rafty.vertx.shared.Job;
import io.rafty.vertx.shared.access.StateAccess;
import io.rafty.vertx.shared.format.Limits;
import java.time.Duration;
import java.util.Objects;

/** What the application has asked for. The constructor throws {@link IllegalArgumentException} for invalid values. */
public record JobDefinition(String name, Duration period, Job job, JobThreads threads) {

  public JobDefinition {
    StateAccess.name(StateAccess.JOB_KIND, Objects.requireNonNull(name, "name"));
    Objects.requireNonNull(period, "period");
    Objects.requireNonNull(job, "job");
    if (period.compareTo(Duration.ofMillis(1)) < 0 || period.compareTo(Duration.ofMillis(Limits.MILLIS)) > 0) {
      throw new IllegalArgumentException("the period of job '" + Printable.of(name) + "' must be 1 to " + Limits.MILLIS
        + " ms, but is " + period);
    }
  }

  /** The name of the job's lock, and of the map with its claim. */
  String sharedName() {
    return StateAccess.JOB_KIND + name;
  }

  /** The period in milliseconds. It is rounded up, so that two claims are never less than a period apart. */
  long periodMillis() {
    return period.plusNanos(999_999).toMillis();
  }

  /** The job's name for the log. */
  String label() {
    return "job '" + Printable.of(name) + "'";
  }
}
