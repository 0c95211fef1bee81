package io.rafty.vertx.node.services;

import io.rafty.vertx.node.BulkWork;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.transaction.LeaderExecutedStateMachine;
import io.rafty.vertx.transaction.PendingBackgroundWork;
import io.rafty.vertx.transaction.UnreadableEventException;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Passes events to one consumer on the leader, one call at a time. Retries each event until the call succeeds. */
final class EventConsumerDispatcher {

  private static final long CALL_TIMEOUT_MILLIS = 60_000;
  private static final long FIRST_RETRY_DELAY_MILLIS = 100;
  private static final long MAX_RETRY_DELAY_MILLIS = 30_000;
  /** A consumer must fail for this long before a condition is reported. */
  private static final long REPORT_AFTER_MILLIS = 10_000;

  private final NodeContext context;
  private final LeaderExecutedStateMachine machine;
  private final String name;
  private final LongFunction<String> idempotencyKey;
  private final BooleanSupplier leads;
  private final Runnable ended;
  private final BulkWork work;
  /** True from the decision to call until the next call may begin. */
  private boolean busy;
  /** Null unless a failed call waits for its retry. */
  private Env.@Nullable Timer backoff;
  private long event;
  private long firstCallAt;
  private long retryDelay = FIRST_RETRY_DELAY_MILLIS;
  private Optional<Throwable> failure = Optional.empty();

  EventConsumerDispatcher(NodeContext context, LeaderExecutedStateMachine machine, String name,
                          LongFunction<String> idempotencyKey, BooleanSupplier leads, Runnable ended) {
    this.context = context;
    this.machine = machine;
    this.name = name;
    this.idempotencyKey = idempotencyKey;
    this.leads = leads;
    this.ended = ended;
    this.work = new BulkWork(context.env());
  }

  /** Starts the next call, if possible. Application code never runs within a turn of the node. */
  void look(boolean leading, PendingBackgroundWork.ConsumerState state) {
    if (backoff != null && leading && state.next() != event) {
      // an operator has skipped the event
      backoff.cancel();
      backoff = null;
    } else if (busy) {
      return;
    }
    busy = false;
    long next = leading ? state.next() : 0;
    if (next != event) {
      event = next;
      firstCallAt = context.now();
      retryDelay = FIRST_RETRY_DELAY_MILLIS;
      failure = Optional.empty();
    }
    if (event > 0) {
      busy = true;
      context.pause(work, this::call);
    }
  }

  private void call() {
    if (!leads.getAsBoolean()) {
      release();
      return;
    }
    Promise<Void> outcome = Promise.promise();
    ExceptionSafeCalls.call(() -> machine.consume(name, event, idempotencyKey.apply(event)).mapEmpty())
      .onComplete(done -> outcome.tryComplete(), outcome::tryFail);
    work.spendTimed(0);
    Env.Timer timeout = outcome.future().isComplete() ? () -> { } : context.after(CALL_TIMEOUT_MILLIS, () -> {
      outcome.tryFail(new TimeoutException("its Future has not completed within " + CALL_TIMEOUT_MILLIS + " ms"));
      machine.interruptConsumer(name);
    });
    context.back(outcome.future(), (done, cause) -> {
      timeout.cancel();
      if (cause == null) {
        machine.consumed(name, event);
        release();
      } else {
        failed(cause);
      }
    });
  }

  private void failed(Throwable cause) {
    if (failure.isEmpty() || retryDelay == MAX_RETRY_DELAY_MILLIS) {
      context.lines().trouble("the consumer '" + name + "' has failed at event " + event + ", and will be retried",
        cause);
    }
    failure = Optional.of(cause);
    backoff = context.after(retryDelay, this::release);
    retryDelay = Math.min(MAX_RETRY_DELAY_MILLIS, 2 * retryDelay);
  }

  private void release() {
    backoff = null;
    busy = false;
    ended.run();
  }

  /** The detail of the consumer's condition, or empty. It omits figures that would change with each event. */
  String trouble(PendingBackgroundWork.ConsumerState state) {
    String backlog = switch (state.backlog()) {
      case SMALL -> "";
      case HALF_FULL -> ". Its pending events use half of their memory limit. At the limit, commands that emit events"
        + " are rejected";
      case FULL -> ". Its pending events have reached their memory limit, so commands that emit events are rejected";
    };
    if (!state.defined()) {
      return state.lag() == 0 ? "" : "events are waiting for the consumer '" + name + "', which this version lacks:"
        + " deploy a version that has it. Only if the consumer is permanently retired, discard its events with"
        + " ServiceNode.removeConsumer" + backlog;
    } else if (event > 0 && failure.orElse(null) instanceof UnreadableEventException unreadable) {
      return "the consumer '" + name + "' cannot get event " + event + ", because " + unreadable.getMessage() + backlog;
    } else if (event > 0 && context.now() - firstCallAt >= REPORT_AFTER_MILLIS) {
      return "the consumer '" + name + "' " + failure.map(cause -> "keeps failing at event " + event + " ("
        + cause.getClass().getName() + ")").orElse("has not finished event " + event) + ": check the system that it"
        + " calls, and the log of this server. 'rafty consumers' shows the event, and can skip it" + backlog;
    }
    return backlog.isEmpty() ? "" : "the consumer '" + name + "' is too slow: check the system that it calls" + backlog;
  }
}
