package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Depth;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.internal.loop.IndexStatus;
import io.rafty.vertx.service.internal.state.IndexFailedException;
import io.vertx.core.buffer.Buffer;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each lookup must equal a scan of the map: in handlers, after rollbacks, on followers, after a change of the leader,
 * after a restore, and whatever has happened while the index was built.
 */
class RandomIndexesTest {

  record Group(int size, String label) {
  }

  record Item(Optional<Integer> code, int size, List<Integer> tags, Map<Integer, Set<Integer>> marks) {
  }

  record State(NavigableMap<Integer, Item> items, Map<Integer, Item> attic, Map<Integer, Integer> plain) {
  }

  private static final int KEYS = 10;
  private static final int CODES = 30;
  /** With this stride, a map has more than the 16,384 entries that a lookup indexes before it gives up. */
  private static final int LARGE_STRIDE = 1_700;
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
  private Replica<State> leader = service.leader;
  private Replica<State> follower = service.follower;
  private RandomGenerator random;
  /** The distance between the keys that handlers write often. The other entries of a map lie between these keys. */
  private int stride = 1;
  /** The number of keys that handlers write often. */
  private int keys = KEYS;
  private int maxWrites = 5;
  /**
   * The remaining rounds in which no lookups are made. A lookup would finish the index build of a small map, so lookups
   * pause after a restore.
   */
  private int roundsWithoutLookups;
  private boolean hasDuplicate;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(2, 12, 120));
  }

  static IntStream seedsOfBuilds() {
    return Depth.seeds(Depth.seedCount(1, 12, 120));
  }

  static IntStream seedsOfLargeMaps() {
    return Depth.seeds(Depth.seedCount(1, 1, 10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachLookupEqualsAScan(int seed) {
    random = new SplittableRandom(seed);
    play(400);
    compareAllServers();
  }

  /**
   * A query hides the uncommitted writes, and each commit or handler redoes some of them. The commands are short, since
   * a long command almost always has a write that must be undone instead.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void aQueryAfterEachCommandAndEachCommitSeesTheCommittedState(int seed) {
    random = new SplittableRandom(seed);
    maxWrites = 1;
    for (int round = 0; round < 100; round++) {
      // two keys are enough for a move, and make it likely that the commands meet in one entry
      keys = random.nextInt(2, 4);
      for (int left = random.nextInt(1, 7); left > 0; left--) {
        evaluate();
      }
      while (!inFlight.isEmpty()) {
        compareLeaderWithFollower();
        if (random.nextInt(4) == 0 && leader.machine.hasUncommittedWrites()) {
          evaluate();
        } else {
          follower.apply(leader.apply(inFlight.remove()));
        }
      }
    }
    compareAllServers();
  }

  /** The index finds the entry of a nested collection through its owner, which a later transaction has changed. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCommitOfAWriteReachesTheIndexAlthoughItsCollectionIsAboutToLeave(boolean isMoved) {
    random = new SplittableRandom(0);
    commit(state -> state.items.put(1, new Item(Optional.empty(), 0, new ArrayList<>(List.of(7, 8)), Map.of())));
    evaluate(state -> state.items.get(1).tags.removeFirst());
    evaluate(state -> state.items.put(1, new Item(Optional.empty(), 1, state.items.get(1).tags, Map.of())));
    compareLeaderWithFollower();
    assertTrue(leader.machine.hasUncommittedWrites(), "a collection that stays in its entry needs no undo");

    evaluate(isMoved ? state -> state.items.put(2, state.items.remove(1)) : state -> state.items.remove(1));
    compareLeaderWithFollower();
    while (!inFlight.isEmpty()) {
      follower.apply(leader.apply(inFlight.remove()));
      compareLeaderWithFollower();
    }
  }

  private void compareLeaderWithFollower() {
    assertEquals(service.read(follower, State::toString), service.read(leader, State::toString));
    assertTrue(compareOn(leader));
  }

  /** The build of an index takes several steps, and anything may happen between them. */
  @ParameterizedTest
  @MethodSource("seedsOfBuilds")
  void writesAndRollbacksDuringABuildLeaveTheIndexEqualToAScan(int seed) {
    random = new SplittableRandom(seed);
    stride = random.nextInt(15, 40);
    playBuilds(12);
  }

  /**
   * In a large map, one request cannot finish the index build, or catch up with a write to all entries. Such a request
   * is rejected.
   */
  @ParameterizedTest
  @MethodSource("seedsOfLargeMaps")
  @Tag("full")
  void aLookupInALargeMapEqualsAScanOrIsRejected(int seed) {
    random = new SplittableRandom(seed);
    stride = LARGE_STRIDE;
    playBuilds(3);
  }

  /** The follower indexes the new owner of the key in one step, and the former owner in a later step. */
  @Test
  void anIndexThatIsBehindDoesNotTakeAMovedKeyForADuplicate() {
    commit(state -> state.items.put(1_000, itemWithCode(7)));
    maintain(follower, Integer.MAX_VALUE);
    commit(state -> {
      IntStream.range(0, 1_000).forEach(key -> state.items.put(key, itemWithCode(key)));
      state.items.remove(1_000);
    });

    assertEquals(Optional.empty(), follower.machine.maintainIndexes(() -> false).problem());
  }

  @Test
  void anIndexThatIsBehindDoesNotReportAValueThatWasRolledBack() {
    ScriptedService<State, Void> dividing = new ScriptedService<>(Service.create("items", State.class)
      .index(Index.on("inverse", State::items, item -> 1_000 / item.code.orElseThrow())));
    dividing.script((state, step) -> state.items.put(0, itemWithCode(1)));
    dividing.leader.commit(new ScriptedService.Run());
    dividing.script((state, step) -> IntStream.rangeClosed(0, 1_000)
      .forEach(key -> state.items.put(key, itemWithCode(1_000 - key))));
    assertInstanceOf(IndexFailedException.class,
      dividing.leader.evaluate(new ScriptedService.Run()).bug().orElseThrow().cause());
    dividing.leader.machine.endBatch();

    IndexStatus status = dividing.leader.machine.maintainIndexes(() -> false);
    assertTrue(status.behind());
    assertEquals(Optional.empty(), status.problem());
  }

  private static Item itemWithCode(int code) {
    return new Item(Optional.of(code), 0, List.of(), Map.of());
  }

  private void commit(Consumer<State> writes) {
    service.script((state, step) -> writes.accept(state));
    assertEquals(Optional.empty(), follower.apply(leader.commit(new ScriptedService.Run())).rejection());
  }

  private void playBuilds(int builds) {
    for (int build = 0; build < builds; build++) {
      discard();
      maintain(leader, Integer.MAX_VALUE);
      fill();
      Buffer snapshot = follower.snapshot();
      for (Replica<State> server : List.of(leader, follower)) {
        maintain(server.restore(snapshot), someBuildSteps());
      }
      roundsWithoutLookups = stride == LARGE_STRIDE ? 0 : random.nextInt(10, 40);
      play(30);
      compareAllServers();
    }
  }

  private void play(int rounds) {
    for (int round = 0; round < rounds; round++, roundsWithoutLookups--) {
      int action = random.nextInt(22);
      if (action < 11 && (inFlight.isEmpty() || leader.machine.hasUncommittedWrites())) {
        evaluate();
      } else if (action < 16 && !inFlight.isEmpty()) {
        follower.apply(leader.apply(inFlight.remove()));
      } else if (action == 16) {
        discard();
      } else if (action == 17) {
        discard();
        Replica<State> former = leader;
        leader = follower;
        follower = former;
      } else if (action == 18 || action == 19) {
        maintain(random.nextBoolean() ? leader : follower, someBuildSteps());
      } else if (roundsWithoutLookups <= 0) {
        int server = random.nextInt(3);
        compareOn(server == 0 ? leader : server == 1 ? follower : follower.restored());
      }
    }
  }

  private void discard() {
    inFlight.clear();
    leader.machine.discardUncommitted();
  }

  /**
   * Returns a random number of build steps. The indexes are built one after the other, so the steps may end within any
   * index.
   */
  private int someBuildSteps() {
    return random.nextInt(2 + stride / 2);
  }

  private IndexStatus maintain(Replica<State> server, int buildSteps) {
    int[] left = {buildSteps};
    IndexStatus status = server.machine.maintainIndexes(() -> left[0]-- > 0);
    assertEquals(Optional.empty(), status.problem());
    return status;
  }

  /** Adds the entries that lie between the frequently written keys, since earlier commands may have removed them. */
  private void fill() {
    for (int part = 0; part < KEYS; part++) {
      int first = part * stride;
      commit(state -> IntStream.range(first + 1, first + stride).forEach(key -> {
        state.items.computeIfAbsent(key, absent -> new Item(Optional.of(CODES + key), key, List.of(key), Map.of()));
        state.plain.putIfAbsent(key, key);
      }));
    }
  }

  private void compareAllServers() {
    List<Replica<State>> servers = List.of(leader, follower, follower.restored());
    for (Replica<State> server : servers) {
      // a query hides or undoes the uncommitted writes, which may leave more entries to index than one call can handle
      service.read(server, state -> "");
      maintain(server, Integer.MAX_VALUE);
      assertEquals(IndexStatus.READY, maintain(server, 0));
      assertTrue(compareOn(server), "an index that is ready has rejected a query");
    }
    assertEquals(1, servers.stream().map(Replica::settledHeapBytes).distinct().count(), "the estimates differ");
  }

  /** Returns false if the query was rejected. */
  private boolean compareOn(Replica<State> server) {
    try {
      service.read(server, state -> {
        compareAll(state);
        return "";
      });
      return true;
    } catch (RejectedException rejected) {
      assertWaitsForIndex(rejected);
      return false;
    }
  }

  private void assertWaitsForIndex(RejectedException rejected) {
    assertEquals(OverloadCause.INDEX, rejected.overloadCause());
    assertEquals(LARGE_STRIDE, stride, "a request must finish the index of a small map itself");
  }

  private void evaluate(Consumer<State> writes) {
    service.script((state, step) -> writes.accept(state));
    inFlight.add(leader.evaluate(new ScriptedService.Run()));
    leader.machine.endBatch();
  }

  private void evaluate() {
    boolean aborts = random.nextInt(6) == 0;
    service.script((state, step) -> {
      for (int left = 1 + random.nextInt(maxWrites); left > 0; left--) {
        write(state);
        if (roundsWithoutLookups <= 0 && random.nextInt(stride == 1 ? 3 : 20) == 0) {
          compareAll(state);
        }
      }
      List<Integer> codes = state.items.values().stream().flatMap(item -> item.code.stream()).toList();
      hasDuplicate = Set.copyOf(codes).size() < codes.size();
      if (aborts) {
        throw new CommandFailedException("aborted");
      }
    });
    CommandHandlerOutcome outcome = leader.evaluate(new ScriptedService.Run());
    leader.machine.endBatch();
    outcome.bug().ifPresent(bug -> fail(bug.cause()));
    if (outcome.rejection().isPresent()) {
      assertWaitsForIndex(outcome.rejection().get());
      return;
    }
    assertEquals(aborts ? Optional.of("") : Optional.of(Index.DUPLICATE + "code").filter(any -> hasDuplicate),
      outcome.refusal().map(CommandFailedException::code));
    inFlight.add(outcome);
  }

  private int frequentKey() {
    return stride * random.nextInt(keys);
  }

  private int small() {
    return random.nextInt(6);
  }

  private Item newItem() {
    return new Item(Optional.of(random.nextInt(CODES)).filter(any -> random.nextBoolean()), small(),
      new ArrayList<>(List.of(small(), small())), new HashMap<>(Map.of(small(), new HashSet<>(Set.of(small())))));
  }

  private void write(State state) {
    int key = frequentKey();
    Item item = state.items.get(key);
    Item other = state.items.get(frequentKey());
    if (random.nextInt(12) == 0) {
      writeRange(state, key);
      return;
    }
    switch (item == null || other == null ? random.nextInt(5) : random.nextInt(16)) {
      case 0, 1, 2 -> state.items.put(key, newItem());
      case 3 -> state.plain.put(key, small());
      case 4 -> Optional.ofNullable(state.attic.remove(key)).ifPresent(old -> state.items.put(key, old));
      case 5 -> state.attic.put(key, state.items.remove(key));
      case 6, 7 -> item.tags.add(small());
      case 8 -> item.tags.clear();
      case 9, 10 -> item.marks.computeIfAbsent(small(), first -> new HashSet<>()).add(small());
      case 11 -> state.items.put(key, new Item(item.code, small(), item.tags, item.marks));
      case 12 -> state.items.put(frequentKey(), state.items.remove(key));
      case 13 -> List.copyOf(other.marks.keySet()).forEach(each -> item.marks.put(each, other.marks.remove(each)));
      case 14 -> BY_TAG.find(state, small()).entries().forEach(entry -> state.items.remove(entry.key()));
      default -> (random.nextBoolean() ? state.plain : random.nextBoolean() ? state.items : item.marks).clear();
    }
  }

  /** Also changes the entries at which a build has paused. */
  private void writeRange(State state, int first) {
    int end = first + stride * random.nextInt(1, KEYS);
    int offset = small();
    switch (random.nextInt(4)) {
      case 0 -> state.items.subMap(first, end).clear();
      case 1 -> state.plain.keySet().removeIf(key -> key >= first && key < end);
      case 2 -> state.plain.replaceAll((key, value) -> value + 1);
      default -> state.items.subMap(first, first + stride).values().forEach(item -> item.tags.add(offset));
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
                           Function<V, List<Integer>> keysOf) {
    int low = random.nextInt(8) - 2;
    int high = random.nextInt(4) == 0 ? 30 : small();
    boolean inclusive = random.nextBoolean();
    boolean descending = random.nextBoolean();
    Comparator<IndexRange.Entry<Integer, Integer, V>> ascending = Comparator
      .<IndexRange.Entry<Integer, Integer, V>, Integer>comparing(IndexRange.Entry::indexKey)
      .thenComparing(IndexRange.Entry::key);
    Comparator<IndexRange.Entry<Integer, Integer, V>> order = descending ? ascending.reversed() : ascending;
    // look up before scanning the map, so that a rejected lookup costs no scan
    List<List<Integer>> found = index.all(state).entries()
      .map(entry -> List.of(entry.indexKey(), entry.key())).toList();
    List<IndexRange.Entry<Integer, Integer, V>> all = map.entrySet().stream()
      .flatMap(entry -> keysOf.apply(entry.getValue()).stream().distinct()
        .map(key -> new IndexRange.Entry<>(key, entry.getKey(), entry.getValue())))
      .sorted(ascending).toList();
    assertEquals(all.stream().map(entry -> List.of(entry.indexKey(), entry.key())).toList(), found);
    List<IndexRange.Entry<Integer, Integer, V>> scanned = all.stream()
      .filter(entry -> entry.indexKey() >= low && entry.indexKey() < high + (inclusive ? 1 : 0)).sorted(order).toList();
    IndexRange<Integer, Integer, V> range = index.all(state).from(low, true).to(high, inclusive);
    range = descending ? range.descending() : range;
    assertEquals(scanned, range.entries().toList());
    assertEquals(scanned.size(), range.count());
    assertEquals(scanned.stream().map(IndexRange.Entry::indexKey).distinct().toList(), range.keys().toList());
    IndexRange.Entry<Integer, Integer, V> last = new IndexRange.Entry<>(small(), frequentKey(), null);
    assertEquals(scanned.stream().filter(entry -> order.compare(entry, last) > 0).toList(),
      range.after(last.indexKey(), last.key()).entries().toList());
  }
}
