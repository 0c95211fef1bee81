package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.storage.verify.OutvotedMark;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A counter whose server 3 has computed another result than the majority, and is marked as outvoted. */
final class OutvotedFixture {

  static final String NAME = "outvoted";

  private static final Buffer COUNT = Buffer.buffer("count");
  private static final int OUTVOTED = 2;

  private static final class Counter implements StateMachine {

    private final int step;
    private long count;

    private Counter(int step) {
      this.step = step;
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      count += step;
      return query(command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(Buffer.buffer(Long.toString(count)));
    }
  }

  private OutvotedFixture() {
  }

  /** Leaves the data in the folder, and returns what it must contain. */
  static JsonObject write(Path folder, JsonArray ports) throws IOException {
    try (StoredCluster cluster = new StoredCluster(
      options -> RaftVerticle.create(options, new Counter(options.getNodeId().equals("3") ? 2 : 1)), folder, ports)) {
      cluster.start();
      answer(() -> cluster.node(0, "").request(COUNT));
      until("the mark of server 3", () ->
        Stream.of(folder.resolve("3").toFile().list()).anyMatch(OutvotedMark.NAME.asMatchPredicate()));
      return JsonObject.of("ports", ports, "count", count(cluster, 0));
    }
  }

  /** All servers have the same code now, so only the mark can tell server 3 that it was outvoted. */
  static void assertOpensWhole(Path folder, JsonObject contents) throws IOException {
    long count = contents.getLong("count");
    for (int start = 0; start < ReleasedDataTest.STARTS; start++) {
      try (StoredCluster cluster = new StoredCluster(options -> RaftVerticle.create(options, new Counter(1)), folder,
        contents.getJsonArray("ports"))) {
        cluster.startRemainingServers();
        assertEquals(++count, count(cluster, 0));
        assertEquals(++count, count(cluster, 1));
        assertTrue(cluster.hasCondition(OUTVOTED, "outvoted"), "server 3 knows that it was outvoted");
        assertThrows(RejectedException.class, () -> await(cluster.node(OUTVOTED, "").readLocal(COUNT)));
      }
    }
  }

  private static long count(StoredCluster cluster, int server) {
    return Long.parseLong(answer(() -> cluster.node(server, "").request(COUNT)).toString());
  }
}
