package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.vertx.core.buffer.Buffer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the collections of a state with {@code TreeMap}, {@code TreeSet} and {@code ArrayList}: the result of each
 * call, and the keys and values on each server. Different keys may compare as equal, and constructors normalize or
 * throw.
 */
@Tag("full")
class RandomKeysTest {

  /**
   * Simulates the passing of time. While this flag is set, the constructor of a value rejects a third of the stored
   * values.
   */
  private static final ThreadLocal<Boolean> EXPIRED = ThreadLocal.withInitial(() -> false);

  /** Equality respects the case, but the order does not. */
  record Name(String text) implements Comparable<Name> {

    Name {
      text = text.strip();
      if (text.isEmpty()) {
        throw new Invalid();
      }
    }

    @Override
    public int compareTo(Name other) {
      return text.compareToIgnoreCase(other.text);
    }
  }

  /** Ordered by its id only. */
  record Job(int id, int attempts) implements Comparable<Job> {

    @Override
    public int compareTo(Job other) {
      return Integer.compare(id, other.id);
    }
  }

  record Folder(String label, int number, NavigableSet<Name> tags, NavigableMap<Job, Integer> jobs) {

    Folder {
      label = label.toLowerCase(Locale.ROOT);
      if (number < 0 || (EXPIRED.get() && number % 3 == 0)) {
        throw new Invalid();
      }
    }
  }

  /** The padding fills more than a chunk, so that a snapshot reaches the other fields only after further commands. */
  record State(List<String> padding, NavigableMap<Name, Folder> folders, NavigableMap<BigDecimal, Integer> prices,
               NavigableSet<Job> jobs, List<Integer> numbers, List<Folder> history) {
  }

  record Groups(List<Set<Name>> all) {
  }

  record Change(long seed) implements Command<List<String>> {
  }

  record Pad(int count) implements Command<Void> {
  }

  private static final class Invalid extends RuntimeException {
  }

  private static final Service<State, Void> SERVICE = Service.create("keys", State.class)
    .command(Pad.class, (state, pad, step) -> {
      state.padding.clear();
      state.padding.addAll(Collections.nCopies(pad.count, "x".repeat(500)));
      return null;
    })
    .command(Change.class, (state, change, step) -> new Handler(state, change.seed).run());

  /** Makes the same calls to any state, and returns their results. */
  private static final class Handler {

    private final State state;
    private final RandomGenerator random;

    private Handler(State state, long seed) {
      this.state = state;
      this.random = new SplittableRandom(seed);
    }

    private List<String> run() {
      return IntStream.range(0, 1 + random.nextInt(8)).mapToObj(each -> String.valueOf(call())).toList();
    }

    private Object call() {
      return switch (random.nextInt(8)) {
        case 0, 1 -> onMap(state.folders, this::name, this::folder);
        case 2 -> onMap(state.prices, this::price, () -> random.nextInt(100));
        case 3 -> onSet(state.jobs, this::job);
        case 4 -> onList(state.numbers, () -> random.nextInt(100));
        case 5 -> onList(state.history, this::folder);
        case 6 -> inFolder(folder -> onMap(folder.jobs, this::job, () -> random.nextInt(100)));
        default -> inFolder(folder -> random.nextBoolean() ? folder.tags.add(name()) : folder.tags.remove(name()));
      };
    }

    private Object inFolder(Function<Folder, Object> call) {
      Folder folder = state.folders.get(name());
      return folder == null ? null : call.apply(folder);
    }

    private Name name() {
      char letter = (char) ((random.nextBoolean() ? 'a' : 'A') + random.nextInt(6));
      return new Name(random.nextInt(200) == 0 ? " " : " ".repeat(random.nextInt(2)) + letter);
    }

    private Job job() {
      return new Job(random.nextInt(8), random.nextInt(3));
    }

    private BigDecimal price() {
      return BigDecimal.valueOf(random.nextInt(6)).setScale(random.nextInt(3));
    }

    private Folder folder() {
      return new Folder(random.nextBoolean() ? "Inbox" : "SENT", random.nextInt(200) - 1,
        new TreeSet<>(List.of(name(), name())), new TreeMap<>(Collections.singletonMap(job(), 0)));
    }

