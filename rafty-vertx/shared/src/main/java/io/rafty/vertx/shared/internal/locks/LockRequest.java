package io.rafty.vertx.shared.internal.locks;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.internal.access.Caller;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.rafty.vertx.shared.internal.state.Contention;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * Requests a permit until it is granted or the timeout is over, and repeats the request if it is lost. Each attempt
 * makes a claim of its own, so that a claim whose outcome is unknown can be cancelled.
 */
final class LockRequest {

  private static final long RETRY_MILLIS = 100;

  /** How long after the timeout the cluster may still grant the permit, or name its holder. */
  private static final long LAST_ANSWER_MILLIS = 2_000;

  /** The claim of one attempt. */
  private record Attempt(LeaseKeeper.HeldLease held, Command.Acquire command, long poller, Runnable onLost) {

    private ClaimId claim() {
      return command.claim();
    }
  }

  private final StateAccess access;
  private final LeaseKeeper lease;
  private final String name;
  private final int permits;
  private final Buffer data;
  private final Caller caller;
  private final Promise<HeldLock> promise;
  private Optional<Attempt> current = Optional.empty();
  private Optional<Env.Timer> timer = Optional.empty();
  private Optional<String> trouble = Optional.empty();
  /** The beginning of the message of a failure, once the timeout is over. */
  private Optional<String> overdue = Optional.empty();
  private boolean queued;
  private boolean askingLeader;

  LockRequest(StateAccess access, LeaseKeeper lease, String name, int permits, Buffer data, Caller caller) {
    this.access = access;
    this.lease = lease;
    this.name = name;
    this.permits = permits;
    this.data = data;
    this.caller = caller;
    this.promise = access.env().promise();
  }

  /** Tries until the timeout is over. Then the leader's next answer decides: all that is known here may be stale. */
  Future<HeldLock> within(long millis) {
    timer = Optional.of(access.later(millis, () -> {
      overdue = Optional.of("'" + name + "' was not granted within " + millis + " ms: ");
      awaitLastAnswer(LAST_ANSWER_MILLIS);
    }));
    return start();
  }

  private void awaitLastAnswer(long millis) {
    NodeState state = access.node().state();
    if (millis > 0 && state.leaderId().isPresent()) {
      timer = Optional.of(access.later(RETRY_MILLIS, () -> awaitLastAnswer(millis - RETRY_MILLIS)));
      if (queued) {
        askLeader();
      }
    } else if (state.leaderId().isPresent() && access.turnstile().backlog() > 0) {
      fail(new SharedDataException(Reason.FULL, overdue.orElseThrow() + access.turnstile().backlog() + " requests of"
        + " this server are waiting to be sent to the leader; retry later, with fewer concurrent requests"));
    } else {
      fail(new SharedDataException(Reason.NO_MAJORITY, overdue.orElseThrow() + "no quorum of the voters "
        + state.configuration().voters() + " has responded, and "
        + state.leaderId().map(id -> "the leader is '" + id + "'").orElse("no leader is known")
        + trouble.map(last -> " (" + last + ")").orElse("") + "; check that the voters are running and can reach each"
        + " other"));
    }
  }

  private void failIfOverdue(SharedReply waiting) {
    overdue.ifPresent(message -> fail(new SharedDataException(Reason.TIMEOUT,
      message + Contention.decode(waiting.value().orElseThrow()).describe())));
  }

  /** Tries without a time limit. */
  Future<HeldLock> start() {
    Env.Timer undeployed = caller.whenUndeployed(this::undeployed);
    // the verticle may run for years, and take millions of locks
    promise.future().compose(HeldLock::ended).onComplete(over -> undeployed.cancel());
    attempt();
    return promise.future();
  }

  /** Called on the context of the verticle, as long as its handlers still run. */
  private void undeployed() {
    if (promise.future().succeeded()) {
      promise.future().result().undeployed();
    } else {
      access.enter(() -> fail(withdrawn()));
      // the lock may have been granted a moment before
      promise.future().onSuccess(HeldLock::undeployed);
    }
  }

  /** Ends the request with a failure. Completes when the cluster has cancelled it. */
  Future<Void> fail(Throwable failure) {
    if (!promise.tryFail(failure)) {
      return Future.succeededFuture();
    }
    timer.ifPresent(Env.Timer::cancel);
    return cancel();
  }

  /** Cancels the request or, if it was granted, releases the permit. */
  Future<Void> withdraw() {
    return promise.future().succeeded() ? promise.future().result().unlock()
      : fail(withdrawn());
  }

  private SharedDataException withdrawn() {
    return new SharedDataException(Reason.CLOSED, "'" + name + "' was not granted: the request was withdrawn");
  }

