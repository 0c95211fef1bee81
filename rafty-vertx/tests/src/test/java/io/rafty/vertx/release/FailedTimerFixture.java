package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Two timers that are marked as failed. Servers 1 and 2 have the first mark in a snapshot, and the second one in the
 * log. Server 3 has no snapshot.
 */
final class FailedTimerFixture {

  static final String NAME = "failed-timers";

  private static final List<String> SEATS = List.of("A1", "B2");

  private FailedTimerFixture() {
  }

  /** Leaves the data in the folder, and returns what it must contain. */
  static JsonObject write(Path folder, JsonArray ports) throws IOException {
    try (StoredCluster cluster = new StoredCluster(FailedTimerFixture::withBug, folder, ports)) {
      cluster.start();
      holdUntilMarked(cluster, SEATS.getFirst());
      List.of(0, 1).forEach(server -> cluster.snapshot(server, ""));
      holdUntilMarked(cluster, SEATS.getLast());
    }
    return JsonObject.of("ports", ports);
  }

  private static RaftVerticle withBug(RaftOptions options) {
    return RaftVerticle.create(options, Tickets.WITH_FAILING_TIMERS.newMachine());
  }

  private static void holdUntilMarked(StoredCluster cluster, String seat) {
    answer(() -> Tickets.at(cluster, 0).request(new Tickets.Hold(seat)));
    until("the mark of the timer", () ->
      cluster.backup().toString().split("EXCEPTION", -1).length - 1 > SEATS.indexOf(seat));
    cluster.awaitAgreement();
  }

  /** Code with the bug keeps both timers, and code with the fix runs each of them once. */
  static void assertOpensWhole(Path folder, JsonObject contents) throws IOException {
    JsonArray ports = contents.getJsonArray("ports");
    try (StoredCluster cluster = new StoredCluster(FailedTimerFixture::withBug, folder, ports)) {
      cluster.start();
      until("the condition", () -> IntStream.range(0, cluster.size()).anyMatch(server ->
        cluster.hasCondition(server, "timer-failed")));
      assertEquals(List.of(), Tickets.read(cluster, 0).released());
    }
    for (int start = 0; start < ReleasedDataTest.STARTS; start++) {
      try (StoredCluster cluster = new StoredCluster(Tickets::verticle, folder, ports)) {
        cluster.start();
        until("both timers", () -> Tickets.read(cluster, 0).released().containsAll(SEATS));
        for (int server = 0; server < cluster.size(); server++) {
          assertEquals(SEATS, Tickets.read(cluster, server).released().stream().sorted().toList());
        }
      }
    }
  }
}
