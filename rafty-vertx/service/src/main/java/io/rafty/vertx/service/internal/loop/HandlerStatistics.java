package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.machine.MachineHost;
import io.rafty.vertx.spi.RaftMeasurements.HandlerKind;
import io.rafty.vertx.spi.RaftMeasurements.HandlerOutcome;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Passes each call of a handler to the node's measurements, and keeps the recent totals for the cluster page. The
 * number of handlers is bounded, because a request can only have a class that its service declares.
 */
final class HandlerStatistics {

  /** The totals cover the current and the previous period, so at most the three minutes of the page's other figures. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(90);
  /** Members also exchange their reports for other purposes, so a report must stay small. */
  private static final int MAX_REPORTED = 10;

  private final MachineHost host;
  private final Env env;
  private final List<Handler> handlers = new ArrayList<>();
  private final long began;
  private long periodBegan;

  HandlerStatistics(MachineHost host, Map<String, TransactionalMachine> machines) {
    this.host = host;
    this.env = host.context().env();
    this.began = env.nanos();
    this.periodBegan = began;
    machines.forEach((name, service) -> service.useTimer(new ServiceTimer(name)));
  }

  /** The handlers that have recently taken the most time, the busiest first; empty if no handler has run. */
  Optional<JsonObject> busiest() {
    long now = env.nanos();
    advance(now);
    List<JsonObject> busiest = handlers.stream().filter(handler -> handler.calls() > 0)
      .sorted(Comparator.comparingLong(Handler::nanos).reversed()).limit(MAX_REPORTED).map(Handler::toJson).toList();
    long covered = Math.min(now - began, now - periodBegan + PERIOD_NANOS);
    return busiest.isEmpty() ? Optional.empty()
      : Optional.of(JsonObject.of("millis", TimeUnit.NANOSECONDS.toMillis(covered), "busiest", new JsonArray(busiest)));
  }

  private void advance(long now) {
    if (now - periodBegan < PERIOD_NANOS) {
      return;
    }
    long periods = (now - periodBegan) / PERIOD_NANOS;
    periodBegan += periods * PERIOD_NANOS;
    for (Handler handler : handlers) {
      handler.previous = periods == 1 ? handler.current : new Totals();
      handler.current = new Totals();
    }
  }

  private final class ServiceTimer implements HandlerTimer {

    private final String machine;
    private final Map<HandlerKind, Map<Class<?>, Handler>> byKind = new EnumMap<>(HandlerKind.class);

    ServiceTimer(String machine) {
      this.machine = machine;
    }

    @Override
    public long start() {
      return env.nanos();
    }

    @Override
    public void stop(HandlerKind kind, Object request, HandlerOutcome outcome, long started) {
      long now = env.nanos();
      advance(now);
      Handler handler = handlerOf(kind, request);
      long nanos = now - started + handler.suspendedNanos;
      handler.suspendedNanos = 0;
      handler.current.add(outcome, nanos);
      if (host.isMeasuring()) {
        host.measure(to -> to.handlerEnded(machine, kind, handler.name, outcome, nanos));
      }
    }

    @Override
    public void suspend(HandlerKind kind, Object request, long started) {
      handlerOf(kind, request).suspendedNanos += env.nanos() - started;
    }

    private Handler handlerOf(HandlerKind kind, Object request) {
      // an enum constant with a body has an anonymous class
      Class<?> type = request instanceof Enum<?> constant ? constant.getDeclaringClass() : request.getClass();
      Map<Class<?>, Handler> byType = byKind.computeIfAbsent(kind, first -> new HashMap<>());
      Handler handler = byType.get(type);
      if (handler == null) {
        handler = new Handler(machine, kind, type.getSimpleName());
        byType.put(type, handler);
        handlers.add(handler);
      }
      return handler;
    }
  }

  private static final class Handler {

    private final String machine;
    private final HandlerKind kind;
    private final String name;
    private Totals previous = new Totals();
    private Totals current = new Totals();
    private long suspendedNanos;

    Handler(String machine, HandlerKind kind, String name) {
      this.machine = machine;
      this.kind = kind;
      this.name = name;
    }

    long calls() {
      return previous.calls + current.calls;
    }

    long nanos() {
      return previous.nanos + current.nanos;
    }

    JsonObject toJson() {
      return JsonObject.of("machine", machine, "kind", kind.name().toLowerCase(Locale.ROOT), "name", name,
        "calls", calls(), "failures", previous.failures + current.failures, "nanos", nanos(),
        "maxNanos", Math.max(previous.maxNanos, current.maxNanos));
    }
  }

  /** The calls of one handler in one period. */
  private static final class Totals {

    private long calls;
    private long failures;
    private long nanos;
    private long maxNanos;

    void add(HandlerOutcome outcome, long callNanos) {
      calls++;
      failures += outcome == HandlerOutcome.FAILED ? 1 : 0;
      nanos += callNanos;
      maxNanos = Math.max(maxNanos, callNanos);
    }
  }
}
