package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.node.machine.MachineHost;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.spi.RaftMeasurements;

/** Reports the exceptions of handlers as log messages and meters. */
final class HandlerFailureReporter {

  /**
   * Limits the logged stack traces, so that a bug in a frequent command does not flood the log. The meter still counts
   * every failure.
   */
  private static final int STACK_TRACES_PER_SECOND = 10;
  private static final long MILLIS_PER_SECOND = 1000;

  private final MachineHost host;
  private long secondEnds = Long.MIN_VALUE;
  private int stackTraces;

  HandlerFailureReporter(MachineHost host) {
    this.host = host;
  }

  void failed(CommandHandlerOutcome.Bug bug) {
    host.measure(RaftMeasurements::handlerFailed);
    long now = host.context().now();
    if (now >= secondEnds) {
      secondEnds = now + MILLIS_PER_SECOND;
      stackTraces = 0;
    }
    if (stackTraces++ < STACK_TRACES_PER_SECOND) {
      host.context().lines().trouble("the handler of " + bug.command() + " has failed", bug.cause());
    }
  }
}
