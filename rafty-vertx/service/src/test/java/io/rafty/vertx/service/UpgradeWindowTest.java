package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork.MigrationState;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what handlers may do with new fields after the first server is upgraded, and before the cluster reaches the new
 * version.
 */
class UpgradeWindowTest {

  enum Status { HELD, @Since(1) EXPIRED }

  record Cart(List<String> items, @Since(1) List<String> saved) {
  }

  record Key(String article, @Since(1) String currency) {
  }

  record Shop(Map<String, Cart> carts, Cell<Optional<Status>> status, Map<Key, Long> prices, Set<Key> offers,
              @Since(2) Cell<Long> total, @Since(2) Deque<String> recent,
              @Since(1) Map<String, Set<Long>> index,
              @Since(1) Set<String> names, @Since(1) List<String> list, @Since(1) Deque<String> queue,
              @Since(1) Cell<Long> count, @Since(2) Map<String, Cart> archive) {
  }

  sealed interface Event {
  }

  record Bought(@Since(1) Optional<String> by) implements Event {
  }

  @Since(1)
  record Saved() implements Event {
  }

  record Changed(Status status, List<Key> keys, Map<Key, Long> prices) implements Event {
  }

  static final class Themed {
    @Since(1)
    String theme = "light";
  }

  record Remind(@Since(1) Optional<String> by) implements Command<Void> {
  }

  @Since(1)
  record Expire() implements Command<Void> {
  }

  record ShowSaved() implements Query<List<String>> {
  }

  private static final Key YEN = new Key("tea", "JPY");

  private final ScriptedService<Shop, Event> shop = new ScriptedService<>(Service.create("shop", Shop.class,
    Event.class).migration(1, state -> state.carts.keySet(), (state, name, step) -> { })
    .query(ShowSaved.class, (state, show, now) -> state.carts.get("ann").saved)
    .command(Remind.class, (state, remind, step) -> null).command(Expire.class, (state, expire, step) -> null));

  @BeforeEach
  void addACart() {
    shop.run(state -> state.carts.put("ann", new Cart(new ArrayList<>(List.of("tea")), List.of())));
  }

  private void assertRejected(Consumer<Shop> handler) {
    assertRejected("", (state, step) -> handler.accept(state));
  }

  private static List<?> oldData(Shop state) {
    return List.of(state.carts.keySet(), state.carts.values().stream().map(Cart::items).toList(), state.prices,
      state.offers);
  }

  /** Also asserts that the command leaves no trace of its other writes, its id and its event. */
  private void assertRejected(String named, BiConsumer<Shop, Step<Event>> handler) {
    String before = shop.read(shop.leader, UpgradeWindowTest::oldData);
    RejectedException rejection = shop.attempt((state, step) -> {
      state.prices.put(new Key("other", ""), step.newId());
      step.emit(new Bought(Optional.empty()));
      handler.accept(state, step);
    }).rejection().orElseThrow();
    assertEquals(RejectedException.Reason.OVERLOADED, rejection.reason());
    assertEquals(OverloadCause.UPGRADE, rejection.overloadCause());
    assertNull(rejection.getCause());
    assertTrue(rejection.getMessage().contains(named), rejection::getMessage);
    assertTrue(shop.leader.machine.missingGuards().stream().anyMatch(rejection.getMessage()::contains));
    shop.assertEverywhere(before, UpgradeWindowTest::oldData);
    assertEquals(0, shop.leader.machine.metadata.lastId() + shop.leader.machine.metadata.lastChange());
  }

  @Test
  void aCommandCannotReadWhatAMigrationWillFill() {
    Stream.<Consumer<Shop>>of(state -> state.index.get("a"), state -> state.index.getOrDefault("a", Set.of()),
      state -> state.index.containsKey("a"), state -> state.index.containsValue(Set.of()), state -> state.index.size(),
      state -> state.index.isEmpty(), state -> state.index.putIfAbsent("a", Set.of()),
      state -> state.index.forEach((key, value) -> { }), state -> state.index.values().iterator(),
      state -> state.names.contains("a"), state -> state.names.stream().count(), state -> state.list.size(),
      state -> state.list.contains("a"), state -> state.queue.peek(), state -> state.count.get(),
      state -> ExceptionSafeCalls.run(state.names::size)).forEach(this::assertRejected);
  }

