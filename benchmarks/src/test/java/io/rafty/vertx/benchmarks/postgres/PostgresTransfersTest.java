package io.rafty.vertx.benchmarks.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the output of pgbench becomes the figures of PostgreSQL. PostgreSQL need not be installed. */
class PostgresTransfersTest {

  private static final String OUTPUT = """
    pgbench (18.6)
    progress: 1.3 s, 10.0 tps, lat 9.100 ms stddev 1.200, 0 failed
    progress: 2.0 s, 200.5 tps, lat 4.100 ms stddev 1.200, 0 failed
    progress: 3.0 s, 399.5 tps, lat 2.100 ms stddev 1.200, 0 failed
    """;

  private static Sample throughput(String output, int seconds) throws IOException {
    return PostgresTransfers.throughput(new BufferedReader(new StringReader(output)), 1, seconds);
  }

  @Test
  void theSecondsBeforeTheMeasurementDoNotCount() throws IOException {
    assertEquals(300, throughput(OUTPUT, 2).get(Metric.PER_SECOND));
  }

  @Test
  void aRunThatEndsEarlyHasNoFigure() {
    assertThrows(IllegalStateException.class, () -> throughput(OUTPUT, 3));
  }

  @Test
  void aRunThatLosesAClientHasNoFigure() {
    String error = "pgbench: error: client 3 script 0 aborted";
    String message = assertThrows(IllegalStateException.class, () -> throughput(error + "\n" + OUTPUT, 2)).getMessage();
    assertTrue(message.contains(error), message);
  }

  @Test
  void callersGetTheBestResultOfAtMostAsManyConnections() {
    NavigableMap<Integer, Sample> samples = new TreeMap<>();
    samples.put(1, Sample.of(Metric.PER_SECOND, 100));
    samples.put(64, Sample.of(Metric.PER_SECOND, 900));
    samples.put(256, Sample.of(Metric.PER_SECOND, 700));
    PostgresTransfers transfers = new PostgresTransfers("18.6", samples);
    assertEquals(List.of(100.0, 900.0, 900.0),
      Stream.of(1, 64, 1_024).map(callers -> transfers.best(callers).get(Metric.PER_SECOND)).toList());
  }

  @Test
  void aMissingInstallationIsNotAnError(@TempDir Path folder) {
    assertEquals(Optional.empty(), Postgres.find(folder.resolve("pg_config").toString()));
  }
}
