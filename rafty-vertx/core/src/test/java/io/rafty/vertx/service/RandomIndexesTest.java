package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Depth;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import io.rafty.vertx.transaction.IndexStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each lookup must equal a scan of the map: in handlers, after rollbacks, on followers and after a restore. */
class RandomIndexesTest {

  record Group(int size, String label) {
  }

  record Item(Optional<Integer> code, int size, List<Integer> tags, Map<Integer, Set<Integer>> marks) {
  }

  record State(NavigableMap<Integer, Item> items, Map<Integer, Item> attic, Map<Integer, Integer> plain) {
  }

  private static final Function<Item, List<Integer>> MARKS =
    item -> item.marks.values().stream().flatMap(Set::stream).toList();
  private static final Index<State, Integer, Integer, Item> BY_TAG = Index.onEach("tag", State::items, Item::tags);
  private static final Index<State, Integer, Integer, Item> BY_MARK = Index.onEach("mark", State::items, MARKS);
  private static final Index<State, Integer, Integer, Item> BY_CODE =
    Index.onOptional("code", State::items, Item::code).unique();
  private static final Index<State, Group, Integer, Item> BY_GROUP =
    Index.on("group", State::items, item -> new Group(item.size, "g" + item.tags.size()));
  private static final Index<State, Integer, Integer, Integer> BY_VALUE =
    Index.on("value", State::plain, value -> value == 0 ? null : value);

