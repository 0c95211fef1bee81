package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Depth;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.RandomValues.Everything;
import io.rafty.vertx.service.RandomValues.Point;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Date;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The types that commands, results, events and the state may have. */
class ValueTypesTest {

  record Shelf(Map<Integer, Everything> all) {
  }

  record Put(int key, Everything value) implements Command<Everything> {
  }

  record Get(int key) implements Query<Everything> {
  }

  record File(String name, byte[] content, List<String> tags) {
  }

  record Frozen(List<JsonObject> items) {

    Frozen {
      items = List.copyOf(items);
    }
  }

  record Data(Map<String, JsonObject> settings, List<File> files, Cell<Buffer> log, Map<String, Frozen> frozen,
              NavigableSet<byte[]> hashes, NavigableMap<Point, Set<Point>> links, Map<Currency, Date> updated) {
  }

  record Run() implements Command<Void> {
  }

  record Ranking() implements Query<Ranks> {
  }

  record Ranks(Map<String, Integer> byName, Set<String> names, NavigableMap<Integer, String> newestFirst) {
  }

  private static final ValueCodec[] CODECS = {
    ValueCodec.create(Currency.class, Currency::getCurrencyCode, Currency::getInstance),
    ValueCodec.create(Date.class, date -> date.toInstant().toString(), text -> Date.from(Instant.parse(text)))};

  private Consumer<Data> handler = data -> { };
  private final Replica<Data> replica = new Replica<>(Service.create("data", Data.class, Void.class, CODECS)
    .command(Run.class, (data, run, step) -> {
      handler.accept(data);
      return null;
    }));

  private static Service<Shelf, Everything> withHandlers(Service<Shelf, Everything> service) {
    return service.command(Put.class, (shelf, put, step) -> {
      shelf.all.put(put.key, put.value);
      step.emit(put.value);
      return put.value;
    }).query(Get.class, (shelf, get, now) -> shelf.all.get(get.key));
  }

