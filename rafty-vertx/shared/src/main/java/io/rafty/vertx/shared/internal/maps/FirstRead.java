package io.rafty.vertx.shared.internal.maps;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.Printable;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.internal.access.Caller;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Limits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.function.Supplier;

/** The read with which a watch begins. It is repeated until the node has started, and the cluster has a leader. */
final class FirstRead<T> {

  private static final long RETRY_MILLIS = 300;

  /** The servers of a cluster normally start within this time, so a longer wait is worth a line in the log. */
  private static final long WARNING_MILLIS = 30_000;

  private final StateAccess access;
  private final String subject;
  private final Supplier<Future<T>> read;
  private final Promise<T> result;
  private final long begunAt;
  private boolean warned;

  private FirstRead(StateAccess access, String subject, Supplier<Future<T>> read) {
    this.access = access;
    this.subject = subject;
    this.read = read;
    this.result = access.env().promise();
    this.begunAt = access.env().now();
  }

  /**
   * Reads until there is an answer or a permanent failure. Fails with {@code CLOSED} when the caller's verticle is
   * undeployed, or the shared data is closed. {@code subject} describes the watched data for the log.
   */
  static <T> Future<T> of(StateAccess access, Caller caller, String subject, Supplier<Future<T>> read) {
    if (access.startingWatches().size() >= Limits.WATCHES) {
      return Future.failedFuture(new SharedDataException(Reason.FULL, Limits.WATCHES + " watches of this server are"
        + " waiting to begin, which is the limit: retry when the cluster has a leader"));
    }
    return new FirstRead<>(access, subject, read).begin(caller);
  }

  private Future<T> begin(Caller caller) {
    Runnable closed = () -> result.tryFail(StateAccess.closedFailure());
    Env.Timer undeployed = caller.whenUndeployed(() -> access.enter(() -> Future.succeededFuture(result.tryFail(
      new SharedDataException(Reason.CLOSED, "the watch has not begun, because its verticle was undeployed")))));
    access.startingWatches().add(result.future());
    access.addCloseHook(closed);
    attempt();
    return result.future().andThen(over -> {
      access.startingWatches().remove(result.future());
      access.removeCloseHook(closed);
      undeployed.cancel();
    });
  }

  private void attempt() {
    if (!result.future().isComplete()) {
      ExceptionSafeCalls.call(read).onComplete(result::tryComplete, this::retry);
    }
  }

  private void retry(Throwable failure) {
    if (!isTemporary(failure)) {
      result.tryFail(failure);
      return;
    }
    if (!warned && access.env().now() - begunAt >= WARNING_MILLIS) {
      warned = true;
      access.env().log(Env.Level.WARNING, Printable.of("a watch of " + subject + " is still waiting to begin: "
        + Failures.message(failure)), Optional.empty());
    }
    access.later(RETRY_MILLIS, this::attempt);
  }

  private boolean isTemporary(Throwable failure) {
    return failure instanceof RejectedException rejected && switch (rejected.reason()) {
      case MALFORMED, NO_SUCH_MACHINE, TOO_LARGE -> false;
      case NOT_CONFIRMED -> !isWitness(access.node().state());
      default -> true;
    };
  }

  private static boolean isWitness(NodeState state) {
    return state.configuration().member(state.id()).filter(own -> own.role().witnesses()).isPresent();
  }
}
