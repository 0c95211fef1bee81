package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.service.Depot.Area;
import io.rafty.vertx.service.Depot.Source;
import io.rafty.vertx.service.Depot.State;
import io.rafty.vertx.service.Depot.Task;
import io.rafty.vertx.service.Depot.Work;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Everything that the {@link Depot} replicates, in ordinary collections. Each transaction works on a copy, so the model
 * needs no undo.
 */
final class DepotModel {

  record Timer(long due, Work work) {

    static final Comparator<Timer> ORDER =
      Comparator.comparingLong(Timer::due).thenComparing(each -> each.work.timer());
  }

  /** A task that has begun. It has visited the positions up to {@code after}, and ends at {@code last}. */
  record Running(Task task, long after, long last, Set<Area> changed) {
  }

  /** An element of a task's source, and the key that the task's function gets for it. */
  private record Element(long position, int key) {
  }

  /** An event counts as the size of its JSON, which has two quotes, plus 100 bytes. */
  private static final int EVENT_OVERHEAD_BYTES = 102;
  private static final long POSITIONS_PER_ITEM = 1000;

  final State state;
  final Map<String, Timer> timers = new TreeMap<>();
  /** The timers that have ever been marked as failed. */
  final Set<Timer> marked = new HashSet<>();
  final List<String> events = new ArrayList<>();
  /** The number of the last event that each consumer has handled. */
  final Map<String, Integer> positions = new TreeMap<>();
  final Set<Integer> finished = new TreeSet<>();
  /** The backfills that were in the code of all servers when a version was reached. */
  private final Set<Integer> agreedBackfills = new TreeSet<>();
  Optional<Running> running = Optional.empty();
  int version;
  long lastId;

  DepotModel() {
    this(State.empty());
  }

  private DepotModel(State state) {
    this.state = state;
  }

  DepotModel copy() {
    DepotModel copy = new DepotModel(state.copy());
    copy.timers.putAll(timers);
    copy.marked.addAll(marked);
    copy.events.addAll(events);
    copy.positions.putAll(positions);
    copy.finished.addAll(finished);
    copy.agreedBackfills.addAll(agreedBackfills);
    copy.running = running;
    copy.version = version;
    copy.lastId = lastId;
    return copy;
  }

  void reach(DepotRelease release) {
    version = release.version();
    release.tasks().stream().filter(Task::isBackfill).forEach(task -> agreedBackfills.add(task.version()));
  }

  int handledByAll() {
    return positions.isEmpty() ? events.size() : Collections.min(positions.values());
  }

  /** The size of the events after this number. */
  long bytesAfter(int event) {
    return events.subList(event, events.size()).stream().mapToLong(each -> each.length() + EVENT_OVERHEAD_BYTES).sum();
  }

  boolean hasDuplicateCode() {
    return state.items().values().stream().map(Depot.Item::code).distinct().count() < state.items().size();
  }

  /** Returns the context of a handler that changes this model. */
  Depot.Context context(DepotRelease code, long now, boolean isScheduled) {
    return new Depot.Context() {
      @Override
      public long newId() {
        return ++lastId;
      }

      @Override
      public void emit(String event) {
        code.consumers().forEach(consumer -> positions.putIfAbsent(consumer, events.size()));
        events.add(event);
      }

      @Override
      public void schedule(long delayMillis, Work work) {
        timers.put(work.timer(), new Timer(now + Math.max(isScheduled ? 1 : 0, delayMillis), work));
      }

      @Override
      public void cancel(String timer) {
        timers.remove(timer);
      }

      @Override
      public List<Integer> withTag(int tag) {
        return state.items().keySet().stream().filter(key -> state.items().get(key).tags().contains(tag)).toList();
      }

      @Override
      public List<Integer> endedBackfills() {
        return code.tasks().stream().filter(Task::isBackfill).map(Task::version).filter(finished::contains).toList();
      }

      @Override
      public void spend(double share) {
        // the model has no clock
      }
    };
  }

  // Migrations and backfills

  private Stream<Task> unfinished(DepotRelease code) {
    return code.tasks().stream().filter(task -> task.version() <= version && !finished.contains(task.version()));
  }

  /** The task that is running or is next. */
  Optional<Task> current(DepotRelease code) {
    return running.map(Running::task).or(() -> unfinished(code).findFirst());
  }

