package io.rafty.vertx.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class RatiosRunTest {

  @Test
  void aChosenRowBringsItsYardstick() {
    assertEquals(List.of("raw-1024", "keys-1024", "consumer-1024", "heap"), RatioRow
      .chosen(new Choices(List.of("rows=heap,keys-1024,consumer-1024"))).stream().map(RatioRow::name).toList());
  }

  @Test
  void eachYardstickIsMeasuredInTheJvmOfItsRow() {
    for (List<RatioRow> ofJvm : RatioRow.BY_JVM) {
      for (RatioRow row : ofJvm) {
        row.yardstick().ifPresent(other -> assertTrue(ofJvm.contains(RatioRow.named(other.name())), row.name()));
      }
    }
  }

  @Test
  void eachRowHasItsOwnNameWhichTheReadmeLists() throws IOException {
    String readme = Files.readString(Path.of("README.md"));
    for (RatioRow row : RatioRow.ALL) {
      assertEquals(row, RatioRow.named(row.name()));
      assertTrue(readme.contains("`" + row.name() + "`"), row.name());
    }
  }

  private static int slices(int limitSeconds, List<Sample> samples) throws InterruptedException {
    AtomicInteger measured = new AtomicInteger();
    RatiosRun.warm(limitSeconds, () -> samples.get(measured.getAndIncrement()));
    return measured.get();
  }

  private static List<Sample> compiling(double... percents) {
    return DoubleStream.of(percents)
      .mapToObj(percent -> Sample.of(Metric.PER_SECOND, 1).with(Metric.COMPILING, percent)).toList();
  }

  @Test
  void aWarmUpEndsWhenTheCompilersAreNearlyIdleOrAtItsLimit() throws InterruptedException {
    assertEquals(4, slices(Integer.MAX_VALUE, compiling(90, Double.NaN, 30, 4, 0)));
    assertEquals(1, slices(Integer.MAX_VALUE, List.of(Sample.FAILED)));
    assertEquals(0, slices(0, compiling(90)));
  }
}
