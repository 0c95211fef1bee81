package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Writes and checks the data of the service {@link Lending}, and remembers what was acknowledged: the state, the
 * events, the answers to commands with an idempotency key, and the loans whose timers are about to fire.
 *
 * @param contents the expected data, in the format of a fixture. Each write through this object updates it
 */
record StoredLoans(StoredCluster cluster, JsonObject contents) {

  /**
   * The delay of a timer that must not fire while a fixture is recorded. Every test that opens the fixture waits for
   * the rest of this delay.
   */
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final Duration NEVER = Duration.ofDays(36_500);
  private static final Lending.All ALL = new Lending.All();

  static StoredLoans empty(StoredCluster cluster) {
    StoredLoans loans = new StoredLoans(cluster, JsonObject.of("due", new JsonArray(), "idempotency", new JsonArray()));
    until("the version of the service", () -> answer(loans.at(0)::reachedVersion) == Lending.SERVICE.version());
    return loans;
  }

  /** Adds books and four loans: one stays, one is refused, one has its timer cancelled, and one expires soon. */
  void fill(String part) {
    UUID tag = new UUID(1, 2);
    Instant seen = Instant.parse("1969-12-31T23:59:59.000000001Z");
    request(new Lending.Add(new Lending.Book(part, Integer.MIN_VALUE, 2e23, true, Lending.Cover.NONE, tag, seen,
      Duration.ofMillis(1), new Lending.Bought(new BigDecimal("12.50"), LocalDate.of(2024, 2, 29)),
      List.of("b", "a", ""), new TreeSet<>(Set.of(2001, 1999)), Optional.of("new"))));
    request(new Lending.Add(new Lending.Book(part + " \"Zoë\"\n日本", 0, 0.1, false, Lending.Cover.SOFT, tag, seen,
      Duration.ZERO, new Lending.Given(Optional.empty()), List.of(), new TreeSet<>(), Optional.empty())));
    for (String title : List.of(part, "not-" + part)) {
      contents.getJsonArray("idempotency").add(JsonObject.of("title", title, "answer", lendOnce(title)));
    }
    request(new Lending.End(request(new Lending.Lend(part, SOON)), false));
    contents.getJsonArray("due").add(request(new Lending.Lend(part, SOON)));
    contents.put("state", state(0)).put("events", events(0));
  }

  /** A fixture whose timers have already fired would not show that they are stored. */
  void assertNoTimerHasFired() {
    String tooEarly = "a timer has fired too early: record the fixture again";
    JsonObject state = state(0);
    assertEquals(contents.getJsonObject("state"), state, tooEarly);
    contents.getJsonArray("due").forEach(due ->
      assertTrue(state.getJsonObject("loans").containsKey(due.toString()), tooEarly));
  }

  /** Waits until the due loans have expired. Each loan must expire exactly once, and no other timer may fire. */
  void assertWhole() {
    JsonObject loans = contents.getJsonObject("state").getJsonObject("loans");
    for (Object due : contents.getJsonArray("due")) {
      assertTrue(loans.containsKey(due.toString()), "the recorded state has loan " + due);
      until("the timer of loan " + due, () -> !state(0).getJsonObject("loans").containsKey(due.toString()));
      loans.remove(due.toString());
      expect(new Lending.Returned(((Number) due).longValue(), true));
    }
    contents.put("due", new JsonArray());
    for (Object each : contents.getJsonArray("idempotency")) {
      JsonObject command = (JsonObject) each;
      assertEquals(command.getString("answer"), lendOnce(command.getString("title")), "a repetition of " + command);
    }
    for (int server = 0; server < cluster.size(); server++) {
      assertEquals(contents.getJsonObject("state"), state(server), "the state at server " + (server + 1));
      assertEquals(contents.getJsonArray("events"), events(server), "the events at server " + (server + 1));
      assertEquals(Lending.SERVICE.version(), answer(at(server)::reachedVersion));
    }
  }

  /** Adds a loan, which must get the next id. */
  void addALoan() {
    JsonObject state = contents.getJsonObject("state");
    long loan = state.getLong("loansEver") + 1;
    assertEquals(loan, request(new Lending.Lend("first", NEVER)), "the next id");
    state.put("loansEver", loan).getJsonObject("loans").put(String.valueOf(loan), "first");
    expect(new Lending.Lent(loan, "first"));
  }

  private void expect(Lending.Event event) {
    contents.getJsonArray("events").add(json(event));
  }

  /**
   * Requests a loan, with the title as its idempotency key. Returns the id of the loan, or the error code if the loan
   * is refused.
   */
  private String lendOnce(String title) {
    try {
      return answer(() -> at(cluster.size() - 1).request(title, new Lending.Lend(title, NEVER))).toString();
    } catch (CommandFailedException refused) {
      return refused.code();
    }
  }

  private <R> R request(Command<R> command) {
    return answer(() -> at(0).request(command));
  }

  private JsonObject state(int server) {
    return new JsonObject(Lending.SERVICE.answerTo(ALL).encode(answer(() -> at(server).read(ALL))));
  }

  private JsonArray events(int server) {
    long count = answer(at(server)::lastChange);
    List<JsonObject> events = new CopyOnWriteArrayList<>();
    Promise<Void> all = Promise.promise();
    at(server).changes(0).exceptionHandler(all::tryFail).handler(change -> {
      events.add(json(change.event()));
      if (change.number() >= count) {
        all.tryComplete();
      }
    });
    assertTrue(count > 0, "server " + (server + 1) + " has no events");
    all.future().await();
    return new JsonArray(List.copyOf(events)).copy();
  }

  private static JsonObject json(Lending.Event event) {
    return new JsonObject(Lending.SERVICE.events().encode(event));
  }

  private ServiceNode<Lending.Event> at(int server) {
    return Lending.SERVICE.on(cluster.node(server, ""));
  }
}
