package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how ordinary Java code affects the state of {@link Service#create}. */
class TransactionsTest {

  record Customer(String name, List<String> orders) {
  }

  record Copying(List<String> items) {
    Copying {
      items = new ArrayList<>(items);
    }
  }

  record Immutable(List<String> items) {
    Immutable {
      items = List.copyOf(items);
    }
  }

  record Limited(List<String> items) {
    Limited {
      if (items.size() > 1) {
        throw new IllegalArgumentException("too many");
      }
    }
  }

  record Folder(List<Folder> folders) {
  }

  record Counted(List<String> items, int count) {
    Counted {
      count = items.size();
    }
  }

  record Player(String name, Cell<Long> score) implements Comparable<Player> {
    @Override
    public int compareTo(Player other) {
      return name.isEmpty() ? 1 : score.get().compareTo(other.score.get());
    }
  }

  record Shop(Map<String, Customer> customers, Map<String, Set<String>> tags, Deque<String> queue, Cell<Long> total,
              Map<String, Copying> copying, Map<String, Immutable> immutable, Map<String, Limited> limited,
              List<Folder> folders, List<Counted> counted, Set<Player> players) {
  }

  record Run() implements Command<Double> {
  }

  record Look() implements Query<Void> {
  }

  private BiConsumer<Shop, Step<String>> handler;
  private Consumer<Shop> query;
  private final Service<Shop, String> service = Service.create("shop", Shop.class, String.class)
    .command(Run.class, (shop, run, step) -> {
      handler.accept(shop, step);
      return 1.0;
    })
    .query(Look.class, (shop, look, now) -> {
      query.accept(shop);
      return null;
    });
  private final Replica<Shop> leader = new Replica<>(service);

  private CommandHandlerOutcome succeeds(Consumer<Shop> change) {
    handler = (shop, step) -> change.accept(shop);
    CommandHandlerOutcome outcome = leader.commit(new Run());
    assertEquals(Optional.empty(), outcome.bug());
    assertEquals(leader.state().toString(), leader.restored().state().toString());
    return outcome;
  }

  private CommandHandlerOutcome fails(String words, Consumer<Shop> change) {
    Buffer before = leader.snapshot();
    handler = (shop, step) -> {
      shop.total.update(total -> total + 1);
      step.emit("event " + step.newId());
      step.schedule("later", Duration.ZERO, new Run());
      change.accept(shop);
    };
    CommandHandlerOutcome outcome = leader.commit(new Run());
    String message = outcome.refusal().orElseThrow().getMessage();
    assertTrue(message.contains(words), message);
    assertEquals(before.toString(), leader.snapshot().toString());
    return outcome;
  }

  @Test
  void aRefusalChangesNothingAndIsNoBug() {
    CommandHandlerOutcome outcome = fails("sold out", shop -> {
      throw new CommandFailedException("NO", "sold out");
    });
    assertEquals("NO", outcome.refusal().orElseThrow().code());
    assertEquals(Optional.empty(), outcome.bug());
  }

  @Test
  void aBugHasAReservedCodeAndItsTextStaysOnTheServer() {
    CommandFailedException failure = fails("the handler of Run has failed", shop -> {
      throw new IllegalStateException("secret");
    }).refusal().orElseThrow();
    assertEquals(CommandFailedException.HANDLER_FAILED, failure.code());
    assertFalse(failure.getMessage().contains("secret"), failure::getMessage);
  }

  @Test
  @Tag("full")
  void anEndlessRecursionFailsOneCommandWhereverItInterruptsAWrite() {
    succeeds(shop -> IntStream.range(0, 100).forEach(each -> shop.tags.put("tag" + each, Set.of())));
    for (int depth = 0; depth < 20; depth++) {
      int frames = depth;
      CommandHandlerOutcome outcome = fails("has failed", shop -> descend(frames, () -> writeForever(shop, 0)));
      assertInstanceOf(StackOverflowError.class, outcome.bug().orElseThrow().cause());
      assertEquals(100, leader.state().tags.size());
    }
    succeeds(shop -> shop.tags.remove("tag7"));
  }

  private static void descend(int frames, Runnable then) {
    if (frames == 0) {
      then.run();
    } else {
      descend(frames - 1, then);
    }
  }

  private static void writeForever(Shop shop, int depth) {
    shop.tags.put("new" + depth, Set.of());
    shop.tags.remove("new" + depth / 2);
    shop.queue.addFirst("x");
    if (depth >= 0) {
      writeForever(shop, depth + 1);
    }
  }

  @Test
  void theHandlersOwnCollectionsAreConvertedWhenItReturns() {
    Set<String> own = new HashSet<>();
    succeeds(shop -> {
      shop.tags.put("a", own);
      own.add("first");
      shop.customers.put("ann", new Customer("Ann", List.of()));
    });
    own.add("too late");
    succeeds(shop -> shop.customers.get("ann").orders.add("nails"));
    assertEquals(Map.of("a", Set.of("first")), leader.state().tags);
    assertEquals(List.of("nails"), leader.state().customers.get("ann").orders);
  }

  @Test
  void anOrderThatWouldBeLostFailsTheCommand() {
    fails("Shop.tags", shop -> shop.tags.put("a", new LinkedHashSet<>(List.of("b", "a"))));
    fails("use a List", shop -> shop.tags.put("a", Collections.unmodifiableSet(new LinkedHashSet<>(List.of("b")))));
    succeeds(shop -> shop.tags.putAll(Map.of("a", Collections.singleton("x"), "b", Collections.emptySet(),
      "c", Collections.unmodifiableSet(new TreeSet<>(Set.of("x", "y"))), "d", Map.of("x", 1).keySet())));
    fails("use a List", shop -> shop.tags.put("a", new TreeSet<>(Comparator.reverseOrder())));
  }

  @Test
  void aCollectionInASecondPlaceMustBeACopy() {
    succeeds(shop -> shop.tags.put("a", Set.of("x")));
    fails("two places", shop -> shop.tags.put("b", shop.tags.get("a")));
    succeeds(shop -> shop.tags.put("b", Set.copyOf(shop.tags.get("a"))));
    succeeds(shop -> shop.tags.get("b").add("y"));
    assertEquals(Map.of("a", Set.of("x"), "b", Set.of("x", "y")), leader.state().tags);
  }

  @Test
  void movingOrClearingACollectionDoesNotLogItsElements() {
    succeeds(shop -> shop.customers.put("ann", new Customer("Ann", Collections.nCopies(10_000, "order"))));
    assertTrue(succeeds(shop -> shop.customers.put("anne", new Customer("Anne", shop.customers.remove("ann").orders)))
      .writes().length < 100);
    assertEquals(10_000, leader.state().customers.get("anne").orders.size());
    assertTrue(succeeds(shop -> shop.customers.get("anne").orders.clear()).writes().length < 100);
  }

  @Test
  void aConstructorMayCopyItsCollectionOnlyIfTheCopyIsImmutable() {
    fails("Copying.items", shop -> shop.copying.put("a", new Copying(List.of("x"))));
    succeeds(shop -> shop.immutable.put("a", new Immutable(List.of("x"))));
  }

  @Test
  void aChangeThatARestoreWouldRejectFailsTheCommand() {
    succeeds(shop -> shop.limited.put("a", new Limited(new ArrayList<>(List.of("x")))));
    fails("Limited.items", shop -> shop.limited.get("a").items.add("y"));
    succeeds(shop -> shop.counted.add(new Counted(new ArrayList<>(), 0)));
    fails("Counted.items", shop -> shop.counted.get(0).items.add("y"));
  }

  @Test
  void aHandlerCannotBreakTheOrderOfASet() {
    succeeds(shop -> Stream.of(10L, 20L, 30L).forEach(score -> shop.players.add(new Player("old", Cell.of(score)))));
    fails("was changed after it had been added", shop -> {
      Player player = new Player("new", Cell.of(0L));
      shop.players.add(player);
      player.score.set(20L);
    });
    fails("has failed", shop -> shop.players.iterator().next().score.set(50L));
    fails("its compareTo must return 0", shop -> shop.players.add(new Player("", Cell.of(0L))));
  }

  @Test
  void nestingThatGrowsByMovesIsLimitedByItsRealDepth() {
    succeeds(shop -> shop.folders.add(new Folder(new ArrayList<>())));
    Consumer<Shop> wrap = shop -> shop.folders.set(0, new Folder(List.of(shop.folders.get(0))));
    handler = (shop, step) -> wrap.accept(shop);
    assertEquals(248, IntStream.range(0, 300).filter(each -> leader.commit(new Run()).bug().isEmpty()).count());
    fails("more than 250 nested collections", wrap);

    succeeds(shop -> shop.folders.get(0).folders.get(0).folders.clear());
    succeeds(wrap);
  }

  @Test
  void whatCannotBeStoredFailsTheCommand() {
    fails("Shop.tags", shop -> shop.tags.put("a", new HashSet<>(Collections.singleton(null))));
    fails("split the command", shop -> shop.queue.add("x".repeat(Replica.MAX_BYTES)));
    succeeds(shop -> shop.folders.add(new Folder(List.of())));
    fails("contains itself", shop -> shop.folders.get(0).folders.add(shop.folders.get(0)));
  }

  @Test
  void aDeeplyNestedStateCanBeRestored() {
    handler = (shop, step) -> {
      List<Folder> last = shop.folders;
      while (!last.isEmpty()) {
        last = last.get(0).folders;
      }
      last.add(new Folder(List.of()));
    };
    IntStream.range(0, 200).forEach(each -> assertEquals(Optional.empty(), leader.commit(new Run()).bug()));
    assertEquals(leader.snapshot(), leader.restored().snapshot());
  }

  @Test
  void neitherAQueryNorAKeptReferenceChangesTheState() {
    AtomicReference<List<String>> kept = new AtomicReference<>();
    succeeds(shop -> shop.customers.put("ann", new Customer("Ann", List.of("b", "a"))));
    succeeds(shop -> kept.set(shop.customers.get("ann").orders));
    query = shop -> Collections.sort(shop.customers.get("ann").orders);

    Throwable failure = leader.machine.query(service.queries().encode(new Look())).cause();
    assertTrue(failure.getMessage().contains("Customer.orders can be changed only"), failure::toString);
    assertThrows(IllegalStateException.class, () -> kept.get().add("c"));
    assertEquals(List.of("b", "a"), leader.state().customers.get("ann").orders);
    succeeds(shop -> shop.customers.clear());
    fails("has failed", shop -> kept.get().add("c"));
  }

  @Test
  void aTimerIsSetAsideIfItsHandlerFails() {
    handler = (shop, step) -> step.schedule("bell", Duration.ofMillis(5), new Run());
    leader.commit(new Run());
    leader.pass(5);
    assertTrue(leader.restored().machine.hasOwnWork(5, 5));
    handler = (shop, step) -> shop.queue.remove();

    assertTrue(leader.commitTimer().bug().orElseThrow().command().contains("'bell'"));
    assertFalse(leader.machine.hasOwnWork(5, 5));
  }

  @Test
  @Tag("full")
  void aSnapshotHasTheTimersAndEventsOfItsBeginningInSmallChunks() {
    handler = (shop, step) -> IntStream.range(0, 3000).forEach(each -> {
      step.schedule("timer " + each, Duration.ofMillis(step.newId()), new Run());
      step.emit("event " + each);
      shop.queue.add("item " + each);
    });
    leader.commit(new Run());
    Buffer expected = leader.snapshot();
    ChunkSource chunks = leader.beginSnapshot();
    Buffer snapshot = Buffer.buffer();
    for (Optional<Buffer> chunk; (chunk = Replica.done(chunks.next())).isPresent(); leader.commit(new Run())) {
      assertTrue(chunk.get().length() < 64 << 10);
      snapshot.appendBuffer(chunk.get());
    }
    assertEquals(expected, snapshot);
    assertEquals(expected, new Replica<>(service).restore(snapshot).snapshot());
  }

  @Test
  void anAbandonedSnapshotEnds() {
    ChunkSource abandoned = leader.beginSnapshot();
    abandoned.close();
    succeeds(shop -> shop.queue.add("x"));
    assertTrue(abandoned.next().failed());
  }

  @Test
  void aServerRejectsQueriesWhileItRestores() {
    leader.machine.restore(1, () -> Promise.<Optional<Buffer>>promise().future());
    assertInstanceOf(RejectedException.class, leader.machine.query(service.queries().encode(new Look())).cause());
  }

  @ParameterizedTest
  @ValueSource(strings = {"[[\"put\",99,\"a\",1]]", "[[\"rotate\",2]]", "[[\"put\",2,\"a\",{\"age\":3}]]", "[["})
  void aWriteThatCannotBePlacedIsNeverSkipped(String writes) {
    assertThrows(IllegalArgumentException.class,
      () -> leader.machine.applyWrites(0, Buffer.buffer(writes).getBytes(), true));
  }

  record WithArrayList(ArrayList<String> items) {
  }

  record WithNumber(List<String> items, long total) {
  }

  static final class Counter {
    long count;
  }

  record WithClass(Map<String, Counter> counters) {
  }

  @Test
  void aStateWhoseChangesCouldNotBeSeenIsRejectedWhenItIsDefined() {
    Map.of(WithArrayList.class, "WithArrayList.items", WithNumber.class, "WithNumber.total", WithClass.class,
      "WithClass.counters", Copying.class, "Copying.items").forEach((type, field) -> {
        String message = assertThrows(IllegalArgumentException.class, () -> Service.create("x", type)).getMessage();
        assertTrue(message.contains(field), message);
      });
  }

  record Item(String name, @Since(1) int weight, @Since(1) List<String> notes) {
  }

  record Items(List<Item> all, @Since(1) Map<String, Integer> index) {
  }

  @Test
  void newFieldsOfOlderValuesWorkOnceTheirVersionIsReached() {
    Service<Items, Void> items = Service.create("items", Items.class).command(Run.class, (state, run, step) -> {
      if (step.version() == 0) {
        state.all.add(new Item("a", 0, new ArrayList<>()));
        return 0.0;
      }
      state.all.add(new Item("a", 7, new ArrayList<>(List.of("own"))));
      state.all.get(0).notes.add("note");
      state.index.merge("a", 1, Integer::sum);
      return 0.0;
    });
    Replica<Items> server = new Replica<>(items);
    server.commit(new Run());
    server.commit(new Run());
    Item empty = new Item("a", 0, List.of());
    assertEquals(new Items(List.of(empty, empty), Map.of()), server.state());
    Replica<Items> restored = server.restored();

    List.of(server, restored).forEach(each -> each.machine.versionReached(1));
    restored.apply(server.commit(new Run()));
    server.apply(restored.commit(new Run()));
    Item full = new Item("a", 7, List.of("own"));
    Items expected = new Items(List.of(new Item("a", 0, List.of("note", "note")), empty, full, full), Map.of("a", 2));
    List.of(server, restored, server.restored()).forEach(each -> assertEquals(expected, each.state()));
  }
}
