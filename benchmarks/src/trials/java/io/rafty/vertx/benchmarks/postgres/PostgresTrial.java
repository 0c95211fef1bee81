package io.rafty.vertx.benchmarks.postgres;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.benchmarks.load.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the transfers against a real PostgreSQL, if it is installed. */
class PostgresTrial {

  @Test
  void aPrimaryWithItsStandbyCommitsTransfersAndLosesNoMoney() throws IOException {
    Optional<Path> programs = Postgres.find();
    assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
    assertTrue(PostgresTransfers.measure(programs.get(), 1, 1).best(64).get(Metric.PER_SECOND) > 0);
  }
}
