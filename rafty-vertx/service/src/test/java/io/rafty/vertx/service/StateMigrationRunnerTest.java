package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the steps of a migration, and what happens between those steps. */
class StateMigrationRunnerTest {

  record Shop(Map<Long, String> orders, List<String> notes, Cell<Long> total,
              @Since(1) Map<String, Set<Long>> byCustomer) {
  }

  record Run(String name) implements Command<Void> {
  }

  record Look(String name) implements Query<Void> {
  }

  private static final String SNAPSHOT = """
    {"changeHash":-284477293341055702,"changes":{},"format":3,"lastChange":2,"lastId":0,"time":0,"timers":{},\
    "version":1} 7 [0] \
    [0,1,"\\"a\\"",2,"\\"b\\""] {"consumers":{"mail":1},"migrated":[],"running":{"version":1,"source":"orders",\
    "after":"1","locked":["byCustomer","orders","total"]}} \
    {"orders":[2,1,"ann",2,"bob"],"notes":[3],"total":[4,1],"byCustomer":[5,"ann",[6,1]]}""";
  private static final List<String> ENTRIES = List.of("""
    [["set",1,0,{"orders":[2,1,"ann",2,"bob"],"notes":[3],"total":[4,0],"byCustomer":[5]}],["nextCollection",6],\
    ["addConsumer","mail"],["addConsumer","old"],["emit","\\"a\\""],["emit","\\"b\\""]]""", """
    [["put",5,"ann",[6,1]],["set",4,0,1],["nextCollection",7],["consumed","mail",1],["removeConsumer","old"],\
    ["migrating","{\\"version\\":1,\\"source\\":\\"orders\\",\\"after\\":\\"1\\",\
    \\"locked\\":[\\"byCustomer\\",\\"orders\\",\\"total\\"]}"]]""");

  private final Map<String, BiConsumer<Shop, Step<String>>> actions = new HashMap<>(Map.of(
    "orders", (shop, step) -> shop.orders.size(), "index", (shop, step) -> shop.byCustomer.get("a"),
    "total", (shop, step) -> shop.total.get(), "note", (shop, step) -> shop.notes.add("note"),
    "order", (shop, step) -> shop.orders.put(-1L, "late")));
  private final Service<Shop, String> plain = Service.create("shop", Shop.class, String.class)
    .command(Run.class, (shop, run, step) -> {
      actions.get(run.name).accept(shop, step);
      return null;
    })
    .query(Look.class, (shop, look, now) -> {
      actions.get(look.name).accept(shop, null);
      return null;
    });
  private final Service<Shop, String> indexing = plain.migration(1, shop -> shop.orders.entrySet(), this::index);
  private final Set<Long> poisoned = new HashSet<>();

  private void index(Shop shop, Map.Entry<Long, String> order, Step<String> step) {
    shop.byCustomer.computeIfAbsent(order.getValue(), customer -> new HashSet<>()).add(order.getKey());
    shop.total.update(total -> total + 1);
    if (poisoned.contains(order.getKey())) {
      throw new IllegalStateException("a bug");
    }
  }

  private void run(Replica<Shop> replica, BiConsumer<Shop, Step<String>> action) {
    actions.put("once", action);
    replica.request(new Run("once"));
  }

  /** Returns a replica that has the given number of orders, and has just reached the service's version. */
  private Replica<Shop> upgraded(Service<Shop, String> service, int orders) {
    Replica<Shop> replica = new Replica<>(service);
    run(replica, (shop, step) -> LongStream.range(0, orders).forEach(id -> shop.orders.put(id, "c" + id % 2)));
    replica.machine.versionReached(service.version());
    return replica;
  }

  /** Commits background entries until none is needed, and returns their number. */
  private static int runUntilIdle(Replica<Shop> replica) {
    int entries = 0;
    for (; replica.work().needsEntry(); entries++) {
      assertTrue(entries < 1000, "the migration does not end");
      replica.commitBackground(Integer.MAX_VALUE);
    }
    return entries;
  }

  private static List<String> readable(Replica<Shop> replica) {
    return Stream.of("orders", "index", "total").filter(name ->
      replica.machine.query(Buffer.buffer("{\"Look\":{\"name\":\"" + name + "\"}}")).succeeded()).toList();
  }

  /** The collections that commands can use. Queries can read these too, and the source, which stays unchanged here. */
  private static List<String> available(Replica<Shop> replica) {
    List<String> usable = Stream.of("orders", "index", "total")
      .filter(name -> replica.commit(new Run(name)).rejection().isEmpty()).toList();
    assertEquals(Stream.concat(Stream.of("orders"), usable.stream()).distinct().toList(), readable(replica));
    return usable;
  }

