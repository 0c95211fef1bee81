package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Range operations and migrations must work regardless of their size. */
class BulkWorkTest {

  record History(List<Integer> prices, Deque<Integer> queue, NavigableMap<Long, Integer> readings) {
  }

  @ParameterizedTest
  @CsvSource({"0, 90000", "0, 100", "20000, 100000", "99900, 100000", "5, 80000"})
  @Tag("full")
  void clearingARangeOfAListIsOneSmallWrite(int from, int to) {
    ScriptedService<History, Void> history = ScriptedService.of(History.class);
    List<Integer> expected = new ArrayList<>(IntStream.range(0, 100_000).boxed().toList());
    for (int start = 0; start < expected.size(); start += 20_000) {
      List<Integer> part = expected.subList(start, start + 20_000);
      history.run(state -> state.prices.addAll(part));
    }
    assertEquals("[[\"deleteAll\",2," + from + "," + to + "]]",
      ScriptedService.text(history.run(state -> state.prices.subList(from, to).clear())));
    expected.subList(from, to).clear();
    history.assertEverywhere(expected.toString(), History::prices);
  }

  @Test
  void pollingAQueueInALoopIsOneWrite() {
    ScriptedService<History, Void> history = ScriptedService.of(History.class);
    history.run(state -> IntStream.range(0, 10).forEach(state.queue::add));
    assertEquals("[[\"deleteAll\",3,0,4],[\"deleteAll\",3,3,6]]", ScriptedService.text(history.run(state -> {
      IntStream.range(0, 4).forEach(each -> state.queue.pollFirst());
      IntStream.range(0, 3).forEach(each -> state.queue.pollLast());
    })));
    history.assertEverywhere("[4, 5, 6]", History::queue);
  }

  /** Each {@code deleteAll} within a list copies the whole list, and the copies are kept until the entry ends. */
  @Test
  void shortRunsWithinAListRemainSingleDeletions() {
    ScriptedService<History, Void> history = ScriptedService.of(History.class);
    history.run(state -> IntStream.range(0, 1000).forEach(state.queue::add));
    String entry = ScriptedService.text(history.run(state -> {
      for (Iterator<Integer> each = state.queue.iterator(); each.hasNext(); ) {
        if (each.next() % 5 % 4 != 0) {
          each.remove();
        }
      }
    }));
    assertFalse(entry.contains("deleteAll"));
    history.assertEverywhere("400", state -> state.queue.size());
  }

  @Test
  void theErrorForALargeRangeOfAMapSaysHowToDeleteIt() {
    ScriptedService<History, Void> history = ScriptedService.of(History.class);
    for (int part = 0; part < 3; part++) {
      history.run(state -> IntStream.range(0, 20_000).forEach(each ->
        state.readings.put(1_900_000_000_000L + state.readings.size(), each)));
    }
    history.assertFails((state, step) -> state.readings.headMap(Long.MAX_VALUE).clear(), "History.readings",
      "a few thousand keys");
  }

  record Plain(int id) {
  }

  record Tagged(int id, @Since(1) List<String> tags) {
  }

  record OldJournal(List<Plain> entries) {
  }

  record Journal(List<Tagged> entries) {
  }

  @Test
  void eachElementOfAListGetsItsNewCollectionOnceInAnyOrder() {
    ScriptedService<OldJournal, Void> old = ScriptedService.of(OldJournal.class);
    old.run(state -> IntStream.range(0, 4).forEach(id -> state.entries.add(new Plain(id))));
    ScriptedService<Journal, Void> journal = ScriptedService.of(Journal.class);
    List.of(journal.leader, journal.follower).forEach(server -> server.restore(old.leader.snapshot()));
    journal.reach(1);
    journal.run(state -> state.entries.get(2).tags.add("c"));
    journal.run(state -> List.of(3, 0).forEach(id -> state.entries.get(id).tags.add("x")));
    journal.run(state -> {
      state.entries.add(0, state.entries.remove(1));
      state.entries.get(0).tags.add("moved");
    });
    journal.assertEverywhere("[[moved], [x], [c], [x]]",
      state -> state.entries.stream().map(Tagged::tags).toList());
  }

  record Tenants(Map<String, Map<Long, String>> orders, @Since(1) Map<Long, String> visits) {
  }

  private static final int ORDERS = 60_000;
  private static final String VISIT = "the migration was here";

