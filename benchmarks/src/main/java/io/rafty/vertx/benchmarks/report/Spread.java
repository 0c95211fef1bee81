package io.rafty.vertx.benchmarks.report;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;

/**
 * The same figure of several attempts. Its median, least and most are NaN if none has succeeded.
 *
 * @param values in the order of the attempts; NaN for one that has failed
 */
public record Spread(List<Double> values) {

  private double[] sorted() {
    return values.stream().mapToDouble(Double::doubleValue).filter(each -> !Double.isNaN(each)).sorted().toArray();
  }

  public double median() {
    double[] sorted = sorted();
    return sorted.length == 0 ? Double.NaN : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  double least() {
    return Arrays.stream(sorted()).min().orElse(Double.NaN);
  }

  double most() {
    return Arrays.stream(sorted()).max().orElse(Double.NaN);
  }

  double total() {
    return Arrays.stream(sorted()).sum();
  }

  /** Combines each attempt with the same attempt of the other. Empty if they differ in their number of attempts. */
  Spread paired(Spread other, DoubleBinaryOperator combine) {
    return new Spread(IntStream.range(0, values.size() == other.values.size() ? values.size() : 0)
      .mapToObj(attempt -> combine.applyAsDouble(values.get(attempt), other.values.get(attempt))).toList());
  }

  boolean measured() {
    return sorted().length > 0;
  }

  int failed() {
    return values.size() - sorted().length;
  }

  /** In brackets, after a space; empty for a single value. */
  String range() {
    return sorted().length < 2 ? "" : " (" + number(least()) + "-" + number(most()) + ")";
  }

  /** The median, the range, and what has failed. */
  public String text() {
    String failures = failed() == 0 ? "" : failed() + " of " + values.size() + " failed";
    return measured() ? number(median()) + range() + (failed() == 0 ? "" : ", ") + failures : failures;
  }

  /** Three significant digits, k for thousands. */
  public static String number(double value) {
    if (value >= 10_000) {
      return String.format(Locale.ROOT, value >= 100_000 ? "%.0f k" : "%.1f k", value / 1_000);
    }
    String small = value > 0 && value < 0.1 ? "%.3f" : "%.2f";
    return String.format(Locale.ROOT, value >= 100 ? "%.0f" : value >= 10 ? "%.1f" : small, value);
  }
}