  @Test
  void queriesCannotReadASourceThatTheMigrationHasChanged() {
    Replica<Shop> replica = upgraded(plain.migration(1, shop -> shop.orders.entrySet(),
      (shop, order, step) -> order.setValue("changed")), 10);
    assertEquals(List.of("orders", "total"), readable(replica));
    replica.commitBackground(0);
    assertEquals(List.of("total"), readable(replica));
    assertEquals(List.of("total"), readable(replica.restored()));
  }

  @Test
  void theProgressCountsTheElementsThatAreLeft() {
    for (boolean removes : List.of(false, true)) {
      Replica<Shop> replica = upgraded(plain.migration(1, shop -> shop.orders.keySet(),
        (shop, id, step) -> shop.orders.remove(removes ? id : -1)), 100);
      for (int left = 100; left > 60; left -= 10) {
        assertEquals(left, replica.work().migration().orElseThrow().left());
        assertEquals(left, replica.restored().work().migration().orElseThrow().left());
        replica.commitBackground(9);
      }
    }
  }

  @Test
  void aMigrationLocksOnlyItsOwnCollectionsAndResumesOnAnotherServer() {
    Replica<Shop> first = upgraded(indexing, 5000);
    assertTrue(first.machine.hasOwnWork(0, 0), "the first step precedes all commands");
    assertEquals(List.of("total"), available(first));
    first.commitBackground(9);
    assertEquals(10, first.state().total.get());
    assertEquals(List.of(), available(first));
    first.request(new Run("note"));
    assertThrows(RejectedException.class, () -> run(first, (shop, step) -> ExceptionSafeCalls.run(shop.orders::clear)));

    Replica<Shop> second = first.restored();
    assertEquals(List.of(), available(second));
    assertTrue(runUntilIdle(second) > 2);
    assertEquals(List.of("orders", "index", "total"), available(second));
    assertEquals(5000, second.state().total.get());
    assertEquals(2500, second.state().byCustomer.get("c1").size());
    assertEquals(0, runUntilIdle(second.restored()));
  }

  @Test
  void noRequestReadsAnIndexBeforeItsVersionIsReached() {
    Replica<Shop> replica = new Replica<>(indexing);
    assertThrows(RejectedException.class, () -> replica.request(new Run("index")));
    assertTrue(replica.machine.query(plain.queries().encode(new Look("orders"))).succeeded());
    assertTrue(replica.machine.query(plain.queries().encode(new Look("index"))).cause() instanceof RejectedException);
  }

  @Test
  void aNewClusterRejectsNothing() {
    Replica<Shop> replica = upgraded(indexing, 0);
    assertEquals(List.of("orders", "index", "total"), available(replica));
    assertEquals(1, runUntilIdle(replica));
  }

  @Test
  void aTimerWaitsOnlyIfItUsesALockedCollection() {
    Replica<Shop> replica = upgraded(indexing, 10);
    replica.commitBackground(0);
    run(replica, (shop, step) -> {
      step.schedule("a", Duration.ZERO, new Run("order"));
      step.schedule("b", Duration.ZERO, new Run("note"));
    });
    assertTrue(replica.commitTimer().rejection().isPresent());
    replica.commitTimer();
    assertEquals(List.of("note"), replica.state().notes);
    assertFalse(replica.machine.hasOwnWork(0, 0));
    assertEquals(1000, replica.machine.nextAlarm().orElseThrow().clusterMillis(), "the first retry");

    runUntilIdle(replica);
    assertTrue(replica.machine.hasOwnWork(0, 0));
    replica.commitTimer();
    assertEquals("late", replica.state().orders.get(-1L));
    assertFalse(replica.machine.hasOwnWork(0, 0));
  }

  @Test
  void aFailedStepIsRolledBackAndCorrectedCodeResumesThere() {
    poisoned.add(300L);
    Replica<Shop> replica = upgraded(indexing, 1000);
    runUntilIdle(replica);
    assertEquals(300, replica.state().total.get());
    assertEquals(Optional.of("at the entry 300: " + IllegalStateException.class.getName()),
      replica.work().migration().orElseThrow().failure());
    replica.pass(10_000);
    assertEquals("a bug", replica.commitBackground(5).bug().orElseThrow().cause().getMessage());

    Replica<Shop> without = new Replica<>(plain).restore(replica.snapshot());
    runUntilIdle(without);
    assertTrue(without.work().migration().orElseThrow().failure().orElseThrow().contains("no such migration"));
    assertEquals(List.of(), readable(without));
    Stream.of("orders", "index", "total").forEach(name -> assertTrue(without.commit(new Run(name)).rejection()
      .isPresent(), name));

    poisoned.clear();
    Replica<Shop> corrected = new Replica<>(indexing).restore(without.snapshot());
    runUntilIdle(corrected);
    assertEquals(1000, corrected.state().total.get());
  }

