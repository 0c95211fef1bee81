package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The deployment files give a server enough time to stop in order. */
class GracePeriodTest {

  private static final long WAIT_FOR_JOBS_SECONDS = 15;

  private static long seconds(String file, String prefix) throws IOException {
    return Long.parseLong(Pattern.compile(Pattern.quote(prefix) + "(\\d+)").matcher(Files.readString(Path.of(file)))
      .results().findFirst().orElseThrow().group(1));
  }

  @Test
  void theGracePeriodsCoverRequestsJobsAndTheTransferOfLeadership() throws IOException {
    String starter = "starter/src/main/java/example/Inventory.java";
    long close = seconds(starter, "vertx.close().timeout(");
    assertTrue(close > WAIT_FOR_JOBS_SECONDS + RaftOptions.DEFAULT_REQUEST_TIMEOUT / 1_000);
    long needed = seconds(starter, "SECONDS).timeout(") + close;
    String chart = "kubernetes/chart/templates/statefulset.yaml";

    assertTrue(seconds(chart, "terminationGracePeriodSeconds: ") - seconds(chart, "[sleep, \"") > needed);
    assertTrue(seconds("systemd/rafty.service", "TimeoutStopSec=") > needed);
    assertTrue(seconds("compose.yaml", "stop_grace_period: ") > needed);
  }
}