  @Test
  void aCommandCannotChangeWhatAMigrationWillFill() {
    Stream.<Consumer<Shop>>of(state -> state.index.computeIfAbsent("a", key -> new HashSet<>()),
      state -> state.index.compute("b", (key, old) -> null), state -> state.index.computeIfPresent("a", (k, v) -> v),
      state -> state.index.merge("c", Set.of(), (one, other) -> one), state -> state.index.put("d", Set.of()),
      state -> state.index.remove("b"), state -> state.index.remove("c", Set.of()), state -> state.index.clear(),
      state -> state.index.keySet().remove("b"), state -> state.index.values().removeIf(Set::isEmpty),
      state -> state.names.add("a"), state -> state.names.remove("a"), state -> state.names.removeAll(List.of("a")),
      state -> state.names.clear(), state -> state.list.add("c"), state -> state.list.remove("a"),
      state -> state.list.removeIf(String::isEmpty), state -> state.list.clear(), state -> state.queue.add("a"),
      state -> state.queue.poll(), state -> state.queue.clear(), state -> state.count.set(0L),
      state -> state.count.update(count -> count), state -> ExceptionSafeCalls.run(state.names::clear))
      .forEach(handler -> assertRejected("before its migration, which needs version 1",
        (state, step) -> handler.accept(state)));
  }

  record Folder(JsonObject settings, Set<String> names, @Since(1) Map<String, Long> sizes,
                @Since(2) Set<String> later) {

    Folder {
      if (sizes.size() > 100) {
        throw new IllegalArgumentException("too many files");
      }
    }
  }

  record Drive(Map<String, Folder> folders) {
  }

  record Open() implements Command<Folder> {
  }

  record Show() implements Query<Folder> {
  }

  private static final Index<Drive, Integer, String, Folder> BY_SIZE = Index.on("size", Drive::folders,
    folder -> folder.sizes.size());

  @Test
  void aCommandCannotUseANestedCollectionThatAMigrationWillFill() {
    Stream.<Consumer<List<String>>>of(saved -> saved.remove("tea"), saved -> saved.removeIf("tea"::equals), List::clear,
      saved -> saved.contains("tea"), saved -> ExceptionSafeCalls.run(saved::size)).forEach(use -> assertRejected(
        "uses Cart.saved before its migration, which needs version 1",
        (state, step) -> use.accept(state.carts.get("ann").saved)));
    shop.reach(2);
    shop.follower.apply(shop.leader.commitBackground(Integer.MAX_VALUE));
    shop.run(state -> state.carts.get("ann").saved.remove("tea"));
  }

  @Test
  void aQueryCannotReadANestedCollectionThatAMigrationWillFill() {
    assertEquals(OverloadCause.UPGRADE, assertThrows(RejectedException.class,
      () -> shop.read(shop.follower, state -> state.carts.get("ann").saved.size())).overloadCause());
    assertThrows(RejectedException.class, () -> shop.follower.read(new ShowSaved()));
    shop.reach(2);
    assertEquals(OverloadCause.MIGRATION, assertThrows(RejectedException.class,
      () -> shop.read(shop.follower, state -> state.carts.get("ann").saved.size())).overloadCause());
  }

  @Test
  void aCommandMayPassOnANestedCollectionThatAMigrationWillFill() {
    ScriptedService<Drive, Folder> drive = new ScriptedService<>(Service.create("drive", Drive.class, Folder.class)
      .migration(1, state -> state.folders.keySet(), (state, name, step) -> { }).index(BY_SIZE)
      .command(Open.class, (state, open, step) -> state.folders.get("a"))
      .query(Show.class, (state, show, now) -> state.folders.get("a")));
    drive.run(state -> state.folders.put("a", new Folder(new JsonObject(), Set.of("x"), Map.of(), Set.of())));
    drive.run((state, step) -> {
      Folder old = state.folders.get("a");
      old.names.remove("x");
      old.later.remove("x");
      step.emit(old);
      state.folders.put("a", old);
    });
    drive.run(state -> assertEquals(1, BY_SIZE.find(state, 0).count()));
    assertEquals(Map.of(), drive.leader.request(new Open()).sizes);
    drive.assertEverywhere("1", state -> BY_SIZE.find(state, 0).count());
    assertEquals(Map.of(), drive.follower.read(new Show()).sizes);
    assertEquals(OverloadCause.UPGRADE, drive.attempt((state, step) -> state.folders.get("a").sizes.remove("x"))
      .rejection().orElseThrow().overloadCause());
  }