    private <K, V> Object onMap(NavigableMap<K, V> whole, Supplier<K> keys, Supplier<V> values) {
      NavigableMap<K, V> map = random.nextInt(4) == 0 ? whole.descendingMap() : whole;
      K key = keys.get();
      return switch (random.nextInt(20)) {
        case 0, 1 -> map.remove(key);
        // remove the entry, and put its value back under the same key or under a random key
        case 2, 3 -> map.containsKey(key) ? map.put(random.nextBoolean() ? key : keys.get(), map.remove(key)) : null;
        case 4 -> map.putIfAbsent(key, values.get());
        case 5 -> map.computeIfAbsent(key, absent -> values.get());
        case 6 -> map.compute(key, (same, old) -> random.nextBoolean() ? null : values.get());
        case 7 -> map.merge(key, values.get(), (old, given) -> random.nextBoolean() ? old : given);
        case 8 -> map.replace(key, values.get());
        case 9 -> map.pollFirstEntry();
        case 10 -> map.ceilingEntry(key);
        case 11 -> map.tailMap(key, true).put(key, values.get());
        case 12 -> map.entrySet().removeIf(entry -> random.nextInt(5) == 0);
        case 13 -> {
          map.headMap(key, true).replaceAll((each, old) -> values.get());
          yield map;
        }
        case 14 -> cleared(random.nextInt(4) == 0 ? map.keySet() : map.headMap(key, random.nextBoolean()).keySet());
        default -> map.put(key, values.get());
      };
    }

    private <T> Object onSet(NavigableSet<T> whole, Supplier<T> elements) {
      NavigableSet<T> set = random.nextInt(4) == 0 ? whole.descendingSet() : whole;
      T element = elements.get();
      return switch (random.nextInt(14)) {
        case 0 -> set.remove(element);
        case 1, 2 -> set.remove(element) && set.add(element);
        case 3 -> set.pollLast();
        case 4 -> set.floor(element);
        case 5 -> set.removeAll(List.of(element, elements.get()));
        case 6 -> set.removeIf(each -> random.nextInt(5) == 0);
        case 7 -> cleared(random.nextInt(4) == 0 ? set : set.tailSet(element, random.nextBoolean()));
        case 8, 9 -> set.addAll(List.of(element, elements.get(), elements.get()));
        default -> set.add(element);
      };
    }

    private <T> Object onList(List<T> list, Supplier<T> elements) {
      int from = random.nextInt(list.size() + 1);
      int few = Math.min(list.size(), random.nextInt(6));
      return switch (random.nextInt(11)) {
        case 0 -> cleared(list.subList(0, random.nextBoolean() ? from : few));
        case 1 -> cleared(list.subList(random.nextBoolean() ? from : list.size() - few, list.size()));
        case 2 -> cleared(list.subList(from, from + random.nextInt(list.size() - from + 1)));
        case 3 -> IntStream.range(0, few).mapToObj(each -> list.remove(0)).toList();
        case 4 -> IntStream.range(0, few).mapToObj(each -> list.remove(list.size() - 1)).toList();
        case 5 -> {
          for (Iterator<T> each = list.listIterator(from); each.hasNext(); ) {
            each.next();
            if (random.nextInt(4) > 0) {
              each.remove();
            }
          }
          yield list.size();
        }
        default -> list.addAll(from,
          IntStream.range(0, random.nextInt(list == state.numbers ? 80 : 5)).mapToObj(each -> elements.get()).toList());
      };
    }

    private static List<?> cleared(Collection<?> range) {
      List<?> before = List.copyOf(range);
      range.clear();
      return before;
    }
  }