  private static Replica<Tenants> withOrders(Service<Tenants, Void> service) {
    ScriptedService<Tenants, Void> tenants = new ScriptedService<>(service);
    tenants.run(state -> state.orders.putAll(Map.of("a", Map.of(-1L, "small"), "empty", Map.of(), "large", Map.of(),
      "z", Map.of(-2L, "small"))));
    for (int part = 0; part < 6; part++) {
      tenants.run((state, step) -> IntStream.range(0, ORDERS / 6)
        .forEach(each -> state.orders.get("large").put(step.newId(), "order")));
    }
    tenants.reach(1);
    return tenants.leader;
  }

  @Test
  @Tag("full")
  void theAdviceForAnElementThatIsTooLargeCanBeFollowed() {
    Service<Tenants, Void> empty = Service.create("tenants", Tenants.class);
    Replica<Tenants> whole = withOrders(empty.migration(1, state -> state.orders.values(),
      (state, orders, step) -> orders.keySet().forEach(id -> state.visits.merge(id, VISIT, String::concat))));
    while (whole.work().needsEntry()) {
      whole.commitBackground(Integer.MAX_VALUE);
    }
    assertTrue(whole.work().migration().orElseThrow().failure().orElseThrow().contains("part by part"));

    Replica<Tenants> server = new Replica<>(empty.migration(1, state -> state.orders.values(), Map::keySet,
      (state, orders, id, step) -> state.visits.merge(id, VISIT, String::concat))).restore(whole.snapshot());
    for (int step = 0; server.work().needsEntry(); step++) {
      assertEquals(Optional.empty(), server.commitBackground(Integer.MAX_VALUE).bug());
      server = step == 3 ? server.restored() : server;
    }
    assertEquals(ORDERS + 2, server.state().visits.size());
    assertEquals(Set.of(VISIT), Set.copyOf(server.state().visits.values()));
  }

  @Test
  void aMigrationOfPartsCannotReplaceTheirElement() {
    Replica<Tenants> server = withOrders(Service.create("tenants", Tenants.class).migration(1,
      state -> state.orders.entrySet(), tenant -> tenant.getValue().keySet(),
      (state, tenant, id, step) -> tenant.setValue(Map.of())));
    server.commitBackground(Integer.MAX_VALUE);
    assertTrue(server.work().migration().orElseThrow().failure().orElseThrow().contains("Tenants.orders itself"));
  }

  @Test
  void partsThatAreComputedAreRejected() {
    // each step would get a shorter list, and skip as many orders as the earlier steps have removed
    Replica<Tenants> server = withOrders(Service.create("tenants", Tenants.class).migration(1,
      state -> state.orders.values(), orders -> List.copyOf(orders.keySet()),
      (state, orders, id, step) -> state.visits.put(id, orders.remove(id))));
    server.commitBackground(Integer.MAX_VALUE);
    assertTrue(server.work().migration().orElseThrow().failure().orElseThrow().contains("not a copy"));
  }

  record Carts(Map<String, Cell<List<String>>> byUser, @Since(1) List<String> items) {
  }

  @Test
  void partsThatTheMigrationHasReplacedAreRejected() {
    ScriptedService<Carts, Void> carts = new ScriptedService<>(Service.create("carts", Carts.class)
      .migration(1, state -> state.byUser.values(), Cell::get, (state, cart, item, step) -> {
        state.items.add(item);
        cart.set(cart.get().stream().filter(other -> !other.equals(item)).toList());
      }));
    carts.run(state -> state.byUser.put("ann", Cell.of(List.of("a", "b", "c"))));
    carts.reach(1);
    while (carts.leader.work().needsEntry()) {
      carts.leader.commitBackground(0);
    }
    assertTrue(carts.leader.work().migration().orElseThrow().failure().orElseThrow().contains("whose parts"));
  }

  record Invoice(List<JsonObject> lines) {

    Invoice {
      lines = List.copyOf(lines);
    }
  }

  record Invoices(Map<String, Invoice> byId, @Since(1) List<Integer> amounts) {
  }

  @Test
  void theListThatAConstructorHasCopiedCanBeTheParts() {
    ScriptedService<Invoices, Void> invoices = new ScriptedService<>(Service.create("invoices", Invoices.class)
      .migration(1, state -> state.byId.entrySet(), invoice -> invoice.getValue().lines,
        (state, invoice, line, step) -> state.amounts.add(line.getInteger("amount"))));
    invoices.run(state -> List.of(0, 3).forEach(first -> state.byId.put("id" + first,
      new Invoice(IntStream.range(first, first + 3).mapToObj(amount -> JsonObject.of("amount", amount)).toList()))));
    invoices.reach(1);
    while (invoices.leader.work().needsEntry()) {
      assertEquals(Optional.empty(), invoices.follower.apply(invoices.leader.commitBackground(1)).bug());
    }
    invoices.assertEverywhere("[0, 1, 2, 3, 4, 5]", Invoices::amounts);
  }
}
