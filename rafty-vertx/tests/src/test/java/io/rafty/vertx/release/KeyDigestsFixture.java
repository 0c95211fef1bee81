package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.UnknownOutcomeException;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Idempotency keys of which only digests are left. A flood of keys with a short timeout has pushed them out of the
 * session table. The fixture is packed after the flood has expired, so that it stays small.
 */
final class KeyDigestsFixture {

  static final String NAME = "key-digests";

  private static final List<String> KEYS = IntStream.range(0, 5).mapToObj(number -> "early-" + number).toList();
  private static final int BATCH = 1_000;
  /** Together, the batches exceed the 100,000 keys of a session table. */
  private static final int BATCHES = 101;
  private static final long FLOOD_TIMEOUT_MILLIS = 30_000;
  private static final int SMALL_BYTES = 16_384;

  private KeyDigestsFixture() {
  }

  /** Leaves the data in the folder, and returns what it must contain. */
  static JsonObject write(Path folder, JsonArray ports) throws IOException {
    JsonArray sold = new JsonArray();
    try (StoredCluster cluster = new StoredCluster(KeyDigestsFixture::withSmallLog, folder, ports)) {
      cluster.start();
      KEYS.forEach(key -> sold.add(sell(cluster, 0, key)));
    }
    try (StoredCluster cluster = new StoredCluster(
      options -> withSmallLog(options.setSessionTimeout(FLOOD_TIMEOUT_MILLIS)), folder, ports)) {
      cluster.start();
      for (int batch = 0; batch < BATCHES; batch++) {
        await(Future.all(IntStream.range(batch * BATCH, (batch + 1) * BATCH)
          .mapToObj(number -> Tickets.at(cluster, 0).request("flood-" + number, new Tickets.Ping())).toList()));
      }
      until("the flood to expire", () -> {
        ping(cluster, BATCH);
        return cluster.backup().length() < SMALL_BYTES;
      });
      // the log keeps a part of what its snapshot covers, so two rounds are needed to drop the flood
      for (int round = 0; round < 2; round++) {
        ping(cluster, BATCH);
        cluster.awaitAgreement();
        IntStream.range(0, cluster.size()).forEach(server -> cluster.snapshot(server, ""));
      }
    }
    return JsonObject.of("ports", ports, "sold", sold);
  }

  private static RaftVerticle withSmallLog(RaftOptions options) {
    return Tickets.verticle(options.setSegmentBytes(SMALL_BYTES * 16));
  }

  private static void ping(StoredCluster cluster, int times) {
    IntStream.range(0, times).forEach(_ -> answer(() -> Tickets.at(cluster, 0).request(new Tickets.Ping())));
  }

  /** A retry has no result any more, and must not be applied. A new key still is. */
  static void assertOpensWhole(Path folder, JsonObject contents) throws IOException {
    JsonArray sold = contents.getJsonArray("sold");
    for (int start = 0; start < ReleasedDataTest.STARTS; start++) {
      try (StoredCluster cluster = new StoredCluster(Tickets::verticle, folder, contents.getJsonArray("ports"))) {
        cluster.start();
        KEYS.forEach(key -> assertThrows(UnknownOutcomeException.class, () -> sell(cluster, 0, key), key));
        sold.add(sell(cluster, 1, "start-" + start));
        for (int server = 0; server < cluster.size(); server++) {
          assertEquals(sold.encode(), new JsonArray(Tickets.read(cluster, server).sold()).encode());
        }
      }
    }
  }

  private static long sell(StoredCluster cluster, int server, String key) {
    return answer(() -> Tickets.at(cluster, server).request(key, new Tickets.Sell()));
  }
}
