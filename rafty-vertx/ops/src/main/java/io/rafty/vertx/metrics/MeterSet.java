package io.rafty.vertx.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.rafty.vertx.Printable;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Meters that share some tags and are removed together. */
final class MeterSet {

  /** What timers and distribution summaries publish without histograms. */
  private static final double[] PERCENTILES = {0.5, 0.95, 0.99};
  /** From a fast fsync to a timeout. Micrometer's own buckets would be 70 time series a timer, and 280 a summary. */
  private static final Duration[] TIME_BUCKETS = LongStream.of(100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000,
      50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000, 5_000_000, 10_000_000)
    .mapToObj(micros -> Duration.ofNanos(micros * 1_000)).toArray(Duration[]::new);
  private static final double[] SIZE_BUCKETS = DoubleStream.iterate(1, size -> size <= 16 << 20, size -> size * 4)
    .toArray();

  private final MeterRegistry registry;
  private final Tags tags;
  private final boolean histograms;
  private final Set<Meter> registered = ConcurrentHashMap.newKeySet();
  /** Keeps the sources of counters from being garbage-collected: Micrometer refers to them only weakly. */
  private final Set<Supplier<Number>> totals = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  MeterSet(MeterRegistry registry, Tags tags, boolean histograms) {
    this.registry = registry;
    this.tags = tags;
    this.histograms = histograms;
  }

  /** Adds pairs of keys and values. A value may be a user's text, of which Prometheus would escape only a part. */
  static Tags and(Tags tags, String... more) {
    return tags.and(Stream.of(more).map(Printable::of).toArray(String[]::new));
  }

  /** A new set with additional tags. It is closed separately. */
  MeterSet with(String... more) {
    return new MeterSet(registry, and(tags, more), histograms);
  }

  /** A gauge. Its name in Prometheus ends with the unit, unless that is empty. */
  void gauge(String name, String unit, String description, Supplier<Number> value, String... more) {
    var builder = Gauge.builder(name, value).tags(and(tags, more)).description(description);
    added((unit.isEmpty() ? builder : builder.baseUnit(unit)).register(registry));
  }

  /** A counter whose value is kept elsewhere. */
  void total(String name, String description, Supplier<Number> value) {
    totals.add(value);
    added(FunctionCounter.builder(name, value, counted -> counted.get().doubleValue()).tags(tags)
      .description(description).register(registry));
  }

  Counter counter(String name, String description, String... more) {
    return added(Counter.builder(name).tags(and(tags, more)).description(description).register(registry));
  }

  Timer timer(String name, String description, String... more) {
    var builder = Timer.builder(name).tags(and(tags, more)).description(description);
    return added((histograms ? builder.serviceLevelObjectives(TIME_BUCKETS) : builder.publishPercentiles(PERCENTILES))
      .register(registry));
  }

  /** A timer with only a count, a total and a maximum, for a meter that has many series. */
  Timer plainTimer(String name, String description, String... more) {
    return added(Timer.builder(name).tags(and(tags, more)).description(description).register(registry));
  }

  DistributionSummary summary(String name, String unit, String description) {
    var builder = DistributionSummary.builder(name).tags(tags).description(description);
    builder = histograms ? builder.serviceLevelObjectives(SIZE_BUCKETS) : builder.publishPercentiles(PERCENTILES);
    return added((unit.isEmpty() ? builder : builder.baseUnit(unit)).register(registry));
  }

  private <M extends Meter> M added(M meter) {
    registered.add(meter);
    if (closed) {
      // a poll may be answered after the end
      close();
    }
    return meter;
  }

  void close() {
    closed = true;
    registered.forEach(registry::remove);
    registered.clear();
  }
}
