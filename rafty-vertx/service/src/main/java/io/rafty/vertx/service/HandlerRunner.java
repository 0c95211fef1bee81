package io.rafty.vertx.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.state.StatementLimit;
import io.rafty.vertx.service.internal.state.StatementLimitError;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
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

  /** What has caused a handler to run. */
  enum Trigger { REQUEST, TIMER, FAILED_TIMER }

  /** Failed timers pause separately, or their retries would hold back the working timers after each restart. */
  private record TimerType(String name, Trigger trigger) {
  }

  /** How many timers of one type have timed out in close succession, and when the last of them did. */
  private record TimerStops(Trigger trigger, int count, long lastAt) {

    /**
     * From the second timeout on, all timers of the type are postponed, because they probably have the same bug. The
     * pause of failed timers doubles each time, so that their retries cannot block the server regularly. That of other
     * timers does not, because working timers wait for it too.
     */
    long pauseMillis() {
      return count < 2 ? 0 : REMEMBER_MILLIS << (trigger == Trigger.FAILED_TIMER ? count - 2 : 0);
    }

    TimerStops plus(TimerStops next) {
      return next.lastAt - lastAt > 2 * pauseMillis() + REMEMBER_MILLIS ? next
        : new TimerStops(trigger, count + 1, next.lastAt);
    }
  }

  private final Service<?, ?> service;
  /** When each request was stopped, the oldest first. */
  private final Map<UUID, Long> stopped = new LinkedHashMap<>();
  private final Map<TimerType, TimerStops> timerStops = new HashMap<>();
  /** Volatile because a caller on another thread must learn that it is on the wrong thread. */
  private volatile HandlerLimits limits = HandlerLimits.DEFAULT;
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
  <T> T run(StatementLimit limit, String name, Trigger trigger, Supplier<Buffer> request, Supplier<T> handler) {
    long began = limits.now();
    TimerStops ofType = trigger == Trigger.REQUEST ? null : timerStops.get(new TimerType(name, trigger));
    if (ofType != null && began - ofType.lastAt < ofType.pauseMillis()) {
      throw new RetryLater(OverloadCause.TIMERS, "the handler of " + name + " took too long for several timers, so this"
        + " server runs no " + (trigger == Trigger.FAILED_TIMER ? "failed " : "") + "timer of that type for "
        + Duration.ofMillis(ofType.pauseMillis()).toMinutes() + " minutes: look for an endless loop");
    } else if (!stopped.isEmpty()) {
      stopped.values().removeIf(at -> began - at > REMEMBER_MILLIS);
      if (stopped.containsKey(idOf(name, request))) {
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
      end(limit, name, trigger, request, began);
      throw thrown;
    }
    end(limit, name, trigger, request, began);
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

  private void end(StatementLimit limit, String name, Trigger trigger, Supplier<Buffer> request, long began) {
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
      if (trigger != Trigger.REQUEST) {
        timerStops.merge(new TimerType(name, trigger), new TimerStops(trigger, 1, now), TimerStops::plus);
      }
      stopped.put(idOf(name, request), now);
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