  private final ScriptedService<State, Void> service = new ScriptedService<>(Service.create("items", State.class)
    .index(BY_TAG).index(BY_MARK).index(BY_CODE).index(BY_GROUP).index(BY_VALUE));
  private final Deque<CommandHandlerOutcome> inFlight = new ArrayDeque<>();
  private RandomGenerator random;
  private boolean hasDuplicate;

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("rafty.sim.seeds", Depth.of(2, 12, 120)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachLookupEqualsAScan(int seed) {
    random = new SplittableRandom(seed);
    for (int round = 0; round < 400; round++) {
      int action = random.nextInt(20);
      if (action < 11 && (inFlight.isEmpty() || service.leader.machine.hasEvaluations())) {
        evaluate();
      } else if (action < 16 && !inFlight.isEmpty()) {
        service.follower.apply(service.leader.apply(inFlight.remove()));
      } else if (action == 16) {
        inFlight.clear();
        service.leader.machine.discardEvaluations();
      } else if (action == 17) {
        assertEquals(IndexStatus.READY, service.leader.machine.maintainIndexes(() -> true));
      } else {
        compareOn(List.of(service.leader, service.follower, service.follower.restored()).get(random.nextInt(3)));
      }
    }
    List<Replica<State>> servers = List.of(service.leader, service.follower, service.follower.restored());
    servers.forEach(this::compareOn);
    assertEquals(1, servers.stream().map(Replica::settledHeapBytes).distinct().count(), "the estimates differ");
  }

  private void compareOn(Replica<State> server) {
    service.read(server, state -> {
      compareAll(state);
      return "";
    });
  }

  private void evaluate() {
    boolean aborts = random.nextInt(6) == 0;
    service.script((state, step) -> {
      for (int left = 1 + random.nextInt(5); left > 0; left--) {
        write(state);
        if (random.nextInt(3) == 0) {
          compareAll(state);
        }
      }
      List<Integer> codes = state.items.values().stream().flatMap(item -> item.code.stream()).toList();
      hasDuplicate = Set.copyOf(codes).size() < codes.size();
      if (aborts) {
        throw new CommandFailedException("aborted");
      }
    });
    CommandHandlerOutcome outcome = service.leader.evaluate(new ScriptedService.Run());
    service.leader.machine.endBatch();
    outcome.bug().ifPresent(bug -> fail(bug.cause()));
    assertEquals(aborts ? Optional.of("") : Optional.of(Index.DUPLICATE + "code").filter(any -> hasDuplicate),
      outcome.refusal().map(CommandFailedException::code));
    inFlight.add(outcome);
  }

  private int small() {
    return random.nextInt(6);
  }

  private Item newItem() {
    return new Item(Optional.of(random.nextInt(30)).filter(any -> random.nextBoolean()), small(),
      new ArrayList<>(List.of(small(), small())), new HashMap<>(Map.of(small(), new HashSet<>(Set.of(small())))));
  }

  private void write(State state) {
    int key = random.nextInt(10);
    Item item = state.items.get(key);
    Item other = state.items.get(random.nextInt(10));
    switch (item == null || other == null ? random.nextInt(5) : random.nextInt(16)) {
      case 0, 1, 2 -> state.items.put(key, newItem());
      case 3 -> state.plain.put(key, small());
      case 4 -> Optional.ofNullable(state.attic.remove(key)).ifPresent(old -> state.items.put(key, old));
      case 5 -> state.attic.put(key, state.items.remove(key));
      case 6, 7 -> item.tags.add(small());
      case 8 -> item.tags.clear();
      case 9, 10 -> item.marks.computeIfAbsent(small(), first -> new HashSet<>()).add(small());
      case 11 -> state.items.put(key, new Item(item.code, small(), item.tags, item.marks));
      case 12 -> state.items.put(random.nextInt(10), state.items.remove(key));
      case 13 -> List.copyOf(other.marks.keySet()).forEach(each -> item.marks.put(each, other.marks.remove(each)));
      case 14 -> BY_TAG.find(state, small()).entries().forEach(entry -> state.items.remove(entry.key()));
      default -> (random.nextBoolean() ? state.plain : random.nextBoolean() ? state.items : item.marks).clear();
    }
  }

  private void compareAll(State state) {
    compare(BY_TAG, state, state.items, Item::tags);
    compare(BY_MARK, state, state.items, MARKS);
    compare(BY_CODE, state, state.items, item -> item.code.stream().toList());
    compare(BY_VALUE, state, state.plain, value -> value == 0 ? List.of() : List.of(value));
    Group group = new Group(small(), "g" + small());
    assertEquals(state.items.values().stream()
      .filter(item -> group.equals(new Group(item.size, "g" + item.tags.size())))
      .toList(), BY_GROUP.find(state, group).values().toList());
  }

  private <V> void compare(Index<State, Integer, Integer, V> index, State state, Map<Integer, V> map,
                           Function<V, List<Integer>> keys) {
    int low = random.nextInt(8) - 2;
    int high = random.nextInt(4) == 0 ? 30 : small();
    boolean inclusive = random.nextBoolean();
    boolean descending = random.nextBoolean();
    Comparator<IndexRange.Entry<Integer, Integer, V>> ascending = Comparator
      .<IndexRange.Entry<Integer, Integer, V>, Integer>comparing(IndexRange.Entry::indexKey)
      .thenComparing(IndexRange.Entry::key);
    Comparator<IndexRange.Entry<Integer, Integer, V>> order = descending ? ascending.reversed() : ascending;
    List<IndexRange.Entry<Integer, Integer, V>> scanned = map.entrySet().stream()
      .flatMap(entry -> keys.apply(entry.getValue()).stream().distinct()
        .map(key -> new IndexRange.Entry<>(key, entry.getKey(), entry.getValue())))
      .filter(entry -> entry.indexKey() >= low && entry.indexKey() < high + (inclusive ? 1 : 0)).sorted(order).toList();
    IndexRange<Integer, Integer, V> range = index.all(state).from(low, true).to(high, inclusive);
    range = descending ? range.descending() : range;
    assertEquals(scanned, range.entries().toList());
    assertEquals(scanned.size(), range.count());
    assertEquals(scanned.stream().map(IndexRange.Entry::indexKey).distinct().toList(), range.keys().toList());
    IndexRange.Entry<Integer, Integer, V> last = new IndexRange.Entry<>(small(), random.nextInt(10), null);
    assertEquals(scanned.stream().filter(entry -> order.compare(entry, last) > 0).toList(),
      range.after(last.indexKey(), last.key()).entries().toList());
  }
}
