package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.spi.UnreadableEventException;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes events to one consumer on the leader, one {@link ConsumerRun} at a time. Retries each event until the call
 * succeeds.
 */
final class EventConsumerDispatcher {

  /**
   * The delay before the next attempt doubles from this value up to {@link #MAX_RETRY_DELAY_MILLIS}, so that a brief
   * failure costs little time, and a long outage causes few calls.
   */
  private static final long FIRST_RETRY_DELAY_MILLIS = 100;
  private static final long MAX_RETRY_DELAY_MILLIS = 30_000;
  /** A consumer must fail for this long before a condition is reported. */
  private static final long REPORT_AFTER_MILLIS = 10_000;

  /**
   * The failure of a call that has exceeded its time limit. It has its own class, because the consumer's code may fail
   * with a {@code TimeoutException} too.
   */
  private static final class TimeLimitException extends TimeoutException {

    TimeLimitException(long millis) {
      super("its call has not completed within the time limit of " + millis + " ms");
    }
  }

  /** Receives the outcome and the duration of each call. */
  interface CallListener {

    void ended(boolean succeeded, long nanos);
  }

  /** A run in progress, and the outcome of its last call. */
  private record Attempt(ConsumerRun run, Promise<Void> outcome) {
  }

  private final NodeContext context;
  private final TransactionalMachine machine;
  private final String name;
  /** Returns the idempotency key of an event, without the number at its end. */
  private final LongFunction<String> keyPrefix;
  private final BooleanSupplier leads;
  private final Runnable ended;
  private final CallListener calls;
  private final BulkWork work;
  private final RedeliveryLimit limit = new RedeliveryLimit();
  /** The timer for the retry of a failed call; null if no retry is pending. */
  private Env.@Nullable Timer backoff;
  private @Nullable Attempt current;
  private Env.Timer timeout = () -> { };
  private long callMillis = PendingBackgroundWork.DEFAULT_CALL_MILLIS;
  /** When the current call began. The time for which it has waited for a thread does not count. */
  private long callBegan;
  private long stored;
  private long lastEvent;
  /** The event of the current or next call; 0 if there is none. */
  private long event;
  private long firstCallAt;
  private long retryDelay = FIRST_RETRY_DELAY_MILLIS;
  private Optional<Throwable> failure = Optional.empty();

  EventConsumerDispatcher(NodeContext context, TransactionalMachine machine, String name,
                          LongFunction<String> keyPrefix, BooleanSupplier leads, Runnable ended,
                          CallListener calls) {
    this.context = context;
    this.machine = machine;
    this.name = name;
    this.keyPrefix = keyPrefix;
    this.leads = leads;
    this.ended = ended;
    this.calls = calls;
    this.work = new BulkWork(context.env());
  }

  /**
   * Schedules the next run, if possible. The run is deferred, because application code must not run within a turn of
   * the node's loop.
   */
  void look(boolean leading, PendingBackgroundWork.ConsumerState state) {
    callMillis = state.callMillis();
    stored = state.stored();
    lastEvent = stored + state.lag();
    if (current != null) {
      watch(current.run, leading, state.threadShortage().isPresent());
    } else if (backoff != null && leading && stored >= event) {
      backoff.cancel();
      backoff = null;
    }
    if (current == null && backoff == null) {
      moveTo(leading && state.next() <= lastAllowed() ? state.next() : 0);
      if (event > 0) {
        context.pause(work, this::beginRun);
      }
    }
  }

  /** Abandons the current call if its event was skipped, or if it has no thread yet and this server no longer leads. */
  private void watch(ConsumerRun run, boolean leading, boolean waits) {
    // stop first, or the run could advance to a call that must not be abandoned
    if (!leading || stored >= run.event()) {
      run.stop();
    }
    catchUp(run);
    if (leading ? stored >= event : waits) {
      endRun();
      machine.interruptConsumer(name);
    } else if (waits) {
      callBegan = context.now();
    }
  }

  /** Accounts for the calls that have succeeded within the run since it was last looked at. */
  private void catchUp(ConsumerRun run) {
    long reached = run.event();
    if (reached > event) {
      for (long handled = event; handled < reached; handled++) {
        calls.ended(true, run.beganAt(handled + 1) - run.beganAt(handled));
        limit.count(TimeUnit.NANOSECONDS.toMillis(run.beganAt(handled)));
      }
      moveTo(reached);
      callBegan = Math.max(callBegan, TimeUnit.NANOSECONDS.toMillis(run.beganAt(reached)));
    }
  }

