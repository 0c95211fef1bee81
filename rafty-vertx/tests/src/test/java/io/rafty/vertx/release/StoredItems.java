package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.RaftSharedData;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Writes and checks the shared data of a fixture, and remembers what was acknowledged: maps, counters, and the last
 * token of a lock.
 */
final class StoredItems {

  private static final long DAY = 86_400_000;

  private final List<RaftSharedData> servers;
  private final JsonObject contents;

  /** {@code contents} is the expected data, in the format of a fixture. Each write through this object updates it. */
  StoredItems(StoredCluster cluster, JsonObject contents) {
    this.servers = IntStream.range(0, cluster.size()).mapToObj(cluster::sharedData).toList();
    this.contents = contents;
  }

  static JsonObject nothing() {
    return JsonObject.of("map", JsonObject.of("carts", new JsonObject(), "names", new JsonObject()),
      "counter", new JsonObject(), "token", 0);
  }

  void assertWhole() {
    for (RaftSharedData server : servers) {
      for (String name : contents.getJsonObject("map").fieldNames()) {
        assertEquals(entries(name).getMap(), answer(map(server, name)::entries), "map " + name);
      }
      JsonObject counters = contents.getJsonObject("counter");
      for (String name : counters.fieldNames()) {
        assertEquals(counters.getLong(name), answer(await(server.getCounter(name))::get), "counter " + name);
      }
    }
  }

  /**
   * Takes a lock, whose token must be larger than all earlier tokens. If a dead process holds the lock, waits for its
   * lease to end.
   */
  FencedLock lock(String name) {
    FencedLock lock = answer(() -> servers.get(1).getLockWithTimeout(name, Waiting.HANGS));
    long before = contents.getLong("token");
    assertTrue(lock.token() > before, "the token of '" + name + "' is " + lock.token() + ", after " + before);
    contents.put("token", lock.token());
    return lock;
  }

  void count(String name, long more) {
    contents.getJsonObject("counter")
      .put(name, answer(() -> servers.get(2).getCounter(name).compose(counter -> counter.addAndGet(more))));
  }

  /** Writes maps with and without a time to live, counters and locks, once for each number. */
  void fill(int from, int to) {
    for (int number = from; number < to; number++) {
      RaftSharedData server = servers.get(number % servers.size());
      String user = "user-" + number % 40;
      String name = "Zoë 日本 " + number % 7;
      String value = "grüße " + number;
      answer(() -> map(server, "carts").put(user, value));
      entries("carts").put(user, value);
      answer(() -> map(server, "names").put(name, value, DAY));
      entries("names").put(name, value);
      if (number % 9 == 0) {
        answer(() -> map(server, "carts").remove(user));
        entries("carts").remove(user);
      }
      count("visits", 1);
      count("balance", -number);
      if (number % 5 == 0) {
        await(lock("released").unlock());
      }
    }
  }

  private static RaftMap<String, String> map(RaftSharedData server, String name) {
    return await(server.getAsyncMap(name, Codec.text()));
  }

  private JsonObject entries(String map) {
    return contents.getJsonObject("map").getJsonObject(map);
  }
}
