package io.rafty.vertx.benchmarks.report;

import java.math.BigDecimal;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** An axis from its first tick to its last. */
record Axis(List<Double> ticks, boolean logarithmic) {

  private static final int MOST_STEPS = 7;

  /** Covers all values: with whole decades, or with round steps from zero. */
  static Axis around(DoubleStream values, boolean logarithmic) {
    DoubleSummaryStatistics all = values.summaryStatistics();
    if (logarithmic) {
      int first = (int) Math.floor(Math.log10(all.getMin()));
      return new Axis(IntStream.rangeClosed(first, Math.max(first + 1, (int) Math.ceil(Math.log10(all.getMax()))))
        .mapToObj(exponent -> Math.pow(10, exponent)).toList(), true);
    }
    double most = Math.max(MOST_STEPS, all.getMax());
    double decade = Math.pow(10, Math.floor(Math.log10(most / MOST_STEPS)));
    double step = decade * DoubleStream.of(1, 2, 5).filter(each -> each * decade * MOST_STEPS >= most).min().orElse(10);
    return new Axis(IntStream.rangeClosed(0, (int) Math.ceil(most / step)).mapToObj(i -> i * step).toList(), false);
  }

  /** 0 at the first tick, 1 at the last. */
  double position(double value) {
    double last = ticks.get(ticks.size() - 1);
    return logarithmic ? Math.log(value / ticks.get(0)) / Math.log(last / ticks.get(0)) : value / last;
  }

  static String label(double tick) {
    return BigDecimal.valueOf(tick < 1_000 ? tick : tick / 1_000).stripTrailingZeros().toPlainString()
      + (tick < 1_000 ? "" : " k");
  }
}
