package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.Printable;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.JobStatus.Outcome;
import io.rafty.vertx.shared.JobStatus.Result;
import io.rafty.vertx.spi.JobMeasurement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What one server knows about the job with one name. Several verticles may have started that job, and an abandoned
 * thread outlives the verticle that has started it.
 */
final class MonitoredJob {

  /** With this many abandoned threads, a job gets no further thread on this server. Consumers have the same limits. */
  static final int MAX_ABANDONED = 4;

  /** Once the process has this many abandoned threads of jobs, a job with an abandoned thread gets no further one. */
  static final int MAX_ABANDONED_IN_PROCESS = 64;

  /** {@code reportedAt} leaves the thread time to react to its interrupt. */
  private record AbandonedThread(ActiveRun run, long reportedAt) {
  }

  private final Env env;
  private final String machine;
  private final String name;
  private final List<JobLoop> loops = new ArrayList<>();
  private final List<AbandonedThread> abandoned = new ArrayList<>();
  private String scheduleDetail = "";
  private long runsOfClosedLoops;
  private long failuresOfClosedLoops;

  MonitoredJob(Env env, String machine, String name) {
    this.env = env;
    this.machine = machine;
    this.name = name;
  }

  void add(JobLoop loop) {
    loops.add(loop);
    loop.closed().onComplete(over -> {
      loops.remove(loop);
      runsOfClosedLoops += loop.runs();
      failuresOfClosedLoops += loop.failures();
    });
  }

  List<JobLoop> loops() {
    return List.copyOf(loops);
  }

  /** Stops waiting for the thread of a run, and reports the thread if it still blocks after this time. */
  void abandon(ActiveRun run, long graceMillis) {
    if (run.abandonThread()) {
      abandoned.add(new AbandonedThread(run, env.now() + graceMillis));
    }
  }

  private List<AbandonedThread> abandonedThreads() {
    abandoned.removeIf(thread -> thread.run().hasThreadEnded());
    return abandoned;
  }

  /** True if this server must leave the job to the other servers until an abandoned thread returns. */
  boolean lacksThreads() {
    int own = abandonedThreads().size();
    return own >= MAX_ABANDONED || (own > 0 && ActiveRun.abandonedInProcess() >= MAX_ABANDONED_IN_PROCESS);
  }

  boolean hasEnded() {
    return loops.isEmpty() && abandonedThreads().isEmpty();
  }

  private Optional<ActiveRun> overdueRun() {
    return loops.stream().flatMap(loop -> loop.activeRun().stream()).filter(run -> run.isOverdue(env.now()))
      .findFirst();
  }

  private int blockedThreads() {
    return (int) abandonedThreads().stream().filter(thread -> env.now() >= thread.reportedAt()).count();
  }

  /** Describes the overdue run; empty if there is none. */
  String overdueDetail() {
    return overdueRun().map(run -> JobDefinition.label(name) + " is overdue: its run with token " + run.token()
      + " has been in progress since " + run.description().startedAt() + ", and delays the next run. If it hangs, check"
      + " that the job returns and that its Future completes, and give the job a time limit").orElse("");
  }

  /** Describes the threads that have not reacted to their interrupt; empty if there are none. */
  String blockedDetail() {
    int threads = blockedThreads();
    return threads == 0 ? "" : JobDefinition.label(name) + " still blocks " + threads
      + (threads == 1 ? " thread" : " threads") + " that had to be abandoned after an interrupt, "
      + (lacksThreads() ? "so this server begins no further run" : "and that work can overlap later runs")
      + ". Give the blocking calls of the job a timeout, such as the read timeout of a socket. Restarting this server"
      + " frees the threads";
  }

  /** Asks the schedule, and describes its first failure until it works again; empty if it works. */
  String checkSchedule() {
    scheduleDetail = loops.stream().flatMap(loop -> loop.scheduleFailure().stream()).findFirst()
      .map(failure -> !scheduleDetail.isEmpty() ? scheduleDetail : "the schedule of " + JobDefinition.label(name)
        + " fails (" + Printable.of(Failures.describe(failure)) + "), so this server finds no further instant. Deploy a"
        + " corrected schedule. Until then, runNow still starts a run").orElse("");
    return scheduleDetail;
  }

  boolean hasSchedule() {
    return loops.stream().anyMatch(JobLoop::hasSchedule);
  }

  boolean isScheduleFailing() {
    return !scheduleDetail.isEmpty();
  }

  private Optional<JobStatus> knownStatus() {
    return loops.stream().flatMap(loop -> loop.knownStatus().stream()).findFirst();
  }

  boolean isPaused() {
    return knownStatus().filter(JobStatus::paused).isPresent();
  }

  /** True if the last run that has ended on any server has not succeeded. */
  boolean hasFailed() {
    return knownStatus().flatMap(JobStatus::lastResult).filter(result -> result.outcome() != Outcome.SUCCEEDED)
      .isPresent();
  }

  JobMeasurement measure() {
    Optional<JobStatus> status = knownStatus();
    Optional<Result> last = status.flatMap(JobStatus::lastResult);
    Instant now = Instant.ofEpochMilli(env.wallClock());
    return new JobMeasurement(machine, name, runsOfClosedLoops + loops.stream().mapToLong(JobLoop::runs).sum(),
      failuresOfClosedLoops + loops.stream().mapToLong(JobLoop::failures).sum(), overdueRun().isPresent(),
      blockedThreads(), isPaused(), isScheduleFailing() || hasFailed(),
      last.flatMap(result -> result.endedAt().map(end -> between(result.run().startedAt(), end))),
      status.flatMap(JobStatus::lastSuccess).map(success -> between(success, now)));
  }

  /** Never negative, although the two times may come from different clocks. */
  private static Duration between(Instant start, Instant end) {
    return end.isBefore(start) ? Duration.ZERO : Duration.between(start, end);
  }
}
