package io.rafty.vertx.kill;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A transactional service that makes each kind of write. Its changes depend only on the ids of its commands. It keeps
 * these ids in a journal, so the changes can be replayed on the JDK's collections. It is compiled against a release, so
 * it uses no other class of the tests.
 */
final class Catalog {

  static final String REJECTED = "REJECTED";

  private static final int NAMES = 7;
  private static final int SLOTS = 5;
  private static final int MAX_ELEMENTS = 24;
  /** Some timers outlast a restart, a leader change or a snapshot transfer. */
  private static final List<Duration> DELAYS = List.of(Duration.ZERO, Duration.ofMillis(300), Duration.ofSeconds(8));
  private static final long KEPT_EVENT_BYTES = 64 << 20;

  /** A key whose order ignores case, so that keys can be equivalent without being equal. */
  record Name(String text) implements Comparable<Name> {

    static Name lower(long number) {
      return new Name("name-" + number);
    }

    static Name upper(long number) {
      return new Name(lower(number).text.toUpperCase(Locale.ROOT));
    }

    @Override
    public int compareTo(Name other) {
      return text.compareToIgnoreCase(other.text);
    }
  }

  /** A key that the library compares field by field. */
  record Slot(String aisle, int shelf) {

    static Slot of(long number) {
      return new Slot("aisle-" + number % 2, (int) (number % SLOTS));
    }
  }

  record Box(long id, List<Long> items, Map<String, Set<Slot>> labels) { }

  /**
   * A command or timer that was applied.
   *
   * @param request the name of the request; empty for the timer of the command with that id
   * @param before the {@linkplain State#checksum checksum} of the state that the handler saw
   */
  record Entry(String request, long id, int before) { }

  /** In the fields {@code renamed…}, one command removes a key and puts an equivalent key, which then stays. */
  record State(List<Entry> journal, NavigableMap<Name, Long> owners, NavigableSet<Name> tags, Map<Slot, Box> boxes,
               Set<Slot> slots, Deque<Long> queue, List<Long> list, Cell<Long> total, Set<Long> timers,
               NavigableMap<Name, Long> renamedValues, NavigableMap<Name, List<Long>> renamedLists,
               NavigableSet<Name> renamedTags) {

    /** An empty state that consists of the JDK's collections. */
    static State plain() {
      return new State(new ArrayList<>(), new TreeMap<>(), new TreeSet<>(), new HashMap<>(), new HashSet<>(),
        new ArrayDeque<>(), new ArrayList<>(), Cell.of(0L), new HashSet<>(), new TreeMap<>(), new TreeMap<>(),
        new TreeSet<>());
    }

    /** The fields that do not keep growing, in a form that compares keys with {@code equals}. */
    List<Object> boundedFields() {
      return List.of(Map.copyOf(owners), Set.copyOf(tags), boxes, slots, List.copyOf(queue), list, total.get(), timers);
    }

    int checksum() {
      return boundedFields().hashCode();
    }
  }

  record Changed(long id) { }

  /** A command that returns its id. If {@code reject} is set, the command fails after making its changes. */
  record Change(String request, boolean reject) implements Command<Long> { }

  record Expire(long id) implements Command<Void> { }

  record All() implements Query<State> { }

  static final Service<State, Changed> SERVICE = Service.create("catalog", State.class, Changed.class)
    .keepChanges(KEPT_EVENT_BYTES)
    .command(Change.class, Catalog::handle)
    .command(Expire.class, (state, expire, step) -> {
      expire(state, expire.id);
      return null;
    })
    .query(All.class, (state, all, now) -> state);

  private Catalog() {
  }

  private static Long handle(State state, Change change, Step<Changed> step) {
    long id = step.newId();
    Set<Long> before = new HashSet<>(state.timers);
    change(state, change.request, id);
    if (state.timers.contains(id)) {
      step.schedule("timer " + id, DELAYS.get((int) (id % DELAYS.size())), new Expire(id));
    }
    before.stream().filter(timer -> !state.timers.contains(timer)).forEach(timer -> step.cancel("timer " + timer));
    step.emit(new Changed(id));
    if (change.reject) {
      throw new CommandFailedException(REJECTED, "the request " + change.request + " is rejected");
    }
    return id;
  }

