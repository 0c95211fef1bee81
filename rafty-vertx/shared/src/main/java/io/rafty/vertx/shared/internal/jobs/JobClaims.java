package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.Candidacy;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.JobStatus.Result;
import io.rafty.vertx.shared.JobStatus.Run;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.locks.Locks;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One job's access to the shared state: a lock, which keeps its runs from overlapping, and the entries from which its
 * {@link JobTrigger} learns when it is due. Only the holder of the lock claims a run. Each server watches the entries,
 * so a waiting job sends no commands.
 *
 * <p>The claim of a job with a period is the only entry of the map {@code job/NAME}. Its time to live is the period,
 * and its value has the token and the period. A server with a shorter period reduces that time to live, and takes the
 * age of the claim from the job's record. If the age or the period is unknown, the server replaces the claim after it
 * has seen it for one period.
 */
final class JobClaims {

  private static final long RETRY_MILLIS = 100;

  /**
   * If a run has stored no outcome after this time, the other servers queue for the lock. They thus notice that its
   * server has died, and store that, without waiting until the job is due again.
   */
  private static final long OUTCOME_CHECK_MILLIS = 60_000;

  private final JobSession session;
  private final StateAccess access;
  private final Locks locks;
  private final LeaseKeeper lease;
  private final JobDefinition job;
  private final StoredJob stored;
  private final JobTrigger trigger;
  private final Runnable sessionClosed = this::close;
  /** Fails when this object has ended, and never succeeds. */
  private final Promise<Void> ended = Promise.promise();
  /** Completes when the current wait is over. The wait is for the job to be due, or for a delay. */
  private Promise<Void> waiting = Promise.promise();
  private boolean waitingUntilDue;
  private boolean due;
  private Env.Timer nextReview = () -> { };
  private @Nullable Candidacy request;

  JobClaims(JobSession session, JobSession.Connection connection, LeaseKeeper lease, JobDefinition job) {
    this.session = session;
    this.access = connection.access();
    this.locks = connection.locks();
    this.lease = lease;
    this.job = job;
    this.stored = new StoredJob(connection.records(), job.name());
    EntryCopy claim = new EntryCopy(access, job.sharedName(), PeriodTrigger.CLAIM_KEY);
    this.trigger = job.calendar().<JobTrigger>map(calendar -> new CalendarTrigger(access.env(), stored, calendar))
      .orElseGet(() -> new PeriodTrigger(access, stored, claim, job.periodMillis()));
    access.addCloseHook(sessionClosed);
    follow(stored.entry());
    if (trigger instanceof PeriodTrigger) {
      follow(claim);
    }
  }

  private void follow(EntryCopy entry) {
    Future<Watch> watch = entry.follow(this::review);
    watch.compose(Watch::ended).onFailure(this::end);
    ended.future().onComplete(over -> watch.onSuccess(Watch::close));
  }

  /** True if this object belongs to the given session, and has not ended. */
  boolean isOpenIn(JobSession current) {
    return session.equals(current) && isOpen();
  }

  private boolean isOpen() {
    return !ended.future().isComplete();
  }

  /** The stored status as far as this server knows it. */
  Optional<JobStatus> knownStatus() {
    return isOpen() && stored.entry().isKnown() ? Optional.of(stored.record().status()) : Optional.empty();
  }

  /** Decides again whether this server needs the lock. That fails if the record has a newer format. */
  private void review() {
    nextReview.cancel();
    if (isOpen() && stored.entry().isKnown()) {
      ExceptionSafeCalls.run(() -> awaitOrProceed(waitMillis())).ifPresent(this::end);
    }
  }

  private long waitMillis() {
    long untilDue = trigger.waitMillis();
    return stored.record().status().running().isEmpty() ? untilDue
      : Math.min(untilDue, Math.max(0, OUTCOME_CHECK_MILLIS - stored.entry().age()));
  }

  private void awaitOrProceed(long waitMillis) {
    due = waitMillis == 0;
    if (!due && waitMillis != JobTrigger.NEVER) {
      nextReview = access.later(waitMillis, this::review);
    }
    if (due && waitingUntilDue) {
      waitingUntilDue = false;
      waiting.tryComplete();
    } else if (!due && request != null && !request.leadership().isComplete()) {
      request.withdraw();
    }
  }

