package io.rafty.vertx.benchmarks.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.benchmarks.load.Sample;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

/** Every result has its place in a plot. */
class PlotTest {

  @Test
  void anAxisBeginsAtZeroAndHasRoundSteps() {
    Axis axis = Axis.around(DoubleStream.of(300_000, 710_000));
    assertEquals(List.of("0", "200 k", "400 k", "600 k", "800 k"), axis.ticks().stream().map(Axis::label).toList());
    assertEquals(0.5, axis.position(400_000));
  }

  @Test
  void theCourseRunsFromColdToWarmWithTheMedianOfTheRounds() {
    Results results = new Results();
    for (double factor : List.of(1.0, 9.0, 2.0)) {
      results.add("ours", "load" + Names.COLD, new Sample(Map.of(), List.of(factor, 2 * factor)));
      results.add("ours", "load" + Names.WARMING, new Sample(Map.of(), List.of(3 * factor)));
      results.add("ours", "load", new Sample(Map.of(), List.of(4 * factor)));
    }
    assertEquals(List.of(new Plot.Point(1, 2), new Plot.Point(2, 4), new Plot.Point(3, 6), new Plot.Point(4, 8)),
      Plot.course(results, "ours", "load"));
  }
}