  private boolean over() {
    return promise.future().isComplete();
  }

  private void attempt() {
    if (over()) {
      return;
    }
    lease.ensure().onComplete(opened -> {
      if (opened.failed()) {
        retry(opened.cause());
      } else {
        access.turnstile().claim(() -> over() ? Future.succeededFuture() : claim(opened.result()));
      }
    });
  }

  private Future<?> claim(LeaseKeeper.HeldLease held) {
    if (!held.valid()) {
      // it has expired while the request waited for its turn
      access.later(1, this::attempt);
      return Future.succeededFuture();
    }
    Runnable onLost = () -> {
      current = Optional.empty();
      access.later(1, this::attempt);
    };
    ClaimId id = new ClaimId(held.id(), access.ticket(), name);
    Attempt attempt = new Attempt(held, new Command.Acquire(id, permits, data), access.poller(), onLost);
    current = Optional.of(attempt);
    queued = false;
    held.addUser(onLost);
    return access.command(attempt.command).onComplete(answer -> {
      if (!isCurrent(attempt)) {
        return;
      }
      if (answer.failed()) {
        cancel();
        retry(answer.cause());
      } else {
        answered(attempt, answer.result());
      }
    });
  }

  private boolean isCurrent(Attempt attempt) {
    return current.filter(now -> now == attempt).isPresent();
  }

  private void answered(Attempt attempt, SharedReply reply) {
    switch (reply.status()) {
      case OK -> granted(attempt, reply.number());
      case WAITING -> {
        failIfOverdue(reply);
        trouble = Optional.empty();
        if (!queued && !over()) {
          queued = true;
          poll(attempt, reply.number());
        }
      }
      case CONDITION_FAILED -> fail(new SharedDataException(Reason.PERMITS_DIFFER, "'" + name + "' is in use with "
        + reply.number() + " permits, not " + permits + ": all callers must specify the same number"));
      case RELEASED -> {
        current = Optional.empty();
        attempt.held.removeUser(attempt.onLost);
        attempt();
      }
      default -> attempt.held.lost();
    }
  }

  /** Waits until this server's copy of the state shows that the permit is granted. */
  private void poll(Attempt attempt, long revision) {
    access.local(new Query.Token(attempt.poller, attempt.claim(), revision)).onComplete(answer -> {
      if (!isCurrent(attempt)) {
        return;
      }
      if (answer.failed() || answer.result().status() == Status.LOST) {
        access.later(RETRY_MILLIS, () -> {
          if (isCurrent(attempt)) {
            poll(attempt, revision);
          }
        });
      } else {
        answered(attempt, answer.result());
      }
    });
  }

  /**
   * Called at the timeout, and while this server's copy of the state is behind. Sends the claim again: it keeps its
   * place in the queue, and the answer, which comes from the leader, has the token if the permit is granted.
   */
  void askLeader() {
    current.filter(attempt -> !askingLeader).ifPresent(attempt -> {
      askingLeader = true;
      access.turnstile().claim(() -> askAgain(attempt).onComplete(answer -> {
        askingLeader = false;
        if (isCurrent(attempt) && answer.succeeded()) {
          answered(attempt, answer.result());
        }
      }));
    });
  }

  private Future<SharedReply> askAgain(Attempt attempt) {
    return isCurrent(attempt) ? access.command(attempt.command) : Future.succeededFuture();
  }

  private void granted(Attempt attempt, long token) {
    if (!attempt.held.valid()) {
      attempt.held.lost();
      return;
    }
    attempt.held.removeUser(attempt.onLost);
    current = Optional.empty();
    timer.ifPresent(Env.Timer::cancel);
    promise.complete(new HeldLock(access, attempt.held, attempt.claim(), token, caller.promise()));
  }

  /** Cancels the claim, whether or not the cluster has received it. */
  private Future<Void> cancel() {
    return current.map(attempt -> {
      current = Optional.empty();
      attempt.held.removeUser(attempt.onLost);
      access.local(new Query.Forget(attempt.poller));
      return HeldLock.sendRelease(access, attempt.held, attempt.claim());
    }).orElse(Future.succeededFuture());
  }

  /** Tries again after a temporary failure. Any other failure ends the request. */
  private void retry(Throwable failure) {
    boolean temporary = failure instanceof RejectedException rejected
      && rejected.reason() != RejectedException.Reason.MALFORMED
      || failure instanceof UnknownOutcomeException
      || failure instanceof SharedDataException lost && lost.reason() == Reason.LEASE_LOST;
    if (temporary) {
      trouble = Optional.of(Failures.message(failure));
      access.later(RETRY_MILLIS, this::attempt);
    } else {
      fail(failure);
    }
  }
}
