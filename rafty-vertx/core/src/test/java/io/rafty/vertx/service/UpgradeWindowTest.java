package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests what handlers may do with new fields after the first server is upgraded, and before the cluster reaches the new
 * version.
 */
class UpgradeWindowTest {

  enum Status { HELD, @Since(1) EXPIRED }

  record Cart(List<String> items, @Since(1) List<String> saved) {
  }

  record Shop(Map<String, Cart> carts, Cell<Optional<Status>> status, @Since(1) Map<String, Set<Long>> index,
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

  private final ScriptedService<Shop, Event> shop = new ScriptedService<>(Service.create("shop", Shop.class,
    Event.class).migration(1, state -> state.carts.keySet(), (state, name, step) -> { }));

  @BeforeEach
  void addACart() {
    shop.run(state -> state.carts.put("ann", new Cart(new ArrayList<>(List.of("tea")), List.of())));
  }

  private void assertRejected(Consumer<Shop> handler) {
    RejectedException rejection = shop.attempt((state, step) -> handler.accept(state)).rejection().orElseThrow();
    assertEquals(RejectedException.Reason.OVERLOADED, rejection.reason());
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
  void aCommandCanWriteToWhatAMigrationWillFill() {
    List<CommandHandlerOutcome.Warning> warnings = shop.run(state -> {
      state.index.computeIfAbsent("a", key -> new HashSet<>()).add(1L);
      state.index.compute("b", (key, old) -> Set.of());
      state.index.computeIfPresent("a", (key, old) -> old);
      state.index.merge("c", Set.of(), (one, other) -> one);
      state.index.putAll(Map.of("d", Set.of()));
      state.index.remove("b");
      state.index.remove("c", Set.of());
      state.index.values().removeIf(Set::isEmpty);
      state.names.addAll(List.of("a", "b"));
      state.names.removeAll(List.of("a"));
      state.list.addAll(List.of("a", "b"));
      state.list.add("c");
      state.list.remove("a");
      state.queue.add("a");
      state.count.update(count -> count + 1);
    }).warnings();
    assertEquals(5, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).message().contains("harmless if a backfill"), warnings::toString);
    assertTrue(warnings.stream().allMatch(CommandHandlerOutcome.Warning::discarded));
    assertTrue(warnings.get(0).message().startsWith("a write to Shop.index in the handler of Run"), warnings::toString);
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
  void aCopyAReplacementAndACountedRemovalAreNoMoves() {
    shop.run(state -> state.archive.put("ann", state.carts.get("ann")));
    shop.run(state -> {
      state.carts.put("ann", state.carts.remove("ann"));
      state.names.add("ann");
    });
    shop.run(state -> {
      state.carts.remove("ann");
      state.index.remove("ann");
      state.count.update(count -> count + 1);
    });
  }

  @Test
  void discardedEventsAreNamed() {
    assertEquals(List.of("a value of Bought.by", "the event Saved"), shop.run((state, step) -> {
      step.emit(new Bought(Optional.empty()));
      step.emit(new Bought(Optional.of("ann")));
      step.emit(new Saved());
    }).warnings().stream().map(warning -> warning.message().split(" in the handler")[0]).toList());
  }

  @Test
  void aTimerThatNeedsTheVersionIsPostponed() {
    for (Consumer<Shop> handler : List.<Consumer<Shop>>of(state -> state.status.set(Optional.of(Status.EXPIRED)),
      state -> state.index.size(), state -> state.archive.put("ann", state.carts.remove("ann")))) {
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
