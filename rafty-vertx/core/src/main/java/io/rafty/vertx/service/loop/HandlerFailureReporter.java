package io.rafty.vertx.service.loop;

import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.conditions.HealthConditions;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.events.Instrumentation;
import io.rafty.vertx.node.machine.NodeParts;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reports the exceptions and warnings of handlers as log messages and meters, once their entries are committed. */
final class HandlerFailureReporter {

  /**
   * Limits the logged stack traces, so that a bug in a frequent command does not flood the log. The meter still counts
   * every failure.
   */
  private static final int STACK_TRACES_PER_SECOND = 10;
  private static final long MILLIS_PER_SECOND = 1000;
  private static final long TIMER_CONDITION_MILLIS = 15 * 60_000;

  private final NodeContext context;
  private final Instrumentation instrumentation;
  private final HealthConditions conditions;
  private final Map<String, Long> lastTimerFailures = new HashMap<>();
  /**
   * The warnings that were logged. The set cannot grow without limit, because a warning names only a handler and
   * fields.
   */
  private final Set<String> loggedWarnings = new HashSet<>();
  private long secondEnds = Long.MIN_VALUE;
  private int stackTraces;

  HandlerFailureReporter(NodeParts node) {
    this.context = node.context();
    this.instrumentation = node.instrumentation();
    this.conditions = node.conditions();
  }

  void report(String machine, CommandHandlerOutcome outcome) {
    outcome.bug().ifPresent(bug -> failed(machine, bug));
    warn(outcome.warnings());
  }

  private void commandFailed(CommandHandlerOutcome.Bug bug) {
    instrumentation.tell(RaftMeasurements::handlerFailed);
    long now = context.now();
    if (now >= secondEnds) {
      secondEnds = now + MILLIS_PER_SECOND;
      stackTraces = 0;
    }
    if (stackTraces++ < STACK_TRACES_PER_SECOND) {
      context.lines().trouble(describe(bug), bug.cause());
    }
  }

  /** Logs each warning once. */
  private void warn(List<CommandHandlerOutcome.Warning> warnings) {
    for (int i = 0; i < warnings.size(); i++) {
      if (warnings.get(i).discarded()) {
        instrumentation.tell(RaftMeasurements::writeDiscarded);
      }
      if (loggedWarnings.add(warnings.get(i).message())) {
        context.lines().advise(warnings.get(i).message());
      }
    }
  }

  /** Reports the failure of a handler. The failure of a timer also sets a condition, because no caller learns of it. */
  private void failed(String machine, CommandHandlerOutcome.Bug bug) {
    commandFailed(bug);
    if (!bug.ofTimer()) {
      return;
    }
    lastTimerFailures.put(machine, context.now());
    conditions.set(HealthConditionKind.TIMER_FAILED, machine, describe(bug) + " (" + bug.cause().getClass().getName()
      + "), and its timer was dropped: see the exception in this server's log output");
    context.wake();
  }

  private static String describe(CommandHandlerOutcome.Bug bug) {
    return "the handler of " + bug.command() + " has failed";
  }

  void tick(long now) {
    if (lastTimerFailures.isEmpty()) {
      return;
    }
    for (String machine : conditions.subjects(HealthConditionKind.TIMER_FAILED)) {
      if (now - lastTimerFailures.getOrDefault(machine, now) > TIMER_CONDITION_MILLIS) {
        conditions.clear(HealthConditionKind.TIMER_FAILED, machine);
      }
    }
  }
}