  @Test
  void aValueInANewFieldIsRejected() {
    assertRejected("the handler of Run stores Cart.saved, which needs version 1",
      (state, step) -> state.carts.put("bob", new Cart(List.of(), List.of("tea"))));
    assertRejected("Cart.saved", (state, step) -> state.carts.get("ann").saved.add("tea"));
    assertRejected("Shop.archive, which needs version 2",
      (state, step) -> state.archive.put("ann", new Cart(List.of(), List.of())));
    assertRejected("Shop.total", (state, step) -> state.total.update(total -> total + 1));
    assertRejected("Shop.recent", (state, step) -> state.recent.add("ann"));
  }

  @Test
  void aNewFieldOfAKeyOrAnElementIsRejected() {
    shop.run(state -> state.prices.put(new Key("tea", ""), 5L));
    assertRejected("Key.currency", (state, step) -> state.prices.put(YEN, 800L));
    assertRejected("Key.currency", (state, step) -> state.offers.add(YEN));
    shop.run(state -> assertNull(state.prices.remove(YEN)));
    shop.assertEverywhere("[5]", state -> state.prices.values());
  }

  @Test
  void nullDoesNotBecomeAnInitialValue() {
    ScriptedService<Depot, Themed> themes = new ScriptedService<>(Service.create("themes", Depot.class, Themed.class));
    themes.run((state, step) -> step.emit(new Themed()));
    Themed none = new Themed();
    none.theme = null;
    assertTrue(themes.attempt((state, step) -> step.emit(none)).rejection().orElseThrow().getMessage()
      .contains("Themed.theme"));
  }

  @Test
  void aNewFieldMayHaveTheValueOfOlderData() {
    shop.run((state, step) -> {
      state.carts.put("bob", new Cart(List.of(), null));
      state.carts.put("eve", new Cart(List.of(), new ArrayList<>()));
      state.offers.add(new Key("tea", null));
      state.total.set(0L);
      state.recent.add("ann");
      state.recent.poll();
      state.archive.put("ann", new Cart(List.of(), List.of()));
      state.archive.remove("ann");
      step.emit(new Bought(Optional.empty()));
      step.schedule("a", Duration.ofDays(1), new Remind(Optional.empty()));
    });
    assertEquals(List.of(), shop.leader.machine.missingGuards());
  }

  @Test
  void aNewCollectionWithoutAMigrationCanBeRead() {
    shop.run(state -> assertNull(state.archive.get("ann")));
  }

  @Test
  void aMoveIntoANewFieldWaitsForItsVersion() {
    Consumer<Shop> archive = state -> state.archive.put("ann", state.carts.remove("ann"));
    assertRejected(archive);
    assertRejected(state -> state.carts.get("ann").saved.add(state.carts.get("ann").items.remove(0)));
    assertRejected(state -> state.carts.put("ann", new Cart(List.of(), state.carts.get("ann").items)));
    assertRejected(state -> {
      state.list.addAll(state.carts.get("ann").items);
      state.carts.get("ann").items.clear();
    });
    shop.reach(2);
    shop.follower.apply(shop.leader.commitBackground(Integer.MAX_VALUE));
    shop.run(archive);
    shop.assertEverywhere("{ann=Cart[items=[tea], saved=[]]}", Shop::archive);
  }