  private Replica<State> leader = new Replica<>(SERVICE);
  private final Replica<State> follower = new Replica<>(SERVICE);
  private State model = new State(List.of(), new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), List.of(), List.of());
  private RandomGenerator random;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(3, 10, 500));
  }

  @AfterEach
  void acceptAll() {
    EXPIRED.remove();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allServersEqualTheCollectionsOfTheJdk(int seed) {
    random = new SplittableRandom(seed);
    for (int round = 0; round < 8; round++) {
      // vary the padding, so that the first chunk ends at different places in the collections
      follower.apply(leader.commit(new Pad(60 + random.nextInt(8))));
      Buffer expected = follower.snapshot();
      List<CommandHandlerOutcome> since = new ArrayList<>();
      Buffer snapshot = leader.snapshotDuring(() ->
        IntStream.range(0, 1 + random.nextInt(4)).forEach(each -> since.addAll(batch())));
      assertEquals(expected.toString(), snapshot.toString(), "the snapshot has the state of its beginning");

      Replica<State> restored = new Replica<>(SERVICE).restore(snapshot);
      since.forEach(restored::apply);
      assertEqualsModel(restored);
      assertEqualsModel(new Replica<>(SERVICE).restore(replayedWhileExpired(snapshot, since)));
      assertFailsInsteadOfMerging();
      leader = random.nextBoolean() ? restored : leader;
    }
  }

  /** The snapshot of a server whose constructor has rejected some of the values. */
  private Buffer replayedWhileExpired(Buffer snapshot, List<CommandHandlerOutcome> entries) {
    boolean anyExpires = model.folders.values().stream().anyMatch(folder -> folder.number % 3 == 0)
      || model.history.stream().anyMatch(folder -> folder.number % 3 == 0);
    EXPIRED.set(true);
    Replica<State> server = new Replica<>(SERVICE).restore(snapshot);
    entries.forEach(server::apply);
    assertEquals(anyExpires, server.machine.findUnreadable(() -> true).found().isPresent());
    Buffer taken = server.snapshot();
    acceptAll();
    return taken;
  }

  /** A {@code HashSet} of random names must be stored if and only if a {@code TreeSet} would keep all of them. */
  private void assertFailsInsteadOfMerging() {
    Set<Name> names = new HashSet<>();
    random.ints(3, 0, 4).forEach(i -> names.add(new Name("" + (char) ((random.nextBoolean() ? 'a' : 'A') + i))));
    ScriptedService<Groups, Void> service = ScriptedService.of(Groups.class);
    if (service.attempt((state, step) -> state.all.add(names)).refusal().isPresent()) {
      assertTrue(new TreeSet<>(names).size() < names.size());
    } else {
      assertEquals(names, new HashSet<>(service.follower.state().all.get(0)));
    }
  }

  /** Returns the committed entries. Some batches are lost, as after an election. */
  private List<CommandHandlerOutcome> batch() {
    List<CommandHandlerOutcome> entries = new ArrayList<>();
    State next = model;
    for (int commands = 1 + random.nextInt(4); commands > 0; commands--) {
      Change change = new Change(random.nextLong());
      CommandHandlerOutcome outcome = leader.evaluate(change);
      entries.add(outcome);
      State changed = copy(next);
      try {
        List<String> results = new Handler(changed, change.seed).run();
        outcome.bug().ifPresent(bug -> {
          throw new AssertionError("only the service has failed", bug.cause());
        });
        assertEquals(results, SERVICE.resultOf(change).decode(outcome.result()));
        next = changed;
      } catch (Invalid planned) {
        assertEquals(Invalid.class, outcome.bug().orElseThrow().cause().getClass());
      }
    }
    leader.machine.discardUncommitted();
    assertEqualsModel(leader);
    if (random.nextInt(8) == 0) {
      return List.of();
    }
    model = next;
    entries.forEach(entry -> follower.apply(leader.apply(entry)));
    assertEqualsModel(leader);
    assertEqualsModel(follower);
    return entries;
  }

  private static State copy(State state) {
    NavigableMap<Name, Folder> folders = new TreeMap<>(state.folders);
    folders.replaceAll((name, folder) -> copy(folder));
    return new State(List.of(), folders, new TreeMap<>(state.prices), new TreeSet<>(state.jobs),
      new ArrayList<>(state.numbers), new ArrayList<>(state.history.stream().map(RandomKeysTest::copy).toList()));
  }

  private static Folder copy(Folder folder) {
    return new Folder(folder.label, folder.number, new TreeSet<>(folder.tags), new TreeMap<>(folder.jobs));
  }

  /**
   * Compares the states as strings, because the {@code equals} of a sorted collection accepts any key that compares as
   * equal.
   */
  private void assertEqualsModel(Replica<State> server) {
    assertEquals(copy(model).toString(), copy(server.state()).toString());
  }
}
