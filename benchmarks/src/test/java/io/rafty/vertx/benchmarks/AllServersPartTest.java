package io.rafty.vertx.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AllServersPartTest {

  private static Sample rate(double perSecond) {
    return Sample.of(Metric.PER_SECOND, perSecond);
  }

  @Test
  void eachStepGetsTheBestSettingsAndNoFailureIsHidden() {
    List<List<Sample>> bySettings =
      List.of(List.of(rate(1), rate(9), rate(5)), List.of(rate(2), rate(3), Sample.FAILED));
    assertEquals(List.of(rate(2), rate(9), Sample.FAILED),
      IntStream.range(0, 3).mapToObj(step -> AllServersPart.best(bySettings, step)).toList());
  }

  @Test
  void eachServerGetsEveryThirdRequest() {
    List<Integer> called = new ArrayList<>();
    Request all = Request.inTurn(IntStream.range(0, 3).<Request>mapToObj(server -> _ -> called.add(server)).toList());
    IntStream.range(0, 6).forEach(_ -> all.make(null));
    assertEquals(List.of(1, 2, 0, 1, 2, 0), called);
  }
}
