package io.rafty.vertx.service.internal.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.service.internal.json.TypeSerializer.Rules;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Decoded sets and maps stay cheap and right, whatever keys a caller chooses. */
class ChosenKeysTest {

  private static final AtomicInteger CALLS = new AtomicInteger();
  private static final int SIZE = 2000;

  /** All instances collide, all tie in their natural order, and equality ignores the note. */
  record Tag(int id, String note) implements Comparable<Tag> {

    @Override
    public boolean equals(Object other) {
      CALLS.incrementAndGet();
      return other instanceof Tag tag && id == tag.id;
    }

    @Override
    public int hashCode() {
      return 7;
    }

    @Override
    public int compareTo(Tag other) {
      return 0;
    }
  }

  record Tagged(Set<Tag> set, Map<Tag, Integer> map) {
  }

  record Documents(Set<JsonObject> set, Map<JsonArray, JsonObject> map) {
  }

  private static final TypeSerializer TAGGED = TypeSerializers.withoutVersions(Tagged.class);
  private static final TypeSerializer ARRAYS = new VertxJsonSerializer(true);

  private final List<Tag> tags = IntStream.range(0, SIZE).mapToObj(i -> new Tag(i * 37 % SIZE, "")).toList();
  private final Tagged original = new Tagged(new LinkedHashSet<>(tags),
    tags.stream().collect(Collectors.toMap(Function.identity(), Tag::id, Integer::sum, LinkedHashMap::new)));

  private Tagged reread() {
    return (Tagged) Objects.requireNonNull(
      Json.decode(TAGGED, Json.encode(TAGGED, original, Rules.LENIENT), Rules.LENIENT));
  }

  @Test
  void keysWithEqualHashCodesKeepTheirOrderAndAreNotComparedInPairs() {
    CALLS.set(0);
    Tagged read = reread();
    assertTrue(read.set.containsAll(tags) && read.map.keySet().containsAll(tags));
    assertTrue(CALLS.get() < SIZE * 100, CALLS::toString);
    assertEquals(tags, List.copyOf(read.set));
    assertEquals(tags, List.copyOf(read.map.keySet()));
    assertTrue(read.set.spliterator().hasCharacteristics(Spliterator.ORDERED));
    assertEquals(original, read);
    assertEquals(read, original);
    assertEquals(original.hashCode(), read.hashCode());
  }

  @Test
  void lookupsFollowTheEqualsOfTheApplication() {
    Tagged read = reread();
    for (int id = 0; id < 50; id++) {
      Tag other = new Tag(id, "another note");
      assertEquals(id, read.map.get(other));
      assertTrue(read.set.remove(other));
      assertFalse(read.set.contains(other));
      assertFalse(read.map.entrySet().remove(Map.entry(other, -1)));
      assertTrue(read.map.entrySet().remove(Map.entry(other, id)));
    }
    assertEquals(read.set, read.map.keySet());
    assertEquals(SIZE - 50, read.set.size());
    Object ofAnotherType = 7;
    assertFalse(read.set.contains(ofAnotherType) || read.set.contains(null));
  }

  private static Object value(SplittableRandom random, int depth) {
    String text = "x".repeat(random.nextInt(3) * 29) + List.of("", "a", "\"", "\n", "é", "\uffff", "\ue000",
      "\ud83d\ude00", "\ud83d").get(random.nextInt(9)).repeat(random.nextInt(4));
    return switch (random.nextInt(depth == 0 ? 2 : 4)) {
      case 0 -> text;
      case 1 -> random.nextInt(13);
      case 2 -> new JsonArray(Stream.generate(() -> value(random, depth - 1)).limit(random.nextInt(3)).toList());
      default -> JsonObject.of(text, value(random, depth - 1), "y", value(random, depth - 1));
    };
  }

  /** Every release has ordered the keys of a state like this, so another order would make replicas differ. */
  @Test
  void jsonValuesAreOrderedByTheirSortedText() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      String common = "c".repeat(random.nextInt(300));
      JsonArray one = JsonArray.of(common, value(random, 2));
      JsonArray other = JsonArray.of(common, value(random, 2));
      assertEquals(Integer.signum(text(one).compareTo(text(other))), Integer.signum(ARRAYS.compare(one, other)),
        () -> one + " and " + other);
    }
  }

  private static String text(JsonArray value) {
    return new JsonArray("[" + KeyOrder.sortedJson(ARRAYS, value) + "]").getString(0);
  }

  @Test
  void aLargeJsonValueIsReadOnlyUntilItDiffers() {
    CALLS.set(0);
    JsonArray large = new JsonArray(new AbstractList<Integer>() {
      @Override
      public Integer get(int index) {
        return CALLS.incrementAndGet();
      }

      @Override
      public int size() {
        return 100_000;
      }
    });
    assertTrue(ARRAYS.compare(large, JsonArray.of(0)) > 0);
    assertTrue(CALLS.get() < 200, CALLS::toString);
  }

  private static Object request(JsonArray set, JsonArray key, JsonObject value) {
    JsonObject body = JsonObject.of("set", set, "map", JsonArray.of(JsonObject.of("key", key, "value", value)));
    return Json.decodeInput(TypeSerializers.withoutVersions(Documents.class), body.toBuffer(), 0,
      TypeSerializer.View.HTTP, StrictRequestValidator.ofCommand());
  }

  @Test
  void onlyWithinAKeyAreTheFieldsOfAJsonObjectLimited() {
    JsonObject wide = new JsonObject();
    IntStream.range(0, 1000).forEach(i -> wide.put("field" + i, i));
    JsonObject tooWide = wide.copy().put("more", 0);
    Documents read = (Documents) request(JsonArray.of(wide), JsonArray.of(wide), tooWide);
    assertEquals(List.of(tooWide), new ArrayList<>(read.map.values()));
    assertEquals(413, assertThrows(InvalidInputException.class,
      () -> request(JsonArray.of(tooWide), JsonArray.of(), wide)).status());
    assertEquals(413, assertThrows(InvalidInputException.class,
      () -> request(JsonArray.of(), JsonArray.of(tooWide), wide)).status());
  }
}
