package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Checks the servers of {@link Catalog} while no client is sending. Timers may still fire meanwhile. */
final class CatalogChecks {

  private static final Codec<Catalog.State> STATE = Catalog.SERVICE.answerTo(new Catalog.All());
  /**
   * The limit for waiting on a status. A status that needs attention may never change, and the trial should report that
   * early.
   */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final MixedCluster cluster;
  /** For each current or former member, the number of its consumer's lines that were checked. */
  private final Map<ServerProcess, Integer> checkedLines = new HashMap<>();
  /** The idempotency key of each event that the consumer has received. */
  private final Map<Long, String> consumerKeys = new HashMap<>();

  CatalogChecks(MixedCluster cluster) {
    this.cluster = cluster;
  }

  /** Runs all checks on the current members. */
  void assertAll(List<ServerProcess> members, Map<String, Long> acknowledged) {
    members.forEach(this::assertSettled);
    Catalog.State state = STATE.decode(agreedState(members).toBuffer());
    assertEachWriteIsAppliedOnce(state.journal(), acknowledged);
    Catalog.State model = replay(state.journal());
    assertEquals(model.boundedFields(), state.boundedFields(), "the state");
    assertIterableEquals(renamedKeys(model), renamedKeys(state), "the renamed keys");
    List<Long> ids = LongStream.rangeClosed(1, acknowledged.size()).boxed().toList();
    for (ServerProcess server : members) {
      assertIterableEquals(ids, cluster.ask(server, "/events").getJsonArray("ids").stream()
        .map(id -> ((Number) id).longValue()).toList(), "the events at server " + server.id());
    }
    assertConsumed(members, ids);
    for (ServerProcess server : members) {
      assertEquals(List.of(), server.printed().lines()
        .filter(line -> line.contains("SEVERE") || line.contains("event=Diverged")).toList(), "server " + server.id());
    }
  }

  /** Waits until each timer has fired, unless it was cancelled. */
  void awaitTimers(ServerProcess server) {
    Supplier<JsonArray> pending = () -> cluster.ask(server, "/state").getJsonArray("timers");
    assertSoon(() -> pending.get().isEmpty(), () -> "timers that have not fired: " + pending.get());
  }

  private void assertSettled(ServerProcess server) {
    Supplier<JsonObject> status = () -> cluster.ask(server, "/status/cluster");
    assertSoon(() -> {
      JsonObject now = status.get();
      return now.getBoolean("settled") && !now.getBoolean("attention");
    }, () -> "the status at server " + server.id() + ": " + status.get().encodePrettily());
  }

  /** Reads the state of each member, and repeats this until no timer has fired between the reads. */
  private JsonObject agreedState(List<ServerProcess> members) {
    Map<ServerProcess, JsonObject> states = new HashMap<>();
    assertSoon(() -> {
      members.forEach(server -> states.put(server, cluster.ask(server, "/state")));
      return states.values().stream().map(state -> state.getJsonArray("journal").size()).distinct().count() == 1;
    }, () -> "the journals of the servers have different lengths");
    ServerProcess first = members.get(0);
    for (ServerProcess server : members) {
      assertSameJson(states.get(first), states.get(server), cluster.nameOf(first) + " and " + cluster.nameOf(server));
    }
    return states.get(first);
  }

  private static void assertEachWriteIsAppliedOnce(List<Catalog.Entry> journal, Map<String, Long> acknowledged) {
    Map<String, Long> missing = new HashMap<>(acknowledged);
    long lastId = 0;
    for (Catalog.Entry entry : journal) {
      if (!entry.request().isEmpty()) {
        assertEquals(missing.remove(entry.request()), entry.id(), () -> "the acknowledged id of " + entry);
        assertEquals(++lastId, entry.id(), () -> "the position of " + entry);
      }
    }
    assertEquals(Map.of(), missing, "acknowledged requests that are lost");
  }

  /**
   * Replays the journal on the JDK's collections. Each handler must have seen the state that these collections have at
   * that point.
   */
  private static Catalog.State replay(List<Catalog.Entry> journal) {
    Catalog.State model = Catalog.State.plain();
    for (Catalog.Entry entry : journal) {
      assertEquals(model.checksum(), entry.before(), () -> "the state before " + entry);
      if (entry.request().isEmpty()) {
        assertTrue(model.timers().contains(entry.id()), () -> "a repeated or cancelled timer has fired: " + entry);
        Catalog.expire(model, entry.id());
      } else {
        Catalog.change(model, entry.request(), entry.id());
      }
    }
    return model;
  }

  /** Compares as text, because keys that differ only in their case are equivalent. */
  private static List<String> renamedKeys(Catalog.State state) {
    return Stream.of(state.renamedValues().entrySet(), state.renamedLists().entrySet(), state.renamedTags())
      .flatMap(Set::stream).map(Object::toString).toList();
  }

  private static void assertSameJson(JsonObject expected, JsonObject actual, String what) {
    assertEquals(expected.fieldNames(), actual.fieldNames(), what);
    for (String field : expected.fieldNames()) {
      assertIterableEquals(elements(expected.getValue(field)), elements(actual.getValue(field)),
        "'" + field + "' of " + what);
    }
  }

  private static List<String> elements(Object value) {
    return (value instanceof JsonArray array ? array : JsonArray.of(value)).stream().map(String::valueOf).toList();
  }

  /**
   * The consumer gets each event at least once, always with the same key. The previous check waited until the
   * consumer's position was committed, so the consumer must not get the events from before that check again.
   */
  private void assertConsumed(List<ServerProcess> members, List<Long> ids) {
    for (ServerProcess server : members) {
      assertSoon(() -> cluster.ask(server, "/process").getLong("lag") == 0, () -> "the consumer is behind");
    }
    int position = consumerKeys.size();
    members.forEach(server -> checkedLines.putIfAbsent(server, 0));
    for (ServerProcess server : List.copyOf(checkedLines.keySet())) {
      List<String> lines = server.printed().lines().filter(line -> line.startsWith(CatalogServer.CONSUMED)).toList();
      for (String line : lines.subList(checkedLines.get(server), lines.size())) {
        String[] words = line.split(" ");
        long id = Long.parseLong(words[1]);
        assertTrue(id > position, () -> cluster.nameOf(server) + " has " + line + " after the position " + position);
        assertEquals(consumerKeys.computeIfAbsent(id, first -> words[2]), words[2], "the key of event " + id);
      }
      checkedLines.put(server, lines.size());
    }
    assertIterableEquals(ids, consumerKeys.keySet().stream().sorted().toList(), "the consumer's events");
    assertEquals(ids.size(), Set.copyOf(consumerKeys.values()).size(), "the number of distinct keys");
  }

  private static void assertSoon(BooleanSupplier condition, Supplier<String> failure) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    until("the end of a check", () -> {
      boolean holds = condition.getAsBoolean();
      assertTrue(holds || System.nanoTime() < deadline, failure);
      return holds;
    });
  }
}
