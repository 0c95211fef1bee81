package io.rafty.vertx.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.service.loop.HandlerLimits;
import io.rafty.vertx.service.state.StatementLimit;
import io.rafty.vertx.service.state.StatementLimitError;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Runs the handlers and queries of a service under the statement limit. A request whose handler timed out is not run
 * again for a while. The handler has probably cost this server its leadership, so the failure never reached the log,
 * and the request will be retried. The same bug usually affects all timers of a type, so all timers of that type are
 * postponed after a few of them have timed out.
 */
final class HandlerRunner {

  private static final int MAX_REMEMBERED = 1024;
  /**
   * For this long after a handler has timed out, the same request fails without being run. It is then tried again,
   * because it may finish in time once the state has changed.
   */
  private static final long REMEMBER_MILLIS = 10 * 60_000;
  /**
   * Once this many timers of one type have timed out, all timers of that type are postponed for up to
   * {@link #REMEMBER_MILLIS}, because they probably have the same bug.
   */
  private static final int MAX_STOPPED_TIMERS_OF_A_TYPE = 2;

  private record Stop(String name, boolean ofTimer, long at) {
  }

  private final Service<?, ?> service;
  /** The requests that were stopped, the oldest first. */
  private final Map<UUID, Stop> stopped = new LinkedHashMap<>();
  private HandlerLimits limits = HandlerLimits.DEFAULT;
  private long lastMillis;

  HandlerRunner(Service<?, ?> service) {
    this.service = service;
  }

  void use(HandlerLimits ofNode) {
    limits = ofNode;
  }

  HandlerLimits limits() {
    return limits;
  }

  /**
   * Runs a handler, and throws a {@link StatementLimitError} if it is stopped.
   *
   * @param request supplies the bytes that identify the request, timer or step
   */
  <T> T run(StatementLimit limit, String name, boolean isTimer, Supplier<Buffer> request, Supplier<T> handler) {
    long began = limits.now();
    if (!stopped.isEmpty()) {
      stopped.values().removeIf(stop -> began - stop.at > REMEMBER_MILLIS);
      if (isTimer && stopped.values().stream().filter(stop -> stop.ofTimer && stop.name.equals(name)).count()
        >= MAX_STOPPED_TIMERS_OF_A_TYPE) {
        throw new RetryLater(OverloadCause.TIMERS, "the handler of " + name + " took too long for several timers, so"
          + " this server runs no timer of that type for 10 minutes: look for an endless loop");
      } else if (stopped.containsKey(idOf(name, request))) {
        throw new StatementLimitError("this server had to stop the same request, because it took too long, and does not"
          + " run it again for 10 minutes: look for an endless loop, or split the work into several requests", true);
      }
    }
    limits.began(name, began);
    begin(limit, began);
    T result;
    try {
      result = handler.get();
    } catch (Throwable thrown) {
      end(limit, name, isTimer, request, began);
      throw thrown;
    }
    end(limit, name, isTimer, request, began);
    return result;
  }

  /**
   * Runs the upkeep of indexes between two handlers. Unlike a request, the upkeep is not blocked for a while after a
   * timeout.
   */
  <T> T runUpkeep(StatementLimit limit, Supplier<T> upkeep) {
    long began = limits.now();
    limits.upkeepBegan(began);
    begin(limit, began);
    try {
      return upkeep.get();
    } finally {
      limit.end();
      limits.upkeepEnded(limit.upkeepMillis());
    }
  }

  private void begin(StatementLimit limit, long now) {
    limit.begin(limits::now, now, service.statementMillis().orElseGet(limits::maxMillis), limits.maxWriteBytes());
  }

  private void end(StatementLimit limit, String name, boolean isTimer, Supplier<Buffer> request, long began) {
    StatementLimitError error = limit.end();
    long now = limits.now();
    lastMillis = now - began;
    limits.ended(name, lastMillis - limit.upkeepMillis());
    if (limit.upkeepMillis() > 0) {
      limits.upkeepEnded(limit.upkeepMillis());
    }
    if (error == null) {
      return;
    }
    if (error.isTimeout()) {
      stopped.put(idOf(name, request), new Stop(name, isTimer, now));
      if (stopped.size() > MAX_REMEMBERED) {
        stopped.remove(stopped.keySet().iterator().next());
      }
    }
    throw error;
  }

  /** Returns and forgets how long the last handler has taken. */
  long takeMillis() {
    long millis = lastMillis;
    lastMillis = 0;
    return millis;
  }

  private static UUID idOf(String name, Supplier<Buffer> request) {
    return UUID.nameUUIDFromBytes(Buffer.buffer(name).appendBuffer(request.get()).getBytes());
  }
}
