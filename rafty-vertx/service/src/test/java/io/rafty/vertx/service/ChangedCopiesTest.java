package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Depth;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A changed copy of a mutable value fails its command, unless the change is stored or the value has left the state. */
class ChangedCopiesTest {

  record Profile(String name, Optional<JsonObject> settings, JsonArray roles) {
  }

  /** Its constructor copies the list, and each of the values. */
  record Album(List<JsonObject> photos) {

    Album {
      photos = photos.stream().map(JsonObject::copy).toList();
    }
  }

  record Secret(String text) {
  }

  record Site(Map<String, JsonObject> json, Map<String, Profile> profiles, Map<String, List<JsonObject>> history,
              Deque<JsonObject> jobs, List<JsonObject> list, Map<String, Album> albums, Cell<Buffer> log,
              NavigableSet<byte[]> hashes, NavigableMap<byte[], byte[]> blobs, Map<String, Date> dates,
              Map<String, Secret> secrets) {
  }

  private static final Index<Site, String, String, Profile> BY_ROLE = Index.on("role", Site::profiles,
    profile -> profile.roles.add("guest").getString(0));

  private long formats;
  private final ScriptedService<Site, JsonObject> site = new ScriptedService<>(Service.create("site", Site.class,
    JsonObject.class, ValueCodec.create(Date.class, this::format, text -> new Date(Long.parseLong(text))),
    ValueCodec.create(Secret.class, secret -> formats++ + ":" + secret.text, text -> new Secret(text.split(":")[1])))
    .index(BY_ROLE));

  private String format(Date date) {
    formats++;
    return Long.toString(date.getTime());
  }

  private static JsonObject seat() {
    return JsonObject.of("sold", false, "tags", JsonArray.of(1));
  }

  @BeforeEach
  void fill() {
    site.run(state -> {
      state.json.putAll(Map.of("a", seat(), "b", seat()));
      state.profiles.put("a", new Profile("ann", Optional.of(seat()), JsonArray.of("admin")));
      state.history.put("a", List.of(seat()));
      state.jobs.add(seat());
      state.list.addAll(List.of(JsonObject.of("n", 2), JsonObject.of("n", 1)));
      state.albums.put("a", new Album(List.of(seat())));
      state.hashes.add(new byte[] {1});
      state.blobs.put(new byte[] {1}, new byte[] {1});
      state.dates.put("a", new Date(1));
      state.secrets.put("a", new Secret("x"));
    });
  }

  private static Named<Consumer<Site>> handler(String name, Consumer<Site> handler) {
    return Named.of(name, handler);
  }

  /** Each name begins with the field that the failure must name. */
  static Stream<Named<Consumer<Site>>> mistakes() {
    return Stream.of(
      handler("Site.json after get", state -> state.json.get("a").put("sold", true)),
      handler("Site.json deep inside", state -> state.json.get("a").getJsonArray("tags").add(2)),
      handler("Site.json by another type", state -> state.json.get("a").put("sold", "false")),
      handler("Site.json in a loop", state -> state.json.values().forEach(JsonObject::clear)),
      handler("Site.json after its put", state -> state.json.computeIfAbsent("c", key -> seat()).put("sold", true)),
      handler("Site.json after its move", state -> {
        JsonObject moved = state.json.remove("a");
        state.json.put("c", moved);
        moved.put("late", true);
      }),
      handler("Site.json although an equal value is put back", state -> {
        JsonObject first = state.json.get("a").put("sold", true);
        state.json.get("b").put("sold", true);
        state.json.put("a", first);
        state.list.add(first);
      }),
      handler("Site.json although a second copy is put back", state -> {
        state.json.get("a").put("sold", true);
        state.json.put("a", state.json.get("a").put("price", 5));
      }),
      handler("Site.json although a copy of a second read is stored", state -> {
        state.json.get("a").put("sold", true);
        state.json.put("a", state.json.get("a").copy().put("price", 5));
      }),
      handler("Site.json before a merge", state -> {
        state.json.get("a").put("sold", true);
        state.json.merge("a", JsonObject.of("price", 5), (old, patch) -> old.copy().mergeIn(patch));
      }),
      handler("Site.list before its replacement", state -> {
        state.list.get(0).put("seen", true);
        state.list.set(0, state.list.get(0).copy().put("n", 3));
      }),
      handler("Site.json before its move", state -> {
        state.json.get("a").put("sold", true);
        state.json.put("c", state.json.remove("a"));
      }),
      handler("Site.jobs before its move", state -> {
        state.jobs.peek().put("worker", "ann");
        state.list.add(state.jobs.poll());
      }),
      handler("Site.profiles in an Optional", state -> state.profiles.get("a").settings.orElseThrow().clear()),
      handler("Site.profiles from an index", state ->
        BY_ROLE.find(state, "admin").values().forEach(each -> each.roles.clear())),
      handler("Site.history in a nested list", state -> state.history.get("a").get(0).clear()),
      handler("Site.albums in an immutable list", state -> state.albums.get("a").photos.get(0).clear()),
      handler("Site.jobs after peek", state -> state.jobs.peek().clear()),
      handler("Site.log in a cell", state -> state.log.get().appendString("x")),
      handler("Site.hashes in a set", state -> state.hashes.first()[0]++),
      handler("Site.blobs in an array", state -> state.blobs.firstEntry().getValue()[0]++),
      handler("Site.dates with a codec", state -> state.dates.get("a").setTime(2)));
  }

