package io.rafty.vertx.examples.recipes;

import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.examples.BesideTheBuild;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Prints the table of capacity in the manual, and checks that the heaps which it recommends are enough. The cluster has
 * a single server, which therefore has the CPUs to itself, as in production.
 */
class CapacityTrial {

  private static final int STARTS = 3;

  @TempDir(factory = BesideTheBuild.class)
  private Path folder;

  @ParameterizedTest
  @CsvSource({"100000, 256", "1000000, 1280", "3000000, 3840"})
  void theRecommendedHeapHoldsTheRecords(int records, int heapMiB) throws IOException {
    try (UsersCluster cluster = new UsersCluster(folder, 1, heapMiB)) {
      cluster.start(0, 1);
      cluster.awaitReady(0);
      cluster.until(() -> cluster.send(GET, 0, "/backfilled").await().bodyAsString().equals("true"));
      long importing = System.nanoTime();
      cluster.importUsers(0, records);
      print("%,d records: imported in %.1f s", records, secondsSince(importing));
      cluster.call(POST, 0, "/snapshot");
      // a third of the records makes a log that is nearly as long as it gets between two snapshots
      cluster.call(POST, 0, "/updates/" + records / 3);
      assertEquals(List.of(), cluster.state(0).getJsonArray("conditions").getList());
      print("  heap in use %d MiB, snapshot %d MiB, data folder %d MiB",
        Long.parseLong(cluster.call(GET, 0, "/heap")) >> 20,
        bytes(cluster.dataOf(0).resolve("snapshots").toFile()) >> 20, bytes(cluster.dataOf(0).toFile()) >> 20);

      List<Double> starts = new ArrayList<>();
      for (int i = 0; i < STARTS; i++) {
        cluster.stop(0);
        starts.add(secondsUntilReady(cluster, 0));
      }
      long scanning = System.nanoTime();
      assertEquals(Integer.toString(records), cluster.call(GET, 0, "/filled"));
      print("  starts %s s, a scan of all records %.2f s", starts, secondsSince(scanning));
      print("  join %.1f s", secondsUntilReady(cluster, 1));
      assertEquals(Integer.toString(records), cluster.call(GET, 1, "/count"));
    }
  }

  private static double secondsUntilReady(UsersCluster cluster, int server) throws IOException {
    long start = System.nanoTime();
    cluster.start(server, 1);
    cluster.awaitReady(server);
    return secondsSince(start);
  }

  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(CapacityTrial::bytes).sum();
  }

  private static double secondsSince(long start) {
    return Math.round((System.nanoTime() - start) / 1e7) / 100.0;
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
