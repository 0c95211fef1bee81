package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpResponse;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Writes and checks the data of a {@link Warehouse}, and remembers what was acknowledged: the state, the events, the
 * last id, the responses to requests with an idempotency key, and the holds whose timers are about to fire.
 *
 * @param contents the expected data, in the format of a fixture. Each write through this object updates it
 */
record StoredWarehouse(StoredCluster cluster, Warehouse deployment, JsonObject contents) {

  /** The consumer's position in a fixture: it has handled the two events of the first call of {@link #fill}. */
  static final int RECORDED_POSITION = 2;

  /**
   * The delay of a timer that must not fire while a fixture is recorded. Every test that opens the fixture waits for
   * the rest of this delay.
   */
  private static final String SOON = "PT10S";
  private static final String NEVER = "P3650D";
  private static final String ITEM = """
    {"count": -7, "weight": 0.1, "grade": "é", "size": "SMALL", "tag": "123e4567-e89b-12d3-a456-426614174000",
     "serial": "10000000000000000000000000000000000000000", "link": "urn:isbn:1", "picture": "AP+A",
     "seen": "2024-10-27T02:30+01:00[Europe/Berlin]", "extra": {"b": [1, 2.5, null], "a": {"c": true}},
     "origin": {"Bought": {"price": "12.50", "currency": "EUR", "on": "2024-02-29T23:59"}},
     "pair": {"first": "x", "second": 4611686018427387904}, "notes": ["b", "a", ""],
     "places": [{"aisle": "b", "shelf": 2}, {"aisle": "a", "shelf": 10}]}""";

  static JsonObject nothing() {
    return JsonObject.of("due", new JsonArray(), "idempotency", new JsonArray(), "events", new JsonArray());
  }

  /** Stores the numbers that the migration will visit. */
  void fillNumbers() {
    until("the version of the service", () -> answer(at(0)::reachedVersion) == deployment.service().version());
    answer(() -> at(0).request(new Warehouse.Fill()));
  }

  /** Adds two items, a hold that is rejected, and a hold that stays. This uses up three ids. */
  void fill(String part) {
    put("put-" + part + "-0", new JsonObject(ITEM).put("name", part));
    put("put-" + part + "-1", new JsonObject(ITEM).put("name", secondItem(part)).put("size", "LARGE")
      .put("origin", JsonObject.of("Given", new JsonObject().putNull("by"))));
    send("/hold", "rejected-" + part, JsonObject.of("name", "no " + part, "period", NEVER), 404);
    hold("long-" + part, part, NEVER);
  }

  /** Holds an item that {@link #fill} has added, with a timer that fires soon. */
  void holdBriefly(String part) {
    hold("short-" + part, secondItem(part), SOON);
    contents.getJsonArray("due").add(secondItem(part));
  }

  private static String secondItem(String part) {
    return part + " \"Zoë\"\n日本 📚";
  }

  private void put(String key, JsonObject item) {
    send("/put", key, JsonObject.of("item", item), 200);
    contents.getJsonArray("events").add(item.getString("name"));
  }

  private void hold(String key, String name, String period) {
    contents.put("lastId", Long.valueOf(send("/hold", key, JsonObject.of("name", name, "period", period), 200)));
    contents.put("state", state(0));
  }

  /** Sends a new request, and remembers its response. */
  private String send(String route, String key, JsonObject body, int status) {
    JsonObject request = JsonObject.of("route", route, "key", key, "body", body);
    JsonArray response = responseTo(request);
    assertEquals(status, response.getInteger(0), response::encode);
    contents.getJsonArray("idempotency").add(request.put("answer", response));
    return response.getString(1);
  }

  private JsonArray responseTo(JsonObject request) {
    HttpResponse<Buffer> response = cluster.ask(cluster.size() - 1, HttpMethod.POST, request.getString("route"),
      request.getJsonObject("body").toBuffer(),
      Map.of("Content-Type", "application/json", "Idempotency-Key", request.getString("key")));
    return JsonArray.of(response.statusCode(), response.bodyAsString());
  }

  /** A fixture whose timers have already fired would not show that they are stored. */
  void assertNoTimerHasFired() {
    for (Object name : contents.getJsonArray("due")) {
      assertTrue(state(0).getJsonArray("holds").contains(name), "a timer has fired too early: record again");
    }
  }

  /** Waits until the consumer's replicated position has passed so many events. Their numbers jump at a restore. */
  void awaitPosition(int position) {
    long expected = events(0).size() - position;
    AtomicLong lag = new AtomicLong(-1);
    cluster.node(0, "").measure(new RaftMeasurements() {
      @Override
      public void consumerLag(String machine, String consumer, long events) {
        lag.set(events);
      }
    });
    until("the consumer's position " + position, () -> lag.get() == expected);
  }

