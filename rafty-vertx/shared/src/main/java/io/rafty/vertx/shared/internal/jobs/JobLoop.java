package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.Printable;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.JobStatus.Outcome;
import io.rafty.vertx.shared.JobStatus.Result;
import io.rafty.vertx.shared.JobStatus.Run;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.SharedDataException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One server's part in a periodic job. In each round, it waits until the job is due, takes the lock, claims the run,
 * runs the job, stores the outcome, and releases the lock. A round begins only after the previous round has ended, so
 * two runs never overlap on one server, even if the first run has lost its lock. Only a time limit ends a round early.
 */
final class JobLoop implements PeriodicJob {

  private static final long RETRY_MILLIS = 1_000;

  /**
   * The server whose last run has succeeded tries first to claim the next period. The other servers wait for up to half
   * a period, but no longer than this limit, and normally see the new claim meanwhile. A period therefore costs the
   * same few commands in a cluster of any size.
   */
  private static final long MAX_STANDBY_MILLIS = 1_000;

  /** A schedule may have an instant in every second, so the other servers must not wait for a whole second. */
  private static final long SCHEDULE_STANDBY_MILLIS = 500;

  /**
   * A run without a time limit is overdue if it takes longer than both its period and this limit. It may be hanging,
   * and it keeps all servers from running the job.
   */
  private static final long MIN_OVERDUE_MILLIS = 60_000;

  private final Env env;
  private final JobDefinition job;
  private final Supplier<Future<JobSession>> sessions;
  private final long closeMillis;
  private final Promise<Void> closed;
  private final AtomicLong runs = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  /** Null until the loop has begun. */
  private @Nullable MonitoredJob monitored;
  private @Nullable JobClaims claims;
  private @Nullable ActiveRun active;
  /** Completes when the outcome of the latest run is stored, or cannot be. */
  private Future<Void> outcomeStored = Future.succeededFuture();
  private boolean goesFirst;
  private boolean warnedOfObstacle;
  private volatile boolean closing;

  JobLoop(Env env, JobDefinition job, Supplier<Future<JobSession>> sessions, long closeMillis) {
    this.env = env;
    this.job = job;
    this.sessions = sessions;
    this.closeMillis = closeMillis;
    this.closed = env.promise();
  }

  /** Completes when this server takes no more part in the job. */
  Future<Void> closed() {
    return closed.future();
  }

  /** True from the beginning of a run until its outcome is stored. */
  boolean isBusy() {
    return !outcomeStored.isComplete();
  }

  Optional<ActiveRun> activeRun() {
    return Optional.ofNullable(active);
  }

  Optional<JobStatus> knownStatus() {
    return claims == null ? Optional.empty() : claims.knownStatus();
  }

  boolean hasSchedule() {
    return job.schedule() != null;
  }

  Optional<Throwable> scheduleFailure() {
    return job.calendar().flatMap(calendar -> calendar.failure(JobCalendar.seconds(env.wallClock())));
  }

  void begin(MonitoredJob monitor) {
    monitored = monitor;
    monitor.add(this);
    nextRound();
  }

  /** Starts the next round. Each round schedules its successor, until the job is closed. */
  private void nextRound() {
    if (closing) {
      return;
    }
    if (lacksThreads()) {
      env.schedule(RETRY_MILLIS, this::nextRound);
      return;
    }
    long delay = goesFirst ? 0 : standbyMillis();
    goesFirst = false;
    ExceptionSafeCalls.call(sessions).compose(session -> closing ? Future.succeededFuture() : round(session, delay))
      .onComplete(over -> {
        if (!closing) {
          reportObstacle(over.cause());
          env.schedule(over.succeeded() ? 1 : RETRY_MILLIS, this::nextRound);
        }
      });
  }

  private boolean lacksThreads() {
    return monitored != null && monitored.lacksThreads();
  }

  private long standbyMillis() {
    long longest = job.period() == null ? SCHEDULE_STANDBY_MILLIS
      : Math.min(job.periodMillis() / 2, MAX_STANDBY_MILLIS);
    return longest / 2 + env.random().nextLong(longest / 2 + 1);
  }

  private void reportObstacle(@Nullable Throwable failure) {
    if (failure == null) {
      warnedOfObstacle = false;
    } else if (!warnedOfObstacle
      && !(failure instanceof SharedDataException ended && ended.reason() == SharedDataException.Reason.CLOSED)) {
      warnedOfObstacle = true;
      warn("cannot run on this server for now, and keeps trying: " + Printable.of(Failures.describe(failure)));
    }
  }

  private Future<Void> round(JobSession session, long delayMillis) {
    JobClaims current = claimsIn(session);
    return current.lockWhenDue(delayMillis)
      .compose(lock -> lock.map(held -> claimAndRun(current, held)).orElseGet(Future::succeededFuture))
      .eventually(() -> closing ? Future.succeededFuture() : current.release());
  }

  private JobClaims claimsIn(JobSession session) {
    if (claims != null && claims.isOpenIn(session)) {
      return claims;
    }
    if (claims != null) {
      claims.close();
    }
    claims = session.open(job);
    return claims;
  }

  /**
   * Claims a run, and runs the job. It gets the session again first, because the shared data may have gone out of
   * service during the wait for the lock. Other jobs may also have used up the threads of the process meanwhile.
   */
  private Future<Void> claimAndRun(JobClaims current, FencedLock lock) {
    return sessions.get()
      .compose(session -> !closing && !lacksThreads() && current.isOpenIn(session) ? current.claim(lock)
        : Future.succeededFuture(Optional.<Run>empty()))
      .compose(claimed -> claimed.isPresent() && !closing && lock.isHeld() ? run(current, lock, claimed.get())
        : Future.succeededFuture());
  }

