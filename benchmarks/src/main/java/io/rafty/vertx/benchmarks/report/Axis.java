package io.rafty.vertx.benchmarks.report;

import java.math.BigDecimal;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** An axis from its first tick to its last. */
record Axis(List<Double> ticks) {

  private static final int MOST_STEPS = 7;

  /** Covers all values with round steps from zero. */
  static Axis around(DoubleStream values) {
    double most = Math.max(MOST_STEPS, values.max().orElse(0));
    double decade = Math.pow(10, Math.floor(Math.log10(most / MOST_STEPS)));
    double step = decade * DoubleStream.of(1, 2, 5).filter(each -> each * decade * MOST_STEPS >= most).min().orElse(10);
    return new Axis(IntStream.rangeClosed(0, (int) Math.ceil(most / step)).mapToObj(i -> i * step).toList());
  }

  /** 0 at the first tick, 1 at the last. */
  double position(double value) {
    return value / ticks.get(ticks.size() - 1);
  }

  static String label(double tick) {
    return BigDecimal.valueOf(tick < 1_000 ? tick : tick / 1_000).stripTrailingZeros().toPlainString()
      + (tick < 1_000 ? "" : " k");
  }
}
