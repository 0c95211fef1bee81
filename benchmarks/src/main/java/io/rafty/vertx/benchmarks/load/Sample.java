package io.rafty.vertx.benchmarks.load;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of one measurement.
 *
 * @param seconds the throughput in each of its seconds
 */
public record Sample(Map<Metric, Double> figures, List<Double> seconds) {

  /** A measurement that was tried without success. */
  public static final Sample FAILED = new Sample(Map.of(), List.of());

  public static Sample of(Metric metric, double value) {
    return FAILED.with(metric, value);
  }

  /** The same with one more figure, unless that is NaN because the system does not show it. */
  public Sample with(Metric metric, double value) {
    Map<Metric, Double> more = new TreeMap<>(figures);
    more.put(metric, value);
    return Double.isNaN(value) ? this : new Sample(more, seconds);
  }

  /** NaN if it is missing. */
  public double get(Metric metric) {
    return figures.getOrDefault(metric, Double.NaN);
  }

  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    figures.forEach((metric, value) -> json.put(metric.name(), value));
    return json.put("seconds", new JsonArray(seconds));
  }

  public static Sample of(JsonObject json) {
    Sample sample = new Sample(Map.of(), json.getJsonArray("seconds").stream().map(Double.class::cast).toList());
    for (Metric metric : Metric.values()) {
      sample = sample.with(metric, json.getDouble(metric.name(), Double.NaN));
    }
    return sample;
  }
}