  /** Writes the snapshot format that a backup of {@code Service.of} has: the metadata, and the state as plain JSON. */
  private static Buffer snapshotOfServiceOf(Service<Shelf, Everything> service, List<Everything> values) {
    Shelf shelf = new Shelf(new TreeMap<>());
    JsonObject events = new JsonObject();
    for (int i = 0; i < values.size(); i++) {
      shelf.all.put(i, values.get(i));
      events.put(String.valueOf(i + 1), service.events().encode(values.get(i)).toString());
    }
    return JsonObject.of("format", 1, "lastChange", values.size(), "changes", events).toBuffer().appendString(" ")
      .appendBuffer(Json.encode(service.stateSerializer(), shelf,
        new TypeSerializer.Rules(0, TypeSerializer.Use.STATE)));
  }

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(2, 10, 200));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyValueSurvivesCommandsResultsEventsEntriesAndSnapshots(int seed) {
    List<Everything> values = Stream.generate(new RandomValues(seed)::everything).limit(50).toList();
    Service<Shelf, Everything> created = withHandlers(Service.create("shelf", Shelf.class, Everything.class));
    Replica<Shelf> leader = new Replica<>(created);
    for (int i = 0; i < values.size(); i++) {
      assertEquals(values.get(i).comparable(), leader.request(new Put(i, values.get(i))).comparable());
    }
    Replica<Shelf> converted = new Replica<>(created);
    converted.machine.allowConversion(true);
    List<StateMachine> machines = List.of(leader.machine, leader.restored().machine,
      converted.restore(snapshotOfServiceOf(created, values)).machine);

    for (int i = 0; i < values.size(); i++) {
      for (StateMachine machine : machines) {
        Buffer answer = machine.query(created.queries().encode(new Get(i))).await();
        assertEquals(values.get(i).comparable(), created.answerTo(new Get(i)).decode(answer).comparable());
        Buffer event = machine.changesAfter(i).await().events().get(0);
        assertEquals(values.get(i).comparable(), created.events().decode(event).comparable());
      }
    }
  }

  private void run(Consumer<Data> next) {
    handler = next;
    replica.request(new Run());
  }

  @Test
  void aChangeOfAMutableValueCountsOnlyWhenItIsPutBack() {
    Currency euro = Currency.getInstance("EUR");
    run(data -> {
      data.settings.computeIfAbsent("a", key -> JsonObject.of("list", JsonArray.of(1)));
      data.files.add(new File("f", new byte[] {1}, new ArrayList<>()));
      data.frozen.put("a", new Frozen(List.of(JsonObject.of("n", 1))));
      data.hashes.add(new byte[] {1});
      data.updated.put(euro, new Date(5));
    });
    Buffer before = replica.snapshot();
    Consumer<Data> careless = data -> {
      data.settings.get("a").getJsonArray("list").add(2);
      data.settings.getOrDefault("a", null).clear();
      data.settings.values().forEach(JsonObject::clear);
      data.settings.forEach((key, value) -> value.clear());
      data.files.get(0).content[0] = 2;
      data.files.stream().forEach(file -> file.content[0] = 2);
      data.log.get().appendString("x");
      data.frozen.get("a").items.get(0).clear();
      data.hashes.first()[0] = 2;
      data.hashes.forEach(hash -> hash[0] = 2);
      data.updated.get(euro).setTime(6);
    };
    handler = careless;
    assertTrue(replica.commit(new Run()).refusal().orElseThrow().getMessage().contains("without putting it back"));
    careless.accept(replica.state());
    handler = data -> {
      data.settings.remove("a").clear();
      data.files.remove(0).content[0] = 2;
      data.hashes.pollFirst()[0] = 2;
      throw new CommandFailedException("no");
    };
    replica.commit(new Run());
    assertEquals(before, replica.snapshot());

    run(data -> {
      data.settings.put("a", data.settings.get("a").put("kept", true));
      data.files.get(0).tags.add("live");
      data.log.update(log -> log.appendString("x"));
    });
    Data restored = replica.restored().state();
    assertEquals("{\"list\":[1],\"kept\":true}", restored.settings.get("a").encode());
    assertEquals(List.of("live"), restored.files.get(0).tags);
    assertEquals("x", restored.log.get().toString());
  }

  @Test
  void aListFindsTheCopyThatAHandlerHasRead() {
    run(data -> Stream.of("a", "b", "c").forEach(name -> data.files.add(new File(name, new byte[1], List.of()))));
    run(data -> {
      data.files.remove(data.files.get(1));
      data.files.removeAll(List.of(data.files.get(0)));
    });
    assertEquals(List.of("c"), replica.state().files.stream().map(File::name).toList());
  }

  private static Point point(int x, Long... path) {
    return new Point(x, Optional.empty(), List.of(path));
  }

  @Test
  void recordsAsKeysAreOrderedFieldByFieldAlsoDuringASnapshot() {
    run(data -> Stream.of(point(10), point(2, 1L), point(2), point(2, 0L, 5L))
      .forEach(key -> data.links.computeIfAbsent(key, first -> new HashSet<>()).add(point(1))));
    Buffer before = replica.snapshot();
    ChunkSource begun = replica.beginSnapshot();
    run(data -> {
      data.links.remove(point(10));
      data.links.put(point(1), new TreeSet<>((NavigableSet<Point>) data.links.get(point(2, 1L))));
    });
    Buffer during = Buffer.buffer();
    begun.forEach(during::appendBuffer).await();

    assertEquals(before, during);
    assertEquals(List.of(point(1), point(2), point(2, 0L, 5L), point(2, 1L)),
      List.copyOf(replica.restored().state().links.keySet()));
  }

  @Test
  void aResultKeepsItsOrder() {
    Map<String, Integer> ranking = new LinkedHashMap<>();
    ranking.put("zoe", 9);
    ranking.put("ann", 1);
    Ranks ranks = new Ranks(ranking, ranking.keySet(), new TreeMap<>(Map.of(1, "a", 2, "b")).descendingMap());
    Service.Answerer<Shelf, Ranking, Ranks> answer = (shelf, query, now) -> ranks;
    assertEquals(ranks.toString(),
      new Replica<>(Service.create("a", Shelf.class).query(Ranking.class, answer)).read(new Ranking()).toString());
  }

  sealed interface Operation<R> extends Command<R> permits Count {
  }

  record Count() implements Operation<List<Integer>> {
  }

  @Test
  void theResultOfACommandMayBeAnArgumentOfItsInterface() {
    assertEquals(List.of(0), new Replica<>(Service.create("a", Shelf.class)
      .command(Count.class, (shelf, count, step) -> List.of(shelf.all.size()))).request(new Count()));
  }

  record Endless<T>(Optional<Endless<List<T>>> next) {
  }

  record HasEndless(List<Endless<String>> all) {
  }

  @Removed("y")
  record Narrowed(int x) {
  }

  record HasNarrowedKeys(Map<Narrowed, String> all) {
  }

  static final class FinalField {

    private final List<String> names = new ArrayList<>();
  }

  @Test
  void whatCannotBeStoredSafelyIsRefusedAtOnce() {
    Map.<String, Runnable>of("nested more than", () -> Service.create("a", HasEndless.class),
      "could become equal", () -> Service.create("a", HasNarrowedKeys.class),
      "FinalField.names is final", () -> Service.create("a", Shelf.class, FinalField.class),
      "java.util.Currency cannot be stored in Data.updated", () -> Service.create("a", Data.class),
      "two codecs", () -> Service.create("a", Shelf.class, Void.class, CODECS[0], CODECS[0]),
      "has a built-in format, and cannot have a"
        + " codec", () -> ValueCodec.create(Instant.class, Instant::toString, Instant::parse))
      .forEach((words, definition) -> {
        String message = assertThrows(IllegalArgumentException.class, definition::run).getMessage();
        assertTrue(message.contains(words), message);
      });
  }
}