  @Test
  void newEventsAndTimersAreRejected() {
    assertRejected("Bought.by", (state, step) -> step.emit(new Bought(Optional.of("ann"))));
    assertRejected("stores Saved, which needs version 1", (state, step) -> step.emit(new Saved()));
    assertRejected("EXPIRED", (state, step) -> step.emit(new Changed(Status.EXPIRED, List.of(), Map.of())));
    assertRejected("Key.currency", (state, step) -> step.emit(new Changed(Status.HELD, List.of(YEN), Map.of())));
    assertRejected("Key.currency", (state, step) -> step.emit(new Changed(Status.HELD, List.of(), Map.of(YEN, 1L))));
    assertRejected("Remind.by", (state, step) -> step.schedule("a", Duration.ZERO, new Remind(Optional.of("ann"))));
    assertRejected("Expire", (state, step) -> step.schedule("a", Duration.ZERO, new Expire()));
    assertRejected("Saved", (state, step) -> ExceptionSafeCalls.run(() -> step.emit(new Saved())));
    assertFalse(shop.leader.machine.hasOwnWork(0, 0));
    shop.reach(2);
    assertEquals(List.of(), shop.leader.machine.missingGuards());
  }

  @Test
  void aNewConstantInTheStateKeepsItsCodeAndCountsAsAMissingGuard() {
    RejectedException rejection =
      shop.attempt((state, step) -> state.status.set(Optional.of(Status.EXPIRED))).rejection().orElseThrow();
    assertEquals(Service.UNKNOWN_COMMAND, CommandHandlerOutcome.earlyRefusal(rejection).orElseThrow().code());
    assertEquals(List.of("the handler of Run stores EXPIRED, which needs version 1 on all members"),
      shop.leader.machine.missingGuards());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStepThatNeedsALaterVersionWaits(boolean isBackfill) {
    for (BiConsumer<Depot, Step<Late>> early : List.<BiConsumer<Depot, Step<Late>>>of(
      (depot, step) -> depot.total.set(1L), (depot, step) -> depot.filled.remove("a"),
      (depot, step) -> step.emit(Late.NEW), (depot, step) -> depot.kind.set(Optional.of(Late.NEW)))) {
      Service<Depot, Late> plain = Service.create("depot", Depot.class, Late.class);
      ScriptedService<Depot, Late> depot = new ScriptedService<>((isBackfill
        ? plain.backfill(1, Depot::items, (state, entry, step) -> early.accept(state, step))
        : plain.migration(1, state -> state.items.keySet(), (state, key, step) -> early.accept(state, step)))
        .migration(3, state -> state.items.keySet(), (state, key, step) -> { }));
      depot.run(state -> state.items.put("a", 1L));
      depot.leader.machine.applyUpgradeRecord(depot.leader.machine.schema().put("version", 1));
      depot.leader.machine.versionReached(1);
      assertEquals(Optional.empty(), depot.leader.commitBackground(Integer.MAX_VALUE).bug());
      MigrationState waiting = depot.leader.machine.backgroundWork(0).migration().orElseThrow();
      assertEquals(Optional.empty(), waiting.failure());
      assertTrue(waiting.pause().orElseThrow().contains("which needs version"), waiting::toString);
      assertEquals(1, depot.leader.machine.missingGuards().size());
      assertTrue(depot.leader.machine.backgroundWork(1000).needsEntry());
    }
  }

  enum Late { OLD, @Since(2) NEW }

  record Depot(Map<String, Long> items, Cell<Optional<Late>> kind, @Since(2) Cell<Long> total,
               @Since(3) Set<String> filled) {
  }

  @Test
  void aTimerThatNeedsTheVersionIsPostponed() {
    for (Consumer<Shop> handler : List.<Consumer<Shop>>of(state -> state.status.set(Optional.of(Status.EXPIRED)),
      state -> state.index.size(), state -> state.archive.put("ann", state.carts.remove("ann")),
      state -> state.prices.put(YEN, 1L), state -> state.names.remove("ann"))) {
      shop.run((state, step) -> step.schedule("a", Duration.ZERO, new ScriptedService.Run()));
      Replica<Shop> server = shop.leader.restored();
      shop.script((state, step) -> handler.accept(state));
      assertTrue(server.commitTimer().rejection().isPresent());
      assertFalse(server.machine.hasOwnWork(0, 0));
      server.machine.versionReached(2);
      server.commitBackground(Integer.MAX_VALUE);
      assertTrue(server.machine.hasOwnWork(0, 0));
      CommandHandlerOutcome outcome = server.commitTimer();
      assertTrue(outcome.rejection().isEmpty() && outcome.refusal().isEmpty());
    }
  }
}