  /** Waits for the end of the migration, which must have changed the state once for each element. */
  void assertEachElementIsMigratedOnce() {
    Warehouse.Progress expected = new Warehouse.Progress(eachNumber(number -> number), eachNumber(number -> 1L));
    for (int server = 0; server < cluster.size(); server++) {
      ServiceNode<Warehouse.Stored> node = at(server);
      // the query is rejected while the migration runs
      assertEquals(expected, answer(() -> node.read(new Warehouse.ReadProgress())), "at server " + (server + 1));
    }
  }

  private static Map<Long, Long> eachNumber(Function<Long, Long> value) {
    return LongStream.range(0, Warehouse.NUMBERS).boxed().collect(Collectors.toMap(number -> number, value));
  }

  /** This deployment must have finished the migration, without starting it again. */
  void assertMigrationHasResumed() {
    assertTrue(deployment.visited().contains(Warehouse.NUMBERS - 1), "the migration has visited its last element");
    assertFalse(deployment.visited().contains(0L), "the migration has visited its first element again");
  }

  /** Waits until the brief holds have ended. No other timer may fire, and no repeated request may change anything. */
  void assertWhole() {
    for (Object name : contents.getJsonArray("due")) {
      assertTrue(contents.getJsonObject("state").getJsonArray("holds").remove(name), "the recorded hold of " + name);
      until("the timer of " + name, () -> !state(0).getJsonArray("holds").contains(name));
    }
    contents.put("due", new JsonArray());
    for (Object each : contents.getJsonArray("idempotency")) {
      JsonObject request = (JsonObject) each;
      assertEquals(request.getJsonArray("answer"), responseTo(request), "a repetition of " + request);
    }
    for (int server = 0; server < cluster.size(); server++) {
      assertEquals(normalized(contents.getJsonObject("state")), normalized(state(server)),
        "the state at server " + (server + 1));
      assertEquals(contents.getJsonArray("events"), events(server), "the events at server " + (server + 1));
    }
  }

  /** Adds items and a hold, which must get the next ids. */
  void addItems(String part) {
    long lastId = contents.getLong("lastId");
    fill(part);
    assertEquals(lastId + 3, contents.getLong("lastId"), "the third id after " + lastId);
  }

  /** The consumer of this deployment must get exactly the events after that position, in order. */
  void assertConsumerResumesAfter(int position) {
    JsonArray events = contents.getJsonArray("events");
    awaitPosition(events.size());
    assertEquals(events.stream().skip(position).toList(),
      deployment.deliveries().stream().map(Warehouse.Delivery::name).toList(), "the consumer's events");
  }

  /** An event that is delivered again after an upgrade must have the key that the release gave it. */
  void assertConsumerKeysAfter(int position) {
    List<String> keys = new ArrayList<>();
    for (int number = position + 1; number <= contents.getJsonArray("events").size(); number++) {
      keys.add(contents.getString("clusterId") + ":" + Warehouse.CONSUMER + ":" + number);
    }
    assertEquals(keys, deployment.deliveries().stream().map(Warehouse.Delivery::idempotencyKey).toList());
  }

  private JsonObject state(int server) {
    HttpResponse<Buffer> response = cluster.ask(server, HttpMethod.GET, "/all", Buffer.buffer(), Map.of());
    assertEquals(200, response.statusCode(), response::bodyAsString);
    return response.bodyAsJsonObject();
  }

  /** Normalizes the times in a state, because a response may omit the seconds of a time if they are zero. */
  private static JsonObject normalized(JsonObject state) {
    JsonObject copy = state.copy();
    JsonObject items = copy.getJsonObject("items");
    items.fieldNames().stream().map(items::getJsonObject)
      .forEach(item -> item.put("seen", ZonedDateTime.parse(item.getString("seen")).toString()));
    return copy;
  }

  private JsonArray events(int server) {
    long count = answer(at(server)::lastChange);
    assertTrue(count > 0, "server " + (server + 1) + " has no events");
    List<String> names = new CopyOnWriteArrayList<>();
    Promise<Void> all = Promise.promise();
    at(server).changes(0).exceptionHandler(all::tryFail).handler(change -> {
      names.add(change.event().name());
      if (change.number() >= count) {
        all.tryComplete();
      }
    });
    await(all.future());
    return new JsonArray(List.copyOf(names));
  }

  private ServiceNode<Warehouse.Stored> at(int server) {
    return deployment.service().on(cluster.node(server, ""));
  }
}
