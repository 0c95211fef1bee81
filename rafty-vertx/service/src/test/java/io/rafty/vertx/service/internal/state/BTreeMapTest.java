package io.rafty.vertx.service.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The tree gives the results and the exceptions of a {@code TreeMap}, and no comparator or error can damage it. */
class BTreeMapTest {

  /** Enough keys for three levels of nodes, so that branches are split and merged too. */
  private static final int MANY_KEYS = 12_000;
  /** Characters just below and above the limits at which a character fits into a byte of a key's rank. */
  private static final String LETTERS = "\0a\u007f\u0080\u00fe\u00ff\u0100\uffff";
  private static final List<IntFunction<Object>> KEY_TYPES = List.of(
    number -> number - 50,
    number -> (number - 50) * 500_000_000_000_000L,
    number -> "prefix".repeat(number % 2) + letters(number / 2),
    number -> new UUID((number / 3 - 10) * 1_000_000_000_000_000L, number % 3 - 1),
    number -> Instant.ofEpochSecond(number / 3 - 10, number % 3),
    // this type has no ranks, and has pairs of different keys that compare as equal
    number -> BigDecimal.valueOf(number / 2).setScale(number % 2));

  private RandomGenerator random;
  private IntFunction<Object> keyType = number -> number;
  private int keys;
  private NavigableMap<Object, Object> expected;
  private BTreeMap tree;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(1, 4, 100));
  }

  private static String letters(int number) {
    return number == 0 ? "" : LETTERS.charAt(number % LETTERS.length()) + letters(number / LETTERS.length());
  }

  private void begin(Comparator<Object> order, int distinctKeys) {
    keys = distinctKeys;
    expected = new TreeMap<>(order);
    tree = new BTreeMap(order);
  }

  private Object someKey() {
    return keyType.apply(random.nextInt(keys));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allOperationsAgreeWithATreeMap(int seed) {
    random = new SplittableRandom(seed);
    for (IntFunction<Object> type : KEY_TYPES) {
      keyType = type;
      // a quick search builds a large tree for the first type only
      boolean large = KEY_TYPES.indexOf(type) < Depth.of(1, KEY_TYPES.size(), KEY_TYPES.size());
      for (int distinctKeys : large ? List.of(3, 16, 200, MANY_KEYS) : List.of(3, 16, 200)) {
        begin(random.nextInt(5) == 0 ? Collections.reverseOrder() : null, distinctKeys);
        for (int round = 0; round < (distinctKeys == MANY_KEYS ? 1 : Depth.of(1, 6, 6)); round++) {
          sweep(key -> map -> map.put(key, key));
          sweep(key -> map -> map.remove(key));
        }
      }
    }
  }

  /** Writes all keys in ascending, descending or random order, and runs other operations in between. */
  private void sweep(Function<Object, Function<NavigableMap<Object, Object>, ?>> write) {
    List<Integer> numbers = new ArrayList<>(IntStream.range(0, keys).boxed().toList());
    switch (random.nextInt(3)) {
      case 0 -> Collections.reverse(numbers);
      case 1 -> IntStream.range(0, keys).forEach(each -> Collections.swap(numbers, each, random.nextInt(keys)));
      default -> { }
    }
    for (int number : numbers) {
      assertAgrees(write.apply(keyType.apply(number)));
      if (random.nextInt(keys) < 300) {
        useAView();
      }
      if (random.nextInt(keys) < 4) {
        assertSameEntries();
      }
    }
    assertSameEntries();
  }

  private void assertSameEntries() {
    assertEquals(expected.size(), tree.size());
    assertEquals(List.copyOf(expected.entrySet()), List.copyOf(tree.entrySet()));
  }

  private void assertAgrees(Function<NavigableMap<Object, Object>, ?> operation) {
    assertEquals(outcome(() -> operation.apply(expected)), outcome(() -> operation.apply(tree)));
  }

  private static Object outcome(Supplier<?> operation) {
    try {
      return operation.get();
    } catch (RuntimeException e) {
      return e.getClass();
    }
  }

  private UnaryOperator<NavigableMap<Object, Object>> someView() {
    Object from = someKey();
    Object to = someKey();
    boolean withFrom = random.nextBoolean();
    boolean withTo = random.nextBoolean();
    return switch (random.nextInt(6)) {
      case 0 -> NavigableMap::descendingMap;
      case 1 -> map -> map.subMap(from, withFrom, to, withTo);
      case 2 -> map -> map.headMap(to, withTo);
      case 3 -> map -> map.tailMap(from, withFrom);
      default -> map -> map;
    };
  }

  private void useAView() {
    Function<NavigableMap<Object, Object>, NavigableMap<Object, Object>> view =
      someView().andThen(someView()).andThen(someView());
    assertAgrees(view.andThen(Objects::nonNull));
    if (outcome(() -> view.apply(expected)) instanceof Class<?>) {
      // the bounds are invalid, so every further call would only throw the same exception
      return;
    }
    Object key = someKey();
    Object other = someKey();
    List<Function<NavigableMap<Object, Object>, ?>> reads = List.of(NavigableMap::size, NavigableMap::isEmpty,
      NavigableMap::firstEntry, NavigableMap::lastEntry, NavigableMap::firstKey, NavigableMap::lastKey,
      NavigableMap::comparator, map -> map.get(key), map -> map.containsKey(key), map -> map.getOrDefault(key, 0),
      map -> map.lowerEntry(key), map -> map.floorEntry(key), map -> map.ceilingEntry(key),
      map -> map.higherEntry(key), map -> map.lowerKey(key), map -> map.floorKey(key), map -> map.ceilingKey(key),
      map -> map.higherKey(key), map -> map.entrySet().contains(Map.entry(key, key)),
      map -> map.entrySet().contains(new AbstractMap.SimpleEntry<>(key, null)),
      map -> map.subMap(key, other).isEmpty(), map -> map.headMap(key).lastKey(), map -> map.tailMap(key).firstKey());
    // often skip the size of a large map, because a TreeMap visits a whole range to find its size
    reads.stream().skip(keys == MANY_KEYS && random.nextInt(10) > 0 ? 1 : 0)
      .forEach(read -> assertAgrees(view.andThen(read)));
    long script = random.nextLong();
    assertAgrees(map -> iterate(map, view.apply(map), new SplittableRandom(script)));
  }

  /** Returns the outcomes of random calls of an iterator, between which the map is sometimes changed. */
  private List<Object> iterate(NavigableMap<Object, Object> map, NavigableMap<Object, Object> view,
                               RandomGenerator script) {
    Iterator<Map.Entry<Object, Object>> iterator = view.entrySet().iterator();
    List<Object> outcomes = new ArrayList<>();
    for (int calls = script.nextInt(Math.min(keys, 100) + 5), failures = 0; calls > 0 && failures < 3; calls--) {
      Object key = keyType.apply(script.nextInt(keys));
      int action = script.nextInt(100);
      outcomes.add(iterator.hasNext());
      if (action == 9 && map.containsKey(key)) {
        // after a removal near its bound, a TreeMap's iterator may or may not have ended, but it always fails
        map.remove(key);
        outcomes.add(outcome(iterator::next) instanceof Class<?>);
        break;
      }
      Object outcome = outcome(() -> {
        if (action < 8) {
          iterator.remove();
          return true;
        }
        return action == 8 ? map.put(key, null)
          : action < 20 ? map.replace(key, action) : new AbstractMap.SimpleEntry<>(iterator.next());
      });
      outcomes.add(outcome);
      failures += outcome instanceof Class<?> ? 1 : 0;
    }
    return outcomes;
  }

  @Test
  void aNullKeyOrAKeyOfAnotherClassFailsAsInATreeMap() {
    for (int size : List.of(0, 3, 200)) {
      begin(null, size);
      IntStream.range(0, size).forEach(key -> assertAgrees(map -> map.put(key, key)));
      assertAgrees(map -> map.put(new Object(), 0));
      assertAgrees(map -> map.tailMap(new Object()));
      Stream.of(null, 1L, "1").forEach(key -> {
        assertAgrees(map -> map.get(key));
        assertAgrees(map -> map.floorKey(key));
        assertAgrees(map -> map.headMap(key).size());
        assertAgrees(map -> map.put(key, 0));
        assertAgrees(map -> map.remove(key));
      });
      assertSameEntries();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aComparisonThatThrowsChangesNothing(int seed) {
    random = new SplittableRandom(seed);
    boolean[] throwing = {false};
    begin((one, other) -> {
      if (throwing[0] && random.nextInt(30) == 0) {
        throw new ArithmeticException();
      }
      return Integer.compare((Integer) one, (Integer) other);
    }, MANY_KEYS);
    int failures = 0;
    for (int step = 0; step < 6 * MANY_KEYS; step++) {
      Object key = someKey();
      Function<Map<Object, Object>, ?> write = step < 2 * MANY_KEYS ? map -> map.put(key, key) : map -> map.remove(key);
      throwing[0] = true;
      Object outcome = outcome(() -> write.apply(tree));
      throwing[0] = false;
      if (outcome == ArithmeticException.class) {
        failures++;
      } else {
        assertEquals(write.apply(expected), outcome);
      }
      if (step % MANY_KEYS == 0) {
        assertSameEntries();
      }
    }
    assertSameEntries();
    assertTrue(failures > 0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anInconsistentComparisonLosesNoEntry(int seed) {
    random = new SplittableRandom(seed);
    begin((one, other) -> random.nextInt(40) == 0 ? 0 : random.nextBoolean() ? 1 : -1, MANY_KEYS);
    Set<Object> values = new HashSet<>();
    for (int value = 0; value < MANY_KEYS; value++) {
      values.add(value);
      values.remove(tree.put(someKey(), value));
      values.remove(tree.remove(someKey()));
      assertEquals(values.size(), tree.size());
      assertTrue(tree.tailMap(someKey(), true).size() <= values.size());
    }
    assertEquals(values, Set.copyOf(tree.values()));
    while (!values.isEmpty()) {
      // an iterator compares no keys, so it removes exactly its entry
      tree.values().removeIf(value -> random.nextBoolean() && values.remove(value));
      assertEquals(values, Set.copyOf(tree.descendingMap().values()));
    }
    assertTrue(tree.isEmpty());
  }

  @Test
  void aRemovedKeyIsNeverComparedAgain() {
    Set<Object> removed = new HashSet<>();
    begin((one, other) -> {
      assertFalse(removed.contains(other));
      return Integer.compare((Integer) one, (Integer) other);
    }, MANY_KEYS);
    IntStream.range(0, keys).forEach(key -> tree.put(key, key));
    IntStream.range(0, keys).map(each -> each * 7 % keys).forEach(key -> {
      assertEquals(key, tree.remove(key));
      removed.add(key);
      assertFalse(tree.containsKey(key));
    });
  }

  /** Tries each write with a little more stack each time, so that it overflows at each of its calls. */
  @Test
  void aStackOverflowLeavesTheTreeValid() {
    random = new SplittableRandom(1);
    begin(null, 5000);
    int[] overflows = {0};
    for (boolean puts : List.of(true, false)) {
      for (int first = 0; first < keys; first += 250) {
        List<Integer> part = IntStream.range(first, first + 250).map(each -> each * 7 % keys).boxed().toList();
        Integer[] pending = part.toArray(Integer[]::new);
        writeAtTheEndOfTheStack(pending, puts, new int[1], overflows);
        part.forEach(key -> expected.compute(key, (same, old) -> puts ? key : null));
        assertSameEntries();
        expected.forEach((key, value) -> assertEquals(value, tree.get(key)));
      }
    }
    assertTrue(overflows[0] > 0);
    assertThrows(IndexOutOfBoundsException.class, () -> tree.entryAt(0));
  }

  private void writeAtTheEndOfTheStack(Integer[] pending, boolean puts, int[] done, int[] overflows) {
    try {
      writeAtTheEndOfTheStack(pending, puts, done, overflows);
    } catch (StackOverflowError e) {
      overflows[0]++;
      for (; done[0] < pending.length; done[0]++) {
        if (puts) {
          tree.put(pending[done[0]], pending[done[0]]);
        } else {
          tree.remove(pending[done[0]]);
        }
      }
    }
  }
}
