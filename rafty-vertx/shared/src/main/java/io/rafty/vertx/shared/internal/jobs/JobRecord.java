package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.JobStatus.Outcome;
import io.rafty.vertx.shared.JobStatus.Result;
import io.rafty.vertx.shared.JobStatus.Run;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the cluster remembers of one job. All of it is one map entry, which is changed by compare-and-set, so a run can
 * begin only on a record that shows no pause, and only once for each instant or request.
 *
 * @param status    as the servers have stored it, so the run that it shows in progress may have lost its lock
 * @param claimedAt a cluster time at or shortly after the claim of the latest run; 0 if that run has no claim
 * @param next      the next instant that the schedule expects, in seconds since 1970, or {@link #NO_INSTANT}
 * @param resumes   how many pauses have ended, which tells a server that it has missed one
 * @param instants  the last instants that were claimed, in the order of their claims
 */
record JobRecord(JobStatus status, long claimedAt, long next, long resumes, List<Long> instants) {

  static final long NO_INSTANT = Long.MIN_VALUE;

  /**
   * A server whose clock is behind by fewer than this many instants repeats no run. The oldest claim is dropped first,
   * not the earliest instant, or the instants of a clock that is far ahead would displace all correct instants.
   */
  static final int KEPT_INSTANTS = 64;

  static final JobRecord EMPTY = new JobRecord(
    new JobStatus(false, false, Optional.empty(), Optional.empty(), Optional.empty()), 0, NO_INSTANT, 0, List.of());

  static JobRecord of(Optional<Buffer> stored) {
    return stored.map(JobRecordFormat::decode).orElse(EMPTY);
  }

  /** True if a run may begin as soon as it is due. */
  boolean allowsRun() {
    return !status.paused() || status.runRequested();
  }

  /** The run in progress, if it has this token. */
  Optional<Run> running(long token) {
    return status.running().filter(run -> run.token() == token);
  }

  /** The run in progress, or else the last run that has ended. */
  Optional<Run> latestRun() {
    return status.running().or(() -> status.lastResult().map(Result::run));
  }

  boolean isLatestRun(long token) {
    return latestRun().filter(run -> run.token() == token).isPresent();
  }

  /** Empty if the schedule has ended, or has failed since its last instant was claimed. */
  Optional<Instant> nextInstant() {
    return next == NO_INSTANT || next > Instant.MAX.getEpochSecond() || instants.contains(next) ? Optional.empty()
      : Optional.of(Instant.ofEpochSecond(next));
  }

  JobRecord requested() {
    return withFlags(status.paused(), true);
  }

  JobRecord paused() {
    return withFlags(true, false);
  }

  /** Forgets the next instant, so that no server makes up an instant of the pause. */
  JobRecord resumed() {
    return !status.paused() ? this
      : new JobRecord(withFlags(false, status.runRequested()).status(), claimedAt, NO_INSTANT, resumes + 1, instants);
  }

  private JobRecord withFlags(boolean paused, boolean requested) {
    return with(new JobStatus(paused, requested, status.running(), status.lastResult(), status.lastSuccess()));
  }

  private JobRecord with(JobStatus changed) {
    return new JobRecord(changed, claimedAt, next, resumes, instants);
  }

  JobRecord expecting(long instant) {
    return new JobRecord(status, claimedAt, instant, resumes, instants);
  }

  /** Begins a run, which also fulfills a request, and claims its instant. */
  JobRecord begun(Run run, long clusterMillis) {
    List<Long> claimed = Stream.concat(instants.stream(), run.scheduledAt().map(Instant::getEpochSecond).stream())
      .toList();
    return new JobRecord(new JobStatus(status.paused(), false, Optional.of(run), status.lastResult(),
      status.lastSuccess()), clusterMillis, next, resumes,
      claimed.subList(Math.max(0, claimed.size() - KEPT_INSTANTS), claimed.size()));
  }

  /** Stores the result of a run, unless a later run has begun. */
  JobRecord ended(Result result) {
    return !isLatestRun(result.run().token()) ? this
      : with(new JobStatus(status.paused(), status.runRequested(), Optional.empty(), Optional.of(result),
        result.outcome() == Outcome.SUCCEEDED ? result.endedAt() : status.lastSuccess()));
  }

  /** Ends the run in progress with an unknown outcome, unless it has this token. */
  JobRecord lockedBy(long token) {
    return status.running().filter(run -> run.token() != token)
      .map(run -> ended(new Result(run, Outcome.UNKNOWN, Optional.empty(), Optional.empty()))).orElse(this);
  }
}
