package io.rafty.vertx.benchmarks.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A row compares with the best rival, and claims nothing that was not measured. */
class RowTest {

  private final Results results = new Results();

  private Row measured(String subject, Metric metric, double... rounds) {
    Arrays.stream(rounds).forEach(value -> results.add(subject, "load", Sample.of(metric, value)));
    return new Row(results, "load", metric, "ours", List.of("slow", "fast"));
  }

  @Test
  void throughputIsComparedWithTheFastestRivalRoundByRound() {
    measured("slow", Metric.PER_SECOND, 10);
    measured("fast", Metric.PER_SECOND, 100, 200, 100);
    measured("no rival", Metric.PER_SECOND, 900);
    Row row = measured("ours", Metric.PER_SECOND, 400, 300, 200);
    assertEquals("100 (100-200), fast", row.rival());
    assertEquals("3.00 x (1.50-4.00)", row.ratio());
  }

  @Test
  void aLongerTimeIsWorse() {
    measured("slow", Metric.MILLIS, 900);
    measured("fast", Metric.MILLIS, 100);
    assertEquals("0.50 x", measured("ours", Metric.MILLIS, 200).ratio());
  }

  @Test
  void withoutARivalThereIsNoRatio() {
    assertEquals("", measured("ours", Metric.PER_SECOND, 300).ratio());
  }

  @Test
  void aGoodMedianDoesNotHideTheWorstAttempt() {
    assertEquals("40.0 (30.0-200)", measured("ours", Metric.MILLIS, 40, 200, 30).figure("ours"));
  }

  @Test
  void aFailedAttemptIsShown() {
    results.add("ours", "load", Sample.FAILED);
    assertEquals("40.0, 1 of 2 failed", measured("ours", Metric.MILLIS, 40).figure("ours"));
  }

  @Test
  void failedRequestsAreShown() {
    results.add("ours", "load", Sample.of(Metric.P99, 1).with(Metric.FAILURES, 7));
    assertEquals("1.00, 7 requests failed", measured("ours", Metric.P99).figure("ours"));
  }
}