  private void moveTo(long next) {
    if (next != event) {
      event = next;
      firstCallAt = context.now();
      retryDelay = FIRST_RETRY_DELAY_MILLIS;
      failure = Optional.empty();
    }
  }

  private long lastAllowed() {
    return Math.min(lastEvent, stored + limit.events(context.now()));
  }

  private void beginRun() {
    long maxEvents = lastAllowed() - event + 1;
    if (event == 0 || maxEvents <= 0 || !leads.getAsBoolean()) {
      release();
      return;
    }
    ConsumerRun run = new ConsumerRun(event, Math.toIntExact(maxEvents), keyPrefix.apply(event), context.env()::nanos);
    Attempt attempt = new Attempt(run, Promise.promise());
    current = attempt;
    ExceptionSafeCalls.call(() -> machine.consume(name, run).mapEmpty())
      .onComplete(done -> attempt.outcome.tryComplete(), attempt.outcome::tryFail);
    work.spendTimed(0);
    callBegan = context.now();
    timeout = attempt.outcome.future().isComplete() ? () -> { } : context.after(callMillis, () -> checkTime(attempt));
    context.back(attempt.outcome.future(), (done, cause) -> runEnded(attempt, cause));
  }

  private void runEnded(Attempt attempt, @Nullable Throwable cause) {
    boolean abandoned = !attempt.equals(current);
    if (!abandoned) {
      catchUp(attempt.run);
    }
    long lastCallBegan = attempt.run.beganAt(attempt.run.event());
    calls.ended(cause == null, context.env().nanos() - lastCallBegan);
    if (abandoned) {
      return;
    }
    endRun();
    if (cause == null) {
      limit.count(TimeUnit.NANOSECONDS.toMillis(lastCallBegan));
      machine.consumed(name, event);
      release();
    } else {
      failed(cause);
    }
  }

  private void checkTime(Attempt attempt) {
    attempt.run.stop();
    // have the consumer's state checked again, which moves callBegan forward if a later call of the run has begun, or
    // if the call is still waiting for a thread
    ended.run();
    if (!attempt.equals(current)) {
      return;
    }
    long left = callBegan + callMillis - context.now();
    if (left > 0) {
      timeout = context.after(left, () -> checkTime(attempt));
    } else if (attempt.outcome.tryFail(new TimeLimitException(callMillis))) {
      machine.interruptConsumer(name);
    }
  }

  private void endRun() {
    if (current != null) {
      current.run.stop();
    }
    timeout.cancel();
    current = null;
  }

  /** Interrupts the threads that the consumer still holds. A failure must not keep the node from stopping. */
  void close() {
    endRun();
    ExceptionSafeCalls.run(() -> machine.interruptConsumer(name));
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
    ended.run();
  }

  /**
   * Returns the detail text of the consumer's health condition, or an empty string if the consumer is healthy. The text
   * omits figures that would change with each event.
   */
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
    }
    return whyStuck(state).or(() -> Optional.of("is too slow: check the system that it calls")
      .filter(any -> !backlog.isEmpty())).map(why -> "the consumer '" + name + "' " + why + backlog).orElse("");
  }

  /**
   * Explains why the consumer makes no progress; empty if it is not stuck. A lack of threads is checked first, because
   * the consumer is then not called at all, so neither its event nor the system that it calls is at fault.
   */
  private Optional<String> whyStuck(PendingBackgroundWork.ConsumerState state) {
    Throwable cause = failure.orElse(null);
    if (event > 0 && cause instanceof BlockedConsumerException && current == null) {
      return Optional.of("is not called, because " + Failures.message(cause));
    } else if (event == 0 || context.now() - firstCallAt < REPORT_AFTER_MILLIS) {
      return Optional.empty();
    } else if (state.threadShortage().isPresent()) {
      return Optional.of("is not called, because " + state.threadShortage().get());
    }
    String check = ": check the system that it calls, and the log of this server. ";
    String skip = "'rafty consumers' shows the event, and can skip it";
    if (cause instanceof TimeLimitException) {
      return Optional.of("keeps failing at event " + event + " (" + Failures.message(cause) + ")" + check
        + "If the work needs more time, pass a longer time limit to Service.consumer. " + skip);
    } else if (cause != null && !(cause instanceof BlockedConsumerException)) {
      return Optional.of("keeps failing at event " + event + " (" + cause.getClass().getName() + ")" + check + skip);
    }
    // a service that raises the time limit expects long calls
    return callMillis > PendingBackgroundWork.DEFAULT_CALL_MILLIS ? Optional.empty()
      : Optional.of("has not finished event " + event + check + skip);
  }
}
