package io.rafty.vertx.internal.node.events;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests to this node in the last three minutes. All are counted, but few are timed: the first after each tick
 * of the node, and one in {@value #SAMPLE}. The others cost neither memory nor a look at the clock.
 */
final class Traffic {

  private static final int SAMPLE = 256;
  private static final int STEPS = 90;
  private static final long STEP_MILLIS = 2000;

  private record Step(long number, long requests, long timed, long nanos) {
  }

  /** Only steps with requests, so that an idle group keeps nothing. */
  private final List<Step> steps = new ArrayList<>();
  private final long began;
  private boolean due = true;
  private long requests;
  private long timed;
  private long nanos;
  /** The number of the current step, and the totals at its beginning. */
  private Step open = new Step(0, 0, 0, 0);

  Traffic(long now) {
    this.began = now;
  }

  /** Counts a request. True if it is to be timed. */
  boolean count() {
    boolean sampled = ++requests % SAMPLE == 0 || due;
    due = false;
    return sampled;
  }

  void took(long duration) {
    timed++;
    nanos += duration;
  }

  void tick(long now) {
    due = true;
    advance(now);
  }

  /** Closes the current step if its time is over. */
  void advance(long now) {
    long number = (now - began) / STEP_MILLIS;
    if (number > open.number()) {
      if (requests > open.requests() || timed > open.timed()) {
        steps.add(new Step(open.number(), requests - open.requests(), timed - open.timed(), nanos - open.nanos()));
      }
      steps.removeIf(step -> step.number() < number - STEPS);
      open = new Step(number, requests, timed, nanos);
    }
  }

  JsonObject toJson(long now) {
    advance(now);
    long first = Math.max(0, open.number() - STEPS);
    JsonArray rates = new JsonArray();
    JsonArray latencies = new JsonArray();
    for (long number = first; number < open.number(); number++) {
      rates.add(0.0);
      latencies.add(-1L);
    }
    for (Step step : steps) {
      int place = (int) (step.number() - first);
      rates.set(place, step.requests() * 1000.0 / STEP_MILLIS);
      latencies.set(place, step.timed() == 0 ? -1 : step.nanos() / step.timed() / 1000);
    }
    return new JsonObject().put("requests", requests).put("timed", timed).put("timedMicros", nanos / 1000)
      .put("stepMillis", STEP_MILLIS).put("perSecond", rates).put("latencyMicros", latencies);
  }
}