  /** The current task, unless it is a backfill that a server may lack. */
  Optional<Task> runnable(DepotRelease code) {
    return current(code).filter(task -> !task.isBackfill() || agreedBackfills.contains(task.version()));
  }

  boolean hasMigrationWithLocks(DepotRelease code) {
    return unfinished(code).anyMatch(task -> !task.isBackfill());
  }

  /** The areas that a command or a query must not use. */
  private Set<Area> locked(DepotRelease code, boolean isQuery) {
    Set<Area> locked = EnumSet.noneOf(Area.class);
    running.filter(begun -> !begun.task.isBackfill()).ifPresent(begun -> locked.addAll(begun.changed));
    if (running.isPresent() || runnable(code).isEmpty()
      || unfinished(code).anyMatch(task -> hasElements(task.source().area))) {
      unfinished(code).filter(task -> !task.isBackfill() && !isQuery).forEach(task -> locked.add(task.source().area));
      unfinished(code).filter(DepotModel::fillsArchive).forEach(task -> locked.add(Area.ARCHIVE));
    }
    return locked;
  }

  private static boolean fillsArchive(Task task) {
    return !task.isBackfill() && task.version() == Depot.ARCHIVE_VERSION;
  }

  /** False until the archive's version is reached. Until then, a handler that writes to the archive is rejected. */
  boolean hasArchive() {
    return version >= Depot.ARCHIVE_VERSION;
  }

  /** Returns the cause for which a migration makes a command, timer or query wait; empty if it need not wait. */
  Optional<String> whyBlocked(DepotRelease code, Work work, boolean isQuery) {
    if (!hasArchive() && work.areas().contains(Area.ARCHIVE)
      && code.tasks().stream().anyMatch(DepotModel::fillsArchive)) {
      return Optional.of(OverloadCause.UPGRADE);
    }
    return Optional.of(OverloadCause.MIGRATION)
      .filter(any -> !Collections.disjoint(work.areas(), locked(code, isQuery)));
  }

  private boolean hasElements(Area area) {
    return area == Area.NOTES ? !state.notes().isEmpty() : !((Map<?, ?>) state.content(area)).isEmpty();
  }

  private List<Element> elements(Source source) {
    return switch (source) {
      case ITEMS -> state.items().keySet().stream().map(key -> new Element(key, key)).toList();
      case STOCK -> state.stock().keySet().stream().map(key -> new Element(key, key)).toList();
      case NOTES -> IntStream.range(0, state.notes().size())
        .mapToObj(at -> new Element(at, state.notes().get(at).hashCode())).toList();
      case TAGS -> state.items().entrySet().stream().flatMap(entry -> IntStream.range(0, entry.getValue().tags().size())
        .mapToObj(at -> new Element(entry.getKey() * POSITIONS_PER_ITEM + at,
          List.of(entry.getKey(), entry.getValue().tags().get(at)).hashCode()))).toList();
    };
  }

  /**
   * Repeats a step of a task. The library chooses only the size of a step: the model checks which elements the step has
   * visited, and whether it was right to end the task.
   */
  void step(Task task, List<Integer> visitedKeys, boolean hasEnded, Depot.Context context) {
    List<Element> all = elements(task.source());
    Running before = running.orElseGet(() ->
      new Running(task, -1, all.isEmpty() ? -1 : all.get(all.size() - 1).position, Set.of()));
    List<Element> rest = all.stream().filter(each -> each.position > before.after && each.position <= before.last)
      .toList();
    List<Element> visited = rest.subList(0, Math.min(rest.size(), visitedKeys.size()));
    assertEquals(visited.stream().map(Element::key).toList(), visitedKeys, () -> "the step after " + before);
    boolean isComplete = visited.size() == rest.size();
    // a step may end before items without tags, which the function never sees
    assertTrue(hasEnded == isComplete || (isComplete && task.source() == Source.TAGS),
      () -> "the step after " + before + (hasEnded ? " has ended its task too early" : " has not ended its task"));
    Set<Area> changed = new TreeSet<>(before.changed);
    visited.forEach(element -> changed.addAll(Depot.migrate(state, task, element.key, context)));
    long after = visited.isEmpty() ? before.after : visited.get(visited.size() - 1).position;
    running = hasEnded ? Optional.empty() : Optional.of(new Running(task, after, before.last, changed));
    if (hasEnded) {
      finished.add(task.version());
    }
  }
}
