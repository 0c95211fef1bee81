package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Servers have the same state whether they have applied the commands or restored a snapshot. If they would differ, an
 * error says why.
 */
class SameStateTest {

  enum Reason { OLD, @Since(1) NEW }

  record Tags(Set<String> all) {
  }

  record Note(String text, @Since(1) long at) {
  }

  record Order(List<String> items, Set<String> names) {
  }

  record Shop(List<Order> orders, List<Note> notes, List<Tags> tags) {
  }

  record Act(Reason reason) implements Command<Void> {
  }

  private static Replica<Shop> after(BiConsumer<Shop, Step<Reason>> action) {
    Replica<Shop> replica = new Replica<>(Service.create("shop", Shop.class, Reason.class)
      .command(Act.class, (shop, act, step) -> {
        action.accept(shop, step);
        return null;
      }));
    replica.pass(5);
    act(replica);
    return replica;
  }

  private static void act(Replica<Shop> replica) {
    replica.request(new Act(Reason.OLD));
  }

  private static String text(Replica<Shop> replica) {
    return replica.snapshot().toString();
  }

  private static long digest(Replica<Shop> replica) {
    return replica.machine.stateDigest().await().orElseThrow();
  }

  @Test
  void whatARestoreKeepsIsAllowed() {
    List<String> shared = List.of("a", "b", "c");
    Replica<Shop> replica = after((shop, step) -> {
      shop.orders().add(new Order(shared, Set.of()));
      shop.tags().add(new Tags(Set.of("b", "A", "C")));
    });
    act(replica);
    assertEquals(text(replica), text(replica.restored()));
    assertEquals(digest(replica), digest(replica.restored()));
  }

  static final class Bids {
    private Map<Long, String> best = new TreeMap<>(Comparator.reverseOrder());
  }

  static final class Recent {
    private Map<Long, String> inOrder = new LinkedHashMap<>();
  }

  static final class Twins {
    private List<List<String>> both = new ArrayList<>(Collections.nCopies(2, new ArrayList<>()));
  }

  @Test
  void anInitialValueThatARestoreWouldChangeIsNamed() {
    Map.of(Bids.class, "Bids.best has an order", Recent.class, "Recent.inOrder holds a java.util.LinkedHashMap",
      Twins.class, "Twins.both holds an object that Twins.both").forEach((type, words) -> {
        String message = assertThrows(IllegalArgumentException.class, () -> HttpForm.create(type).accepted("{}"))
          .getMessage();
        assertTrue(message.contains(words), message);
      });
  }

  @Test
  void theDigestOfAMigrationDoesNotDependOnTheOrderOfItsLocks() {
    for (List<String> locked : List.of(List.of("a", "b"), List.of("b", "a"))) {
      BackgroundProgress progress = BackgroundProgress.NONE.withRunning(
        new BackgroundProgress.Migration(1, "a", "0", new LinkedHashSet<>(locked), Optional.empty(), Optional.empty()));
      assertEquals(HttpForm.json("{'consumers':{},'migrated':[],"
        + "'running':{'version':1,'source':'a','after':'0','locked':['a','b']}}").toString().hashCode(),
        progress.digest());
    }
  }

  @Test
  void theDigestShowsWhatNoResultDoes() {
    List<Replica<Shop>> all = List.of(after((shop, step) -> { }), after((shop, step) -> step.newId()),
      after((shop, step) -> shop.notes().add(new Note("a", 0))), after((shop, step) -> step.emit(Reason.OLD)),
      after((shop, step) -> step.schedule("a", Duration.ofSeconds(1), new Act(Reason.OLD))),
      after((shop, step) -> step.schedule("a", Duration.ofSeconds(2), new Act(Reason.OLD))),
      after((shop, step) -> LongStream.range(0, 20_000).forEach(each -> shop.notes().add(new Note("n" + each, 0)))));
    assertEquals(all.size(), all.stream().map(SameStateTest::digest).distinct().count());
    all.forEach(replica -> assertEquals(digest(replica), digest(replica.restored())));

    List<Replica<Shop>> emitting = List.of(Reason.values()).stream().map(reason -> {
      Replica<Shop> replica = after((shop, step) -> step.emit(step.version() == 0 ? Reason.OLD : reason));
      replica.machine.versionReached(1);
      act(replica);
      return replica;
    }).toList();
    assertNotEquals(digest(emitting.get(0)), digest(emitting.get(1)));
  }

  @Test
  void aNewFieldBeginsEmptyOnAllServers() {
    Replica<Shop> early = after((shop, step) ->
      shop.notes().add(new Note("a", step.version() >= 1 ? step.clusterMillis() : 0)));
    Replica<Shop> late = early.restored();
    assertFalse(text(early).contains("\"at\""));
    early.machine.versionReached(1);
    late.machine.versionReached(1);
    assertEquals(text(late), text(early));

    act(early);
    assertTrue(text(early).contains("{\"text\":\"a\",\"at\":0},{\"text\":\"a\",\"at\":5}]"), text(early));
  }

  @Removed("notes")
  record Smaller(List<Tags> tags) {
  }

  @Test
  void aConversionDropsOnlyTheFieldsThatAreRemoved() {
    Replica<Smaller> smaller = new Replica<>(Service.create("shop", Smaller.class));
    smaller.machine.allowConversion(true);
    smaller.restore(HttpForm.json("{'format':1} {'notes':[1]}"));
    String why = smaller.machine.restore(1, ChunkSource.of(HttpForm.json("{'format':1} {'waiting':[1]}"))).cause()
      .getMessage();
    assertTrue(why.startsWith("'Smaller.waiting' is unknown") && why.contains("@Removed"), why);
  }

  @Test
  void commandsOfOneMillisecondGetDifferentIdsAndTheirChainEnds() {
    List<Long> ids = new ArrayList<>();
    Replica<Shop> replica = after((shop, step) -> {
      ids.add(step.newId());
      step.schedule("id " + ids.size(), Duration.ZERO, new Act(Reason.OLD));
    });
    replica.restore(replica.snapshot());
    assertTrue(replica.machine.hasOwnWork(5, 5));
    replica.commitTimer();
    assertFalse(replica.machine.hasOwnWork(5, 5));
    act(replica);
    assertEquals(List.of(1L, 2L, 3L), ids);
  }
}
