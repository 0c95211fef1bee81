package io.rafty.vertx.shared.jobs;

import io.rafty.vertx.Codec;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.shared.Candidacy;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.access.LeaseKeeper;
import io.rafty.vertx.shared.access.StateAccess;
import io.rafty.vertx.shared.format.Command;
import io.rafty.vertx.shared.format.Condition;
import io.rafty.vertx.shared.format.SharedReply.Status;
import io.rafty.vertx.shared.locks.Locks;
import io.rafty.vertx.shared.maps.SharedMap;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one job keeps in the shared state: a lock, which keeps its runs from overlapping, and a <em>claim</em>, which
 * keeps them a period apart. The claim is a map entry that lives for one period. Only the holder of the lock writes it,
 * and only if it is absent. Each server watches the entry to learn when it has expired, so a waiting job sends no
 * commands.
 */
final class JobClaims {

  private static final String KEY = "";
  private static final long RETRY_MILLIS = 100;

  private final JobSession session;
  private final StateAccess access;
  private final Locks locks;
  private final LeaseKeeper lease;
  private final JobDefinition job;
  private final Future<Watch> watch;
  private final Runnable sessionClosed = this::close;
  /** Fails when this object has ended, and never succeeds. */
  private final Promise<Void> ended = Promise.promise();
  /** Completes when the current wait is over. The wait is for the end of the period, or for a delay. */
  private Promise<Void> waiting = Promise.promise();
  private boolean waitingUntilDue;
  private @Nullable Candidacy request;
  /** The revision of the latest known claim. It may come from the reply to a command, before the watch reports it. */
  private long claimedAt;
  /** The latest revision at which there was no claim. */
  private long unclaimedAt = -1;

  JobClaims(JobSession session, StateAccess access, Locks locks, LeaseKeeper lease, JobDefinition job) {
    this.session = session;
    this.access = access;
    this.locks = locks;
    this.lease = lease;
    this.job = job;
    access.addCloseHook(sessionClosed);
    this.watch = new SharedMap<>(access, job.sharedName(), Codec.text(), Codec.text()).follow(KEY,
      state -> observe(state.revision(), !state.entries().isEmpty()),
      change -> observe(change.revision(), change.value().isPresent()));
    watch.compose(Watch::ended).onFailure(this::end);
  }

  /** True if this object belongs to the given session, and has not ended. */
  boolean isOpenIn(JobSession current) {
    return session.equals(current) && !ended.future().isComplete();
  }

  private boolean isDue() {
    return unclaimedAt >= claimedAt;
  }

  private void observe(long revision, boolean claimed) {
    if (claimed) {
      claimedAt = Math.max(claimedAt, revision);
    } else {
      unclaimedAt = Math.max(unclaimedAt, revision);
    }
    if (isDue() && waitingUntilDue) {
      waitingUntilDue = false;
      waiting.tryComplete();
    } else if (!isDue() && request != null && !request.leadership().isComplete()) {
      request.withdraw();
    }
  }

  /**
   * Waits until the period is unclaimed, then for a delay, and then for the lock.
   *
   * @return the lock, or empty if another server has claimed the period meanwhile
   */
  Future<Optional<FencedLock>> lockWhenDue(long delayMillis) {
    return untilDue().compose(due -> pause(delayMillis)).compose(waited -> {
      if (!isDue() || ended.future().isComplete()) {
        return Future.succeededFuture(Optional.empty());
      }
      Candidacy candidacy = locks.lockUnder(lease, job.sharedName());
      request = candidacy;
      return candidacy.leadership().map(Optional::of)
        .recover(failure -> isDue() ? Future.failedFuture(failure) : Future.succeededFuture(Optional.empty()));
    });
  }

  private Future<Void> untilDue() {
    if (ended.future().isComplete()) {
      return ended.future();
    }
    waiting = Promise.promise();
    waitingUntilDue = !isDue();
    return waitingUntilDue ? waiting.future() : Future.succeededFuture();
  }

  private Future<Void> pause(long millis) {
    if (ended.future().isComplete()) {
      return ended.future();
    }
    Promise<Void> over = Promise.promise();
    waiting = over;
    access.later(millis, over::tryComplete);
    return over.future();
  }

  /**
   * Claims the period. The entry contains the token, so a retry recognizes a claim whose outcome was unknown.
   *
   * @return true if the period belongs to this holder of the lock
   */
  Future<Boolean> claim(FencedLock lock) {
    if (!lock.isHeld()) {
      return Future.succeededFuture(false);
    }
    Buffer token = Buffer.buffer(Long.toString(lock.token()));
    return access.command(new Command.Put(job.sharedName(), KEY, Condition.ABSENT, job.periodMillis(), 0, token))
      .map(reply -> {
        claimedAt = Math.max(claimedAt, reply.number());
        return reply.status() == Status.OK || reply.value().equals(Optional.of(token));
      })
      .recover(failure -> failure instanceof UnknownOutcomeException || failure instanceof RejectedException
        ? pause(RETRY_MILLIS).compose(waited -> claim(lock)) : Future.failedFuture(failure));
  }

  /** Releases the lock, or leaves its queue. Must not be called during a run. Never fails. */
  Future<Void> release() {
    Candidacy last = request;
    request = null;
    return last == null ? Future.succeededFuture() : last.withdraw();
  }

  /** Stops watching, and stops renewing the lease. A lock that was not released stays taken until the lease expires. */
  void close() {
    end(StateAccess.closedFailure());
  }

  private void end(Throwable why) {
    if (ended.tryFail(why)) {
      access.removeCloseHook(sessionClosed);
      if (request != null && !request.leadership().isComplete()) {
        request.withdraw();
      }
      lease.abandon();
      watch.onSuccess(Watch::close);
      waiting.tryFail(why);
    }
  }
}
