package io.rafty.vertx.shared.jobs;

import io.rafty.vertx.Printable;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.SharedDataException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One server's part in a periodic job. In each round, it waits until the period is unclaimed, takes the lock, claims
 * the period, runs the job, and releases the lock. A round begins only after the previous round has ended, so two runs
 * never overlap on one server, even if the first run has lost its lock.
 */
final class JobLoop implements PeriodicJob {

  private static final long RETRY_MILLIS = 1_000;

  /**
   * The server whose last run has succeeded tries first to claim the next period. The other servers wait for up to half
   * a period, but no longer than this limit, and normally see the new claim meanwhile. A period therefore costs the
   * same few commands in a cluster of any size.
   */
  private static final long MAX_STANDBY_MILLIS = 1_000;

  /**
   * A run is logged if it takes longer than both its period and this limit, since it may be hanging, and it keeps all
   * servers from running the job.
   */
  private static final long LONG_RUN_MILLIS = 60_000;

  private final Env env;
  private final JobDefinition job;
  private final Supplier<Future<JobSession>> sessions;
  private final long closeMillis;
  private final Promise<Void> closed;
  private final AtomicLong runs = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private @Nullable JobClaims claims;
  private @Nullable ActiveRun active;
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

  /** Starts the next round. Each round schedules its successor, until the job is closed. */
  void nextRound() {
    if (closing) {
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

  private long standbyMillis() {
    long longest = Math.min(job.periodMillis() / 2, MAX_STANDBY_MILLIS);
    return longest / 2 + env.random().nextLong(longest / 2 + 1);
  }

  private void reportObstacle(@Nullable Throwable failure) {
    if (failure == null) {
      warnedOfObstacle = false;
    } else if (!warnedOfObstacle
      && !(failure instanceof SharedDataException ended && ended.reason() == SharedDataException.Reason.CLOSED)) {
      warnedOfObstacle = true;
      warn("cannot run on this server for now, and keeps trying: " + Printable.of(failure.toString()));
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
   * Claims the period, and runs the job. It gets the session again first, because the shared data may have gone out of
   * service during the wait for the lock.
   */
  private Future<Void> claimAndRun(JobClaims current, FencedLock lock) {
    return sessions.get()
      .compose(session -> !closing && current.isOpenIn(session) ? current.claim(lock) : Future.succeededFuture(false))
      .compose(claimed -> claimed && !closing && lock.isHeld() ? run(lock) : Future.succeededFuture());
  }

  private Future<Void> run(FencedLock lock) {
    ActiveRun run = new ActiveRun(lock);
    active = run;
    runs.incrementAndGet();
    long longMillis = Math.max(job.periodMillis(), LONG_RUN_MILLIS);
    Env.Timer tooLong = env.schedule(longMillis, () -> warn("has been running with token " + lock.token() + " for "
      + longMillis + " ms, and delays its next run. Check that the job returns, and that its Future completes"));
    Promise<Void> ended = Promise.promise();
    run.start(job).onComplete(outcome -> {
      // This handler may run on any thread. The context of the jobs may have ended by now.
      run.signal();
      if (outcome.failed()) {
        failures.incrementAndGet();
        env.log(Env.Level.WARNING, job.label() + " has failed in its run with token " + lock.token() + ", and is not"
          + " repeated before its next period", Optional.of(outcome.cause()));
      }
      execute(() -> {
        tooLong.cancel();
        goesFirst = outcome.succeeded();
        runEnded();
        ended.complete();
      });
    });
    lock.lost().onSuccess(lost -> interrupt(run));
    return ended.future();
  }

  private void interrupt(ActiveRun run) {
    if (run.equals(active)) {
      warn("has lost its lock during its run with token " + run.token() + ", and is being interrupted: "
        + (closing ? "the job or its server was closed before the run had ended"
        : "its lease has ended. Look for a pause or an outage, or raise option 'leaseMillis'"));
      run.interrupt();
    }
  }

  private void runEnded() {
    active = null;
    if (closing) {
      releaseAndEnd();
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
    } else if (first) {
      releaseAndEnd();
    }
    return closed.future();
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
