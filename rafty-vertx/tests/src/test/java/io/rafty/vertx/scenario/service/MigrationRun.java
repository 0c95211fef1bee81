package io.rafty.vertx.scenario.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One deployment adds a consumer and a random migration, which changes each kind of field and emits events for only a
 * few elements. The migration fails at random elements until it is released, and every field is queried and changed
 * during each of these pauses. Servers restart and the leader changes meanwhile.
 */
final class MigrationRun {

  private static final String LOCKS = "a migration locks its source, its new fields and what it has modified";
  private static final String ONCE = "a migration visits each element once";
  private static final String NEW_CONSUMER = "a new consumer gets exactly the events of the new code";

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final int DEPLOYMENTS_PER_SEED = 4;
  /** Enough elements for several migration steps of the initial size. */
  private static final int ELEMENTS = 500;
  private static final int PAUSES = 4;
  /** A failed migration is retried after 10 s. */
  private static final long RETRY_MILLIS = 12_000;

  enum Field { SOURCE, MAP, NESTED_SET, DEEP_CELL, LIST, QUEUE, CELL, NEW_MAP }

  record Counter(Cell<Integer> value) {
  }

  record Data(Map<Integer, Integer> source, Map<Integer, Integer> map, Map<Integer, Set<Integer>> sets,
              Map<Integer, List<Counter>> counters, List<Integer> list, Deque<Integer> queue, Cell<Integer> cell) {
  }

  record OldState(Data data) {
  }

  record State(Data data, @Since(1) Map<Integer, Integer> newMap) {
  }

  record Fill() implements Command<Void> {
  }

  record Increment(Field field, boolean emits) implements Command<Void> {
  }

  record Count(Field field) implements Query<Integer> {
  }

  private static final Service<OldState, String> OLD = Service.create("fields", OldState.class, String.class)
    .command(Fill.class, (state, fill, step) -> {
      IntStream.range(0, ELEMENTS).forEach(element -> state.data.source.put(element, 0));
      state.data.sets.put(0, new TreeSet<>());
      state.data.counters.put(0, new ArrayList<>(List.of(new Counter(Cell.of(0)))));
      step.emit("before the deployment");
      return null;
    });

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final Service<State, String> service;
  /** The elements for which the migration increments each field. */
  private final Map<Field, NavigableSet<Integer>> plan = new EnumMap<>(Field.class);
  private final NavigableSet<Integer> emittingElements;
  private final Map<Field, Integer> acknowledged = new EnumMap<>(Field.class);
  private final List<String> emitted = new ArrayList<>();
  private final List<String> consumed = new ArrayList<>();
  private final Set<String> consumedKeys = new TreeSet<>();
  /** The migration throws for this element. */
  private int failingElement;

  private MigrationRun(long seed) {
    cluster = SimCluster.of(seed).unwrapped();
    random = cluster.world().split("migration");
    for (Field field : Field.values()) {
      plan.put(field, someElements(random.nextInt(3)));
    }
    emittingElements = someElements(random.nextInt(6));
    service = Service.create("fields", State.class, String.class)
      .migration(1, state -> state.data.source.entrySet(), this::migrate)
      .consumer("mail", (event, key) -> Future.succeededFuture(consumedKeys.add(key) && consumed.add(event)))
      .query(Count.class, (state, count, now) -> count(state, count.field))
      .command(Increment.class, (state, increment, step) -> {
        increment(state, increment.field);
        if (increment.emits) {
          step.emit("command " + increment.field);
        }
        return null;
      });
  }

  /** Plays a seed; throws a {@link Violation} if a promise is broken. */
  static void run(long seed) {
    new SplittableRandom(seed).longs(DEPLOYMENTS_PER_SEED).forEach(each -> new MigrationRun(each).play());
  }

  /** Picks random elements. Prefers the first elements, because the first step also creates the new collections. */
  private NavigableSet<Integer> someElements(int count) {
    NavigableSet<Integer> elements = new TreeSet<>();
    while (elements.size() < count) {
      elements.add(random.nextInt(random.nextInt(3) == 0 ? 3 : ELEMENTS));
    }
    return elements;
  }

