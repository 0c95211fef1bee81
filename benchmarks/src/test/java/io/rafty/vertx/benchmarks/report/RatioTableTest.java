package io.rafty.vertx.benchmarks.report;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.report.RatioTable.Line;
import io.rafty.vertx.benchmarks.report.RatioTable.Measure;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class RatioTableTest {

  private static void assertHas(String table, String part) {
    assertTrue(table.contains(part), () -> part + " is not in " + table);
  }

  private static String beside(Results run, Measure yardstick) {
    return new RatioTable(List.of(run))
      .markdown(List.of(new Line(new Measure("row", Metric.PER_SECOND), Optional.of(yardstick))));
  }

  /** The baseline has 100 in each run. */
  private static String againstBaseline(Metric metric, double... oursByRun) {
    List<Results> runs = DoubleStream.of(oursByRun).mapToObj(ours -> {
      Results run = new Results();
      run.add(Contender.OURS, "row", Sample.of(metric, ours));
      run.add(Baseline.NAME, "row", Sample.of(metric, 100));
      return run;
    }).toList();
    return new RatioTable(runs).markdown(List.of(new Line(new Measure("row", metric), Optional.empty())));
  }

  @Test
  void eachRoundIsJudgedByTheSameRoundOfItsYardstick() {
    Results run = new Results();
    DoubleStream.of(10, 20, 90).forEach(rate -> run.add(Contender.OURS, "row", Sample.of(Metric.PER_SECOND, rate)));
    DoubleStream.of(20, 200, 180).forEach(rate -> run.add(Contender.OURS, "raw", Sample.of(Metric.PER_SECOND, rate)));
    String table = beside(run, new Measure("raw", Metric.PER_SECOND));
    assertHas(table, "| row: per second | raw | 20.0 | 0.50 |");
    assertFalse(table.contains(Baseline.NAME), table);
  }

  @Test
  void aYardstickMayBeAnotherFigureOfTheSameRowAndFailedRequestsAreShown() {
    Results run = new Results();
    run.add(Contender.OURS, "row", Sample.of(Metric.PER_SECOND, 30).with(Metric.OFFERED, 120).with(Metric.FAILURES, 7));
    assertHas(beside(run, new Measure("row", Metric.OFFERED)), "offered per second | 30.0, 7 requests failed | 0.25 |");
  }

  @Test
  void aDifferenceCountsOnlyIfItShowsInEachOfThreeRuns() {
    assertHas(againstBaseline(Metric.PER_SECOND, 110, 200, 130), "| 1.10, 2.00, 1.30 | gain |");
    assertHas(againstBaseline(Metric.PER_SECOND, 90, 50, 94), "| 0.90, 0.50, 0.94 | loss |");
    assertHas(againstBaseline(Metric.PER_SECOND, 200, 200, 103), "| neither |");
    assertHas(againstBaseline(Metric.PER_SECOND, 50, 50, 97), "| neither |");
    assertHas(againstBaseline(Metric.PER_SECOND, 200, 200), "| 2.00, 2.00 |  |");
    assertHas(againstBaseline(Metric.PER_SECOND, 200, Double.NaN, 200), "| 2.00, failed, 2.00 |  |");
  }

  @Test
  void aLowerLatencyIsAGain() {
    assertHas(againstBaseline(Metric.P99, 20, 25, 50), "| 5.00, 4.00, 2.00 | gain |");
  }
}
