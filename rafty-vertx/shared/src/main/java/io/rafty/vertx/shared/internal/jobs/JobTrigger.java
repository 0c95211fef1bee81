package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.shared.JobStatus.Run;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** Decides when a job is due, and claims its runs. */
sealed interface JobTrigger permits PeriodTrigger, CalendarTrigger {

  /** Nothing is due until the shared data changes. */
  long NEVER = Long.MAX_VALUE;

  /** Returns 0 if {@link #claim} has something to do now. Otherwise, returns the milliseconds until it may have. */
  long waitMillis();

  /**
   * Claims a run if one is due, and stores it in the job's record as the run in progress. Otherwise, this may correct
   * what is stored about the next run. Called only by the holder of the job's lock, and again after a failure.
   *
   * @param token  the token of the lock
   * @param newRun describes the run for a scheduled instant. Throws if the lock is no longer held
   */
  Future<Void> claim(long token, Function<Optional<Instant>, Run> newRun);
}