  private void migrate(State state, Map.Entry<Integer, Integer> element, Step<String> step) {
    int number = element.getKey();
    plan.forEach((field, elements) -> {
      if (elements.contains(number) && field == Field.SOURCE) {
        element.setValue(element.getValue() + 1);
      } else if (elements.contains(number)) {
        increment(state, field);
      }
    });
    if (emittingElements.contains(number)) {
      step.emit("element " + number);
    }
    if (number == failingElement) {
      throw new IllegalStateException("planned");
    }
  }

  private static void increment(State state, Field field) {
    Data data = state.data;
    switch (field) {
      case SOURCE -> data.source.merge(0, 1, Integer::sum);
      case MAP -> data.map.put(data.map.size(), 0);
      case NESTED_SET -> data.sets.get(0).add(data.sets.get(0).size());
      case DEEP_CELL -> data.counters.get(0).get(0).value.update(count -> count + 1);
      case LIST -> data.list.add(0);
      case QUEUE -> data.queue.addFirst(0);
      case CELL -> data.cell.update(count -> count + 1);
      default -> state.newMap.put(state.newMap.size(), 0);
    }
  }

  private static int count(State state, Field field) {
    Data data = state.data;
    return switch (field) {
      case SOURCE -> data.source.values().stream().mapToInt(Integer::intValue).sum();
      case MAP -> data.map.size();
      case NESTED_SET -> data.sets.get(0).size();
      case DEEP_CELL -> data.counters.get(0).get(0).value.get();
      case LIST -> data.list.size();
      case QUEUE -> data.queue.size();
      case CELL -> data.cell.get();
      case NEW_MAP -> state.newMap.size();
    };
  }

  private void play() {
    cluster.machines(OLD::newMachine).start("a", "b", "c").run(5_000);
    cluster.await(OLD.on(any().node()).request(new Fill()));
    NavigableSet<Integer> pauses = someElements(PAUSES);
    failingElement = pauses.first();
    cluster.machines(service::newMachine).servers().forEach(this::restart);
    pauses.add(ELEMENTS);
    for (int pause : pauses) {
      int previous = pause == pauses.first() ? 0 : failingElement;
      emittingElements.subSet(previous, pause).forEach(element -> emitted.add("element " + element));
      failingElement = pause;
      cluster.run(RETRY_MILLIS);
      disturb();
      for (Field field : Field.values()) {
        useField(field);
      }
    }
    cluster.run(2_000);
    demand(NEW_CONSUMER, consumed.equals(emitted), "it has got " + consumed + " instead of " + emitted);
  }

  private SimServer any() {
    return cluster.server(IDS.get(random.nextInt(IDS.size())));
  }

  private void restart(SimServer server) {
    if (random.nextBoolean()) {
      cluster.await(server.node().snapshot()).close();
    }
    server.kill();
    server.start();
    cluster.run(3_000);
  }

  private void disturb() {
    switch (random.nextInt(3)) {
      case 0 -> restart(any());
      case 1 -> {
        cluster.leader().orElseThrow().node().transferLeadership(any().id());
        cluster.run(3_000);
      }
      default -> { }
    }
  }

  private void useField(Field field) {
    boolean migrating = failingElement < ELEMENTS;
    int migrated = plan.get(field).headSet(failingElement).size();
    boolean locked = migrating && (migrated > 0 || field == Field.NEW_MAP);
    ServiceNode<String> node = service.on(any().node());
    Future<Integer> count = node.read(new Count(field));
    if (succeeds(count, !locked, "a query of " + field)) {
      int expected = migrated + acknowledged.getOrDefault(field, 0);
      demand(ONCE, count.result() == expected, field + " counts " + count.result() + " instead of " + expected);
    }
    Increment increment = new Increment(field, random.nextInt(8) == 0);
    if (succeeds(node.request(increment), !locked && !(migrating && field == Field.SOURCE), increment.toString())) {
      acknowledged.merge(field, 1, Integer::sum);
      if (increment.emits) {
        emitted.add("command " + field);
      }
    }
  }

  private boolean succeeds(Future<?> request, boolean expected, String what) {
    cluster.runUntil("a response", 30_000, request::isComplete);
    boolean locked = request.cause() instanceof RejectedException rejected
      && rejected.overloadCause().equals(OverloadCause.MIGRATION);
    demand(LOCKS, expected ? request.succeeded() : locked, "before element " + failingElement + " of the plan " + plan
      + ", " + what + " has " + (request.succeeded() ? "succeeded" : "failed with " + request.cause()));
    return expected;
  }

  private static void demand(String invariant, boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(invariant, otherwise);
    }
  }
}