  /**
   * Waits until the job is due, then for a delay, and then for the lock.
   *
   * @return the lock, or empty if the job is no longer due, for example because another server has claimed the run
   */
  Future<Optional<FencedLock>> lockWhenDue(long delayMillis) {
    return untilDue().compose(reached -> pause(delayMillis)).compose(waited -> {
      if (!due || !isOpen()) {
        return Future.succeededFuture(Optional.empty());
      }
      Candidacy candidacy = locks.lockUnder(lease, job.sharedName());
      request = candidacy;
      return candidacy.leadership().map(Optional::of)
        .recover(failure -> due ? Future.failedFuture(failure) : Future.succeededFuture(Optional.empty()));
    });
  }

  private Future<Void> untilDue() {
    if (!isOpen()) {
      return ended.future();
    }
    Promise<Void> reached = Promise.promise();
    waiting = reached;
    waitingUntilDue = true;
    review();
    return reached.future();
  }

  private Future<Void> pause(long millis) {
    if (!isOpen()) {
      return ended.future();
    }
    Promise<Void> over = Promise.promise();
    waiting = over;
    access.later(millis, over::tryComplete);
    return over.future();
  }

  /**
   * Claims a run, if one is still due. It reads the record first, because the copy may still show a request that the
   * previous holder of the lock has fulfilled. The record contains the token, so a retry recognizes its own run.
   *
   * @return the run that this holder of the lock must begin
   */
  Future<Optional<Run>> claim(FencedLock lock) {
    long token = lock.token();
    Supplier<Future<Void>> attempt = () -> stored.entry().refresh()
      .compose(read -> stored.update(record -> lock.isHeld() ? record.lockedBy(token) : record))
      .compose(updated -> !lock.isHeld() || stored.record().running(token).isPresent() ? Future.succeededFuture()
        : trigger.claim(token, instant -> newRun(lock, instant)));
    return retryWhile(lock::isHeld, attempt).map(claimed -> stored.record().running(token));
  }

  private Run newRun(FencedLock lock, Optional<Instant> scheduledAt) {
    if (!lock.isHeld()) {
      throw new SharedDataException(SharedDataException.Reason.LEASE_LOST, "its lease has ended before its run could"
        + " begin. Look for a pause or an outage, or raise option 'leaseMillis'");
    }
    return new Run(locks.holderName(), lock.token(), Instant.ofEpochMilli(access.env().wallClock()), scheduledAt);
  }

  /** Stores the result of a run. Retries for the duration of a lease, after which the outcome stays unknown. */
  Future<Void> store(Result result) {
    long deadline = access.env().now() + session.leaseMillis();
    return retryWhile(() -> access.env().now() < deadline, () -> stored.update(record -> record.ended(result)));
  }

  private Future<Void> retryWhile(BooleanSupplier worthwhile, Supplier<Future<Void>> attempt) {
    if (!isOpen() || !worthwhile.getAsBoolean()) {
      return Future.succeededFuture();
    }
    return ExceptionSafeCalls.call(attempt)
      .recover(failure -> failure instanceof UnknownOutcomeException || failure instanceof RejectedException
        ? pause(RETRY_MILLIS).compose(waited -> retryWhile(worthwhile, attempt)) : Future.failedFuture(failure));
  }

  /** Releases the lock, or leaves its queue. Must not be called during a run. Never fails. */
  Future<Void> release() {
    Candidacy last = request;
    request = null;
    return last == null ? Future.succeededFuture() : last.withdraw();
  }

  /** Stops renewing the lease, without releasing the lock. The next request for the lock gets a new lease. */
  void letLeaseExpire() {
    request = null;
    lease.abandon();
  }

  /** Stops watching, and stops renewing the lease. A lock that was not released stays taken until the lease expires. */
  void close() {
    end(StateAccess.closedFailure());
  }

  private void end(Throwable why) {
    if (ended.tryFail(why)) {
      access.removeCloseHook(sessionClosed);
      nextReview.cancel();
      if (request != null && !request.leadership().isComplete()) {
        request.withdraw();
      }
      lease.abandon();
      waiting.tryFail(why);
    }
  }
}