  @Test
  void aLostChangeFailsTheCommandAndNamesItsField() {
    mistakes().forEach(mistake -> site.assertFails((state, step) -> mistake.getPayload().accept(state),
      mistake.getName().split(" ")[0] + " without putting it back"));
  }

  @Test
  void anEventDoesNotStoreTheChange() {
    site.assertFails((state, step) -> step.emit(state.json.get("a").put("sold", true)), "a JsonObject of Site.json");
  }

  static Stream<Named<Consumer<Site>>> storedChanges() {
    return Stream.of(
      handler("put back", state -> state.json.put("a", state.json.get("a").put("name", "Zoë \"日本\" 📚"))),
      handler("compute", state -> state.json.compute("a", (key, old) -> old.put("sold", true))),
      handler("merge", state -> state.json.merge("a", JsonObject.of("n", 1), JsonObject::mergeIn)),
      handler("replaceAll", state -> state.json.replaceAll((key, old) -> old.put("sold", true))),
      handler("setValue", state -> state.json.entrySet().forEach(each -> each.setValue(each.getValue().clear()))),
      handler("cell", state -> state.log.update(log -> log.appendString("x"))),
      handler("list", state -> state.list.replaceAll(each -> each.put("seen", true))),
      handler("another key", state -> state.json.put("c", state.json.get("a").put("sold", true))),
      handler("as a copy", state -> state.json.put("c", state.json.get("a").put("sold", true).copy())),
      handler("within JSON", state -> state.json.put("c", JsonObject.of("in", state.json.get("a").put("b", 2)))),
      handler("copied by a constructor", state -> state.albums.put("b", new Album(List.of(state.jobs.peek().clear())))),
      handler("in a list that is filled later", state ->
        state.history.computeIfAbsent("b", key -> new ArrayList<>()).add(state.json.get("a").put("c", 3))),
      handler("changed after it is in a new list", state -> {
        state.history.put("b", new ArrayList<>(List.of(seat())));
        state.history.get("b").get(0).put("sold", true);
      }),
      handler("twice", state -> List.of(1, 2).forEach(n -> state.json.put("a", state.json.get("a").put("n", n)))),
      handler("moved after a look", state -> {
        state.jobs.peek().size();
        state.list.add(state.jobs.poll().put("worker", "ann"));
      }),
      handler("the old value is kept", state -> {
        JsonObject next = state.json.get("a").put("sold", true);
        state.list.add(state.json.remove("a"));
        state.json.put("c", next);
      }),
      handler("a template", state -> {
        JsonObject template = state.json.get("a");
        List.of("c", "d").forEach(key -> state.json.put(key, template.put("key", key)));
      }),
      handler("the old and the new value", state -> {
        JsonObject before = state.json.get("a");
        state.json.put("a", state.json.get("a").put("sold", true));
        before.remove("tags");
      }),
      handler("one field kept, and one used up", state -> {
        Profile old = state.profiles.get("a");
        state.profiles.put("a", new Profile(old.roles.remove(0).toString(), old.settings, new JsonArray()));
      }));
  }

  static Stream<Named<Consumer<Site>>> harmlessChanges() {
    return Stream.of(
      handler("a copy", state -> state.json.get("a").copy().put("d", 4)),
      handler("undone", state -> {
        JsonObject seat = state.json.get("a");
        seat.put("sold", seat.remove("sold"));
      }),
      handler("the same number", state -> state.list.get(0).put("n", 2L)),
      handler("removed", state -> state.json.remove("a").put("deleted", true)),
      handler("replaced", state -> state.json.put("b", new JsonObject()).put("replaced", true)),
      handler("read again and removed", state -> {
        state.json.get("a").put("deleted", true);
        state.json.get("a").size();
        state.json.remove("a");
      }),
      handler("read again and put back", state -> {
        JsonObject next = state.json.get("a").put("sold", true);
        state.json.put("a", next.put("before", state.json.get("a").getBoolean("sold")));
      }),
      handler("replaced later", state -> state.json.put("a", state.json.get("a").put("a", 1).copy().put("b", 2))),
      handler("removed later", state -> state.json.values().removeIf(each -> each.put("a", 1).size() > 1)),
      handler("cleared later", state -> {
        state.list.forEach(JsonObject::clear);
        state.list.clear();
      }),
      handler("polled", state -> state.jobs.poll().put("worker", "ann")),
      handler("polled after a look", state -> {
        state.jobs.peek().clear();
        state.jobs.poll().put("worker", "ann");
      }),
      handler("polled from a set", state -> state.hashes.pollFirst()[0]++),
      handler("polled from a map", state -> state.blobs.pollFirstEntry().getValue()[0]++),
      handler("in a removed list", state -> state.history.remove("a").get(0).clear()),
      handler("in a list of a cleared map", state -> {
        state.history.get("a").get(0).clear();
        state.history.clear();
      }),
      handler("a key for a lookup", state -> {
        byte[] next = state.blobs.lastKey();
        next[0]++;
        state.blobs.containsKey(next);
      }),
      handler("sorted", state -> state.list.sort(Comparator.comparing(each -> each.getInteger("n")))),
      handler("swapped", state -> Collections.swap(state.list, 0, 1)),
      handler("by an index function", state -> {
        state.profiles.put("b", new Profile("bob", Optional.empty(), new JsonArray()));
        BY_ROLE.find(state, "guest").count();
      }),
      handler("a codec with a new text for each call", state -> state.secrets.put("b", state.secrets.get("a"))));
  }