  /** Makes the changes of the command with that id. */
  static void change(State state, String request, long id) {
    state.journal.add(new Entry(request, id, state.checksum()));
    changeKeys(state, id);
    renameKeys(state, id);
    changeBoxes(state, id);
    changeSequences(state, id);
    state.total.update(total -> total + id);
    if (id % 10 == 0) {
      state.timers.add(id);
    } else if (id % 40 == 1) {
      state.timers.remove(id - 1);
    }
  }

  /** Makes the changes of the timer that the command with that id has scheduled. */
  static void expire(State state, long id) {
    state.journal.add(new Entry("", id, state.checksum()));
    state.timers.remove(id);
    state.total.update(total -> total - id);
  }

  /** A put keeps an equivalent key that is present, so the stored case shows which command has inserted the key. */
  private static void changeKeys(State state, long id) {
    Name name = id % 2 == 0 ? Name.lower(id % NAMES) : Name.upper(id % NAMES);
    if (id % 97 == 0) {
      state.owners.subMap(Name.lower(1), Name.upper(NAMES - 2)).clear();
      state.tags.headSet(name).clear();
    } else if (id % 5 == 0) {
      state.owners.remove(name);
      state.tags.remove(name);
    } else {
      state.owners.put(name, id);
      state.tags.add(name);
    }
    if (!state.slots.remove(Slot.of(id / 3))) {
      state.slots.add(Slot.of(id / 3));
    }
  }

  private static void renameKeys(State state, long id) {
    long number = id / 16;
    Name lower = Name.lower(number);
    Name upper = Name.upper(number);
    if (id % 16 == 1) {
      state.renamedValues.put(lower, id);
      state.renamedLists.put(lower, new ArrayList<>(List.of(id)));
      state.renamedTags.add(lower);
    } else if (id % 16 == 2) {
      // the key changes its case, and the value stays the same for every second key
      state.renamedValues.put(upper, state.renamedValues.remove(lower) + number % 2);
      state.renamedLists.put(upper, state.renamedLists.remove(lower));
      state.renamedTags.remove(lower);
      state.renamedTags.add(upper);
    } else if (id % 16 == 3) {
      state.renamedLists.get(lower).add(id);
    }
  }

  /** Moves boxes and their collections, so that later commands change them in their new places. */
  private static void changeBoxes(State state, long id) {
    Slot slot = Slot.of(id);
    Box box = state.boxes.computeIfAbsent(slot, none -> new Box(id, new ArrayList<>(), new HashMap<>()));
    box.items.add(id);
    box.labels.computeIfAbsent("label-" + id % 3, none -> new HashSet<>()).add(Slot.of(id / 7));
    if (box.items.size() > MAX_ELEMENTS / 4) {
      box.items.subList(1, 4).clear();
    }
    if (id % 11 == 0) {
      state.boxes.put(Slot.of(id + 3), state.boxes.remove(slot));
    } else if (id % 13 == 0) {
      state.boxes.put(slot, new Box(id, box.items, new HashMap<>()));
      state.boxes.put(Slot.of(id + 1), new Box(id, new ArrayList<>(), box.labels));
    } else if (id % 17 == 0) {
      box.labels.put("moved", box.labels.remove("label-" + id % 3));
    }
  }

  private static void changeSequences(State state, long id) {
    if (id % 3 == 0) {
      state.queue.addFirst(id);
      state.list.add(state.list.size() / 2, id);
    } else {
      state.queue.addLast(id);
      state.list.add(id);
    }
    if (id % 211 == 0) {
      state.queue.clear();
    } else if (state.queue.size() > MAX_ELEMENTS) {
      state.queue.removeFirst();
      state.queue.removeLast();
      state.queue.removeIf(element -> element > id - 12 && element < id - 4);
    }
    if (state.list.size() > MAX_ELEMENTS) {
      // remove the first, middle or last third of the list
      int from = (int) (id / 8 % 3) * MAX_ELEMENTS / 3;
      state.list.subList(from, from + MAX_ELEMENTS / 3 + 1).clear();
      state.list.set(0, -id);
    }
  }
}
