package io.rafty.vertx.metrics;

import io.micrometer.core.instrument.Timer;
import io.rafty.vertx.spi.RaftMeasurements.HandlerKind;
import io.rafty.vertx.spi.RaftMeasurements.HandlerOutcome;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The timers of the handlers and consumers of a node's services. Each timer exists from its first call on. Only the
 * node's thread uses this class.
 */
final class HandlerMeters {

  private record HandlerSeries(String machine, HandlerKind kind, String handler, HandlerOutcome outcome) {
  }

  private record ConsumerSeries(String machine, String consumer, boolean succeeded) {
  }

  private final MeterSet meters;
  private final Map<HandlerSeries, Timer> handlers = new HashMap<>();
  private final Map<ConsumerSeries, Timer> consumers = new HashMap<>();

  HandlerMeters(MeterSet meters) {
    this.meters = meters;
  }

  void handlerEnded(String machine, HandlerKind kind, String handler, HandlerOutcome outcome, long nanos) {
    HandlerSeries series = new HandlerSeries(machine, kind, handler, outcome);
    Timer timer = handlers.get(series);
    if (timer == null) {
      timer = meters.plainTimer("rafty.handler", "Time that the handlers of a service took on the event loop",
        "machine", machine, "kind", kind.name().toLowerCase(Locale.ROOT), "handler", handler,
        "outcome", outcome.name().toLowerCase(Locale.ROOT));
      handlers.put(series, timer);
    }
    timer.record(nanos, TimeUnit.NANOSECONDS);
  }

  void consumerEnded(String machine, String consumer, boolean succeeded, long nanos) {
    consumers.computeIfAbsent(new ConsumerSeries(machine, consumer, succeeded), first -> meters.timer("rafty.consumer",
      "Duration of the calls of a consumer, until their Future completes", "machine", machine, "consumer", consumer,
      "outcome", succeeded ? "ok" : "failed")).record(nanos, TimeUnit.NANOSECONDS);
  }
}