  private Future<Void> run(JobClaims current, FencedLock lock, Run description) {
    ActiveRun run = new ActiveRun(lock, description, overdueAt());
    Promise<Result> ended = Promise.promise();
    active = run;
    runs.incrementAndGet();
    outcomeStored = ended.future().compose(result -> {
      active = null;
      goesFirst = result.outcome() == Outcome.SUCCEEDED;
      return current.store(result);
    });
    Duration limit = job.timeLimit();
    if (limit != null) {
      Env.Timer timer = env.schedule(limit.toMillis(), () -> timeOut(current, run, limit).ifPresent(ended::complete));
      ended.future().onComplete(over -> timer.cancel());
    }
    run.start(job).onComplete(outcome -> {
      // This handler may run on any thread. The context of the jobs may have ended by now.
      boolean stopped = run.wasToldToStop();
      if (run.decideOutcome()) {
        Result result = outcome.failed() ? failed(run, outcome.cause())
          : stopped ? stopped(run) : result(run, Outcome.SUCCEEDED, null);
        execute(() -> ended.complete(result));
      }
    });
    lock.lost().onSuccess(lost -> interrupt(run));
    return outcomeStored.andThen(stored -> {
      if (closing) {
        releaseAndEnd();
      }
    });
  }

  private long overdueAt() {
    long wallClock = env.wallClock();
    long untilNextRun = job.calendar()
      .map(calendar -> JobCalendar.millisUntil(calendar.next(JobCalendar.seconds(wallClock)), wallClock))
      .orElseGet(job::periodMillis);
    return job.timeLimit() != null ? Long.MAX_VALUE
      : env.now() + Math.max(MIN_OVERDUE_MILLIS, untilNextRun == Long.MAX_VALUE ? 0 : untilNextRun);
  }

  private Result failed(ActiveRun run, Throwable failure) {
    failures.incrementAndGet();
    env.log(Env.Level.WARNING, job.label() + " has failed in its run with token " + run.token() + ", and is not"
      + " repeated before it is due again", Optional.of(failure));
    return result(run, Outcome.FAILED, failure);
  }

  private Result stopped(ActiveRun run) {
    warn("was told to stop in its run with token " + run.token() + ", so its work may be incomplete. It is not repeated"
      + " before it is due again, unless you call runNow");
    return new Result(run.description(), Outcome.UNKNOWN, Optional.empty(), Optional.empty());
  }

  /** Gives up a run, unless it has just ended. Its lease expires, so that its work has the most time to stop. */
  private Optional<Result> timeOut(JobClaims current, ActiveRun run, Duration limit) {
    if (!run.decideOutcome()) {
      return Optional.empty();
    }
    active = null;
    failures.incrementAndGet();
    warn("has reached its time limit of " + limit.toMillis() + " ms in its run with token " + run.token() + ", and is"
      + " being interrupted. Find out what it was waiting for, or raise the limit");
    run.interrupt();
    current.letLeaseExpire();
    abandonThread(run);
    return Optional.of(result(run, Outcome.TIMED_OUT, null));
  }

  private void abandonThread(ActiveRun run) {
    if (monitored != null) {
      monitored.abandon(run, closeMillis);
    }
  }

  private Result result(ActiveRun run, Outcome outcome, @Nullable Throwable failure) {
    return new Result(run.description(), outcome, Optional.of(Instant.ofEpochMilli(env.wallClock())),
      Optional.ofNullable(failure).map(thrown -> thrown.getClass().getName()));
  }

  private void interrupt(ActiveRun run) {
    if (run.equals(active)) {
      warn("has lost its lock during its run with token " + run.token() + ", and is being interrupted: "
        + (closing ? "the job or its server was closed before the run had ended"
        : "its lease has ended. Look for a pause or an outage, or raise option 'leaseMillis'"));
      run.interrupt();
    }
  }

  @Override
  public long runs() {
    return runs.get();
  }

  @Override
  public long failures() {
    return failures.get();
  }

  @Override
  public Future<Void> close() {
    // A job that is already closed does not call its context, which may have ended too.
    return closed.future().isComplete() ? Future.succeededFuture()
      : env.call(() -> closeWithin(closeMillis)).otherwiseEmpty();
  }

  /** As {@link #close()}, on the context of the jobs. If it is called twice, the earlier deadline applies. */
  Future<Void> closeWithin(long millis) {
    boolean first = !closing;
    closing = true;
    Env.Timer deadline = env.schedule(millis, this::abandon);
    closed.future().onComplete(over -> deadline.cancel());
    if (active != null) {
      active.signal();
    } else if (first && !isBusy()) {
      releaseAndEnd();
    }
    return closed.future();
  }

  /** As {@link #closeWithin}, but never for longer than {@link #close()}. */
  Future<Void> finishWithin(long millis) {
    return closeWithin(Math.min(millis, closeMillis));
  }

  private void releaseAndEnd() {
    (claims == null ? Future.succeededFuture() : claims.release()).onComplete(released -> abandon());
  }

  /** Ends the job at once. A run in progress loses its lock, which stays taken until the lease expires. */
  void abandon() {
    closing = true;
    if (claims != null) {
      claims.close();
      claims = null;
    }
    if (active != null) {
      abandonThread(active);
    }
    closed.tryComplete();
  }

  private void execute(Runnable task) {
    try {
      env.execute(task);
    } catch (RejectedExecutionException ended) {
      // The job was abandoned when its context ended.
    }
  }

  private void warn(String text) {
    env.log(Env.Level.WARNING, job.label() + " " + text, Optional.empty());
  }
}
