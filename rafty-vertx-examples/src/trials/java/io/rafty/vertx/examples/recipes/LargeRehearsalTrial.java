package io.rafty.vertx.examples.recipes;

import static io.vertx.core.http.HttpMethod.GET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.examples.BesideTheBuild;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.testkit.Rehearsal;
import io.rafty.vertx.testkit.TestOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Deploys two indexes and a backfill to a real server, and rehearses that deployment in a JVM with the same heap. The
 * trial prints both durations, each from the start of its process.
 */
class LargeRehearsalTrial {

  @TempDir(factory = BesideTheBuild.class)
  private Path folder;

  /** Each heap is so small that the state nearly fills its quota. */
  @ParameterizedTest
  @CsvSource({"100000, 136", "1000000, 1024"})
  void aRehearsalNeedsNoMoreHeapThanAServer(int records, int heapMiB) throws IOException {
    try (UsersCluster cluster = new UsersCluster(folder, 1, heapMiB)) {
      cluster.start(0, 0);
      cluster.awaitReady(0);
      cluster.importUsers(0, records);
      Path backup = cluster.backUp(0);
      cluster.stop(0);

      long began = System.nanoTime();
      cluster.start(0, 1);
      cluster.awaitReady(0);
      cluster.until(() -> {
        assertFalse(cluster.state(0).getJsonArray("conditions").contains("quota-full"), "the heap is too small");
        return "true".equals(cluster.send(GET, 0, "/backfilled").await().bodyAsString());
      });
      final double deploySeconds = (System.nanoTime() - began) / 1e9;
      final long realBytes = Long.parseLong(cluster.call(GET, 0, "/quota"));
      cluster.stop(0);

      began = System.nanoTime();
      Process rehearsal = cluster.jvm(LargeRehearsalTrial.class, backup.toString()).start();
      List<String> output = new String(rehearsal.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines()
        .toList();
      System.out.println(String.join("\n", output) + "\nThe rehearsal took " + (System.nanoTime() - began) / 1e9
        + " s, and the real server " + deploySeconds + " s. The real server estimates " + realBytes + " bytes.");
      assertEquals(0, rehearsal.onExit().join().exitValue());
      String[] result = output.get(output.size() - 1).split(" ");
      assertEquals(records, Long.parseLong(result[0]));
      assertEquals(1, Double.parseDouble(result[1]) / realBytes, 0.05);
    }
  }

  /** Rehearses a backup. The last line of the output has the number of filled records, and the estimated size. */
  public static void main(String[] args) {
    Service<?, Void> users = UsersServer.version1();
    try (Rehearsal rehearsal = Rehearsal.create(Path.of(args[0]),
      new TestOptions().setHeapBytes(Runtime.getRuntime().maxMemory()), server -> users.newMachine())) {
      System.out.println(rehearsal.report());
      System.out.println(users.on(rehearsal.node()).read(new UsersServer.CountUsers(true)).await() + " "
        + rehearsal.report().bytesAfter());
    }
  }
}