  @ParameterizedTest
  @MethodSource({"storedChanges", "harmlessChanges"})
  void correctCodePasses(Consumer<Site> handler) {
    assertEquals(Optional.empty(), site.attempt((state, step) -> handler.accept(state)).refusal());
  }

  @Test
  void aQueryAndARejectedCommandMayChangeTheirCopies() {
    site.assertEverywhere("{}", state -> state.json.get("a").clear());
    site.assertFails((state, step) -> {
      state.json.get("a").clear();
      throw new CommandFailedException("the seat is sold");
    }, "the seat is sold");
    site.run(state -> state.json.get("b"));
  }

  @Test
  void theCopiesCountTowardsTheStatementLimit() {
    site.run(state -> state.blobs.put(new byte[] {2}, new byte[10_000]));
    TestLimits.of(site.leader).maxWriteBytes = 1 << 20;
    site.run(state -> IntStream.range(0, 50).forEach(each -> state.blobs.lastEntry()));
    site.assertFails((state, step) -> IntStream.range(0, 200).forEach(each -> state.blobs.lastEntry()),
      "too much memory", "copies of mutable values");
  }

  /** Counts the passes over a value. The handler takes the slowest path, which must search the writes. */
  private long formatsToMove(int count) {
    site.run(state -> {
      state.dates.clear();
      IntStream.range(0, count).forEach(each -> state.dates.put("old" + each, new Date(each)));
    });
    formats = 0;
    site.run(state -> IntStream.range(0, count).forEach(each -> {
      Date date = state.dates.get("old" + each);
      date.setTime(-1 - each);
      state.dates.put("new" + each, (Date) date.clone());
    }));
    return formats;
  }

  @Test
  void theWorkIsLinear() {
    assertEquals(formatsToMove(400) - formatsToMove(200), (formatsToMove(2200) - formatsToMove(200)) / 10);
  }

  /** Changes values in correct ways, and perhaps forgets to put one back. Returns true if it has forgotten that. */
  private static boolean changeAtRandom(Map<String, JsonObject> map, long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    for (int steps = 1 + random.nextInt(6); steps > 0; steps--) {
      String key = "k" + random.nextInt(4);
      String other = "k" + random.nextInt(4);
      int number = random.nextInt(2);
      JsonObject value = map.computeIfAbsent(key, absent -> new JsonObject());
      switch (random.nextInt(7)) {
        case 0 -> map.put(key, value.put("n", number));
        case 1 -> map.put(key, value.put("n", number).copy());
        case 2 -> map.put(other, map.remove(key).put("n", number));
        case 3 -> map.put(other, value.copy().put("n", number));
        case 4 -> map.put(key, JsonObject.of("old", value.put("old", number)));
        case 5 -> map.remove(key).put("n", value.clear().size());
        default -> map.replaceAll((any, old) -> old.put("n", number));
      }
    }
    boolean forgets = !map.isEmpty() && random.nextInt(4) == 0;
    if (forgets) {
      map.values().iterator().next().put("forgotten", true);
    }
    return forgets;
  }

  @Test
  void aRandomHandlerStoresWhatOrdinaryCollectionsWouldOrFails() {
    site.run(state -> state.json.clear());
    Map<String, JsonObject> model = new HashMap<>();
    for (int seed : Depth.seeds(Depth.seedCount(500, 5_000, 100_000)).toArray()) {
      Map<String, JsonObject> next = new TreeMap<>();
      model.forEach((key, value) -> next.put(key, value.copy()));
      boolean forgets = changeAtRandom(next, seed);
      Optional<?> failure = site.attempt((state, step) -> changeAtRandom(state.json, seed)).refusal();
      assertEquals(forgets, failure.isPresent(), "seed " + seed + ": " + failure);
      model = forgets ? model : next;
      assertEquals(model, site.follower.state().json, "seed " + seed);
    }
  }
}