  @Test
  void stepsShrinkToFitAnEntryAndMigrationsRunInTheirOrder() {
    String padding = "x".repeat(20_000);
    Replica<Shop> replica = upgraded(plain
      .migration(3, Shop::notes, (shop, note, step) -> shop.total.update(total -> total + note.length()))
      .migration(2, shop -> shop.orders.keySet(), (shop, id, step) -> {
        shop.notes.add(padding);
        shop.orders.remove(id);
      }), 200);
    runUntilIdle(replica);
    assertEquals(Map.of(), replica.state().orders);
    assertEquals(200L * padding.length(), replica.state().total.get());
  }

  @Test
  void noElementIsVisitedTwice() {
    Replica<Shop> replica = upgraded(plain.migration(1, shop -> shop.orders.keySet(),
      (shop, id, step) -> shop.orders.put(id + 1000, shop.orders.remove(id))), 3);
    runUntilIdle(replica);
    assertTrue(replica.work().migration().orElseThrow().failure().orElseThrow().contains("only replace"));
    assertEquals(Set.of(0L, 1L, 2L), replica.state().orders.keySet());
  }

  @Test
  void noElementOfAListIsChangedTwice() {
    Replica<Shop> replica = new Replica<>(plain.migration(1, Shop::notes,
      (shop, note, step) -> shop.notes.set(shop.notes.indexOf(note), note + "0")));
    run(replica, (shop, step) -> shop.notes.addAll(List.of("1", "10")));
    replica.machine.versionReached(1);
    runUntilIdle(replica);
    assertTrue(replica.work().migration().orElseThrow().failure().orElseThrow().contains("only replace"));
    assertEquals(List.of("10", "10"), replica.state().notes);
  }

  record Archive(Map<Long, Long> prices, List<Map<Long, Long>> copies) {
  }

  @Test
  void aCommandCannotCopyALockedCollection() {
    Replica<Archive> replica = new Replica<>(Service.create("archive", Archive.class, String.class)
      .migration(1, archive -> archive.prices.keySet(), (archive, id, step) -> archive.prices.put(id, 100L))
      .command(Run.class, (archive, run, step) -> {
        if (run.name.equals("copy")) {
          archive.copies.add(archive.prices);
        } else {
          archive.prices.putAll(Map.of(1L, 1L, 2L, 1L));
        }
        return null;
      }));
    replica.request(new Run("fill"));
    replica.machine.versionReached(1);
    replica.commitBackground(0);
    assertTrue(replica.commit(new Run("copy")).rejection().isPresent());
    assertEquals(List.of(), replica.state().copies);
  }

  @Test
  void aWrongDefinitionIsRefusedAtOnce() {
    Stream.<Runnable>of(() -> plain.migration(1, shop -> List.copyOf(shop.notes), (shop, note, step) -> { }),
      () -> plain.migration(0, Shop::notes, (shop, note, step) -> { }),
      () -> indexing.migration(1, Shop::notes, (shop, note, step) -> { }))
      .forEach(definition -> assertThrows(IllegalArgumentException.class, definition::run));
  }

  /** These texts are stored data: never change them. */
  @Test
  void theThirdFormatKeepsItsMeaning() {
    Service<Shop, String> service = indexing.consumer("mail", (event, key) -> Future.succeededFuture());
    Replica<Shop> replica = new Replica<>(service);
    replica.machine.versionReached(1);
    Replica<Shop> restored = new Replica<>(service).restore(Buffer.buffer(SNAPSHOT));
    ENTRIES.forEach(entry -> replica.machine.applyWrites(0, entry.getBytes(StandardCharsets.UTF_8), false));
    assertEquals(SNAPSHOT, replica.snapshot().toString());

    for (Replica<Shop> each : List.of(replica, restored)) {
      assertEquals(List.of(new PendingBackgroundWork.ConsumerState("mail", true, 1, 1, 2,
        PendingBackgroundWork.Backlog.SMALL, PendingBackgroundWork.DEFAULT_CALL_MILLIS, Optional.empty())),
        each.work().consumers());
      runUntilIdle(each);
      assertEquals(Map.of("ann", Set.of(1L), "bob", Set.of(2L)), each.state().byCustomer);
      assertEquals(2, each.state().total.get());
    }
  }
}
