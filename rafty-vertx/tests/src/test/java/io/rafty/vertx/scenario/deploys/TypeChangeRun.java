package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One run of {@link TypeChangeTableTest}: a server stores values in one or more places with one version, and restarts
 * with another.
 */
@SuppressWarnings("unchecked") // the types are compiled while the test runs
final class TypeChangeRun {

  /**
   * Where the changed type is used. For each place except the last two, each version has a state record that is named
   * after the place.
   */
  enum Place {
    STATE_RECORD, VALUE_RECORD, NESTED_COLLECTION, MAP_KEY, SET_ELEMENT, SEALED_INTERFACE, CELL, EVENT, TIMER;

    boolean isInState() {
      return this != EVENT && this != TIMER;
    }
  }

  record Store(int index) implements Command<Void> {
  }

  /** Changes the stored collections in place, so that the log refers to them. */
  record Touch() implements Command<Void> {
  }

  record Show() implements Query<String> {
  }

  record Unused(List<String> all) {
  }

  private static final int TIMER_MILLIS = 1_000;

  private final List<Place> places;
  private final boolean inSnapshot;
  private final SimCluster cluster = SimCluster.of(1).unwrapped().withUnfitCode();
  private final SimServer server = cluster.add("a", List.of("a"));
  /** The events and scheduled commands that have reached the application. */
  private final List<String> delivered = new ArrayList<>();
  private boolean consumerIsUp;
  private Service<Object, Object> service;

  TypeChangeRun(List<Place> places, boolean inSnapshot) {
    this.places = places;
    this.inSnapshot = inSnapshot;
  }

  /** The name of the state record for these places. For several places, it has a field with the name of each. */
  static String stateName(List<Place> places) {
    return String.join("_AND_", places.stream().filter(Place::isInState).map(Place::name).toList());
  }

  /** Returns false if the new version has refused to run on the old data. Fails if a value is lost or changed. */
  boolean keepsValues(Class<?> before, Class<?> after) {
    String where = places + (inSnapshot ? " in a snapshot" : " in the log");
    Service<Object, Object> previous = service(before);
    deploy(previous);
    List<?> values = valuesOf(before);
    IntStream.range(0, values.size()).forEach(i -> cluster.await(service.on(server.node()).request(new Store(i))));
    cluster.await(service.on(server.node()).request(new Touch()));
    if (isAlsoResult()) {
      values.forEach(value -> assertEquals(text(value), text(cluster.await(service.on(server.node())
        .request((Command<?>) wrap(before, "Echo", value)))), where + ", as a result"));
    }
    String expected = cluster.await(service.on(server.node()).read(new Show())) + places.stream()
      .filter(place -> !place.isInState()).flatMap(place -> values.stream())
      .map(value -> text(holder(before, value))).sorted().toList();
    if (inSnapshot) {
      cluster.await(server.node().snapshot()).close();
    }
    consumerIsUp = true;

    Service<Object, Object> next;
    try {
      next = service(after);
    } catch (IllegalArgumentException refusedAtDefinition) {
      return false;
    }
    deploy(next);
    boolean refused = observe().isEmpty() || conditions().contains("data-unreadable");
    // take a snapshot, because it would make any loss of values permanent
    Future<?> snapshot = server.node().snapshot().onSuccess(reader -> reader.close());
    cluster.runUntil("a snapshot or a refusal", 30_000, () -> snapshot.isComplete() || !server.running());
    if (!refused) {
      assertEquals(Optional.of(expected), observe(), where);
    }
    deploy(refused ? previous : next);
    assertEquals(Optional.of(expected), observe(), () -> where + ", after a restart: " + server.state().note());
    assertFalse(conditions().contains("schema-changed"), where);
    return !refused;
  }

  /** Among several places, a type that a command can carry is also returned as the result of a command. */
  private boolean isAlsoResult() {
    return places.size() > 1 && places.contains(Place.TIMER);
  }

  private boolean isPending() {
    return !places.stream().allMatch(Place::isInState);
  }

  private List<String> conditions() {
    return server.node().conditions().stream().map(NodeCondition::kind).toList();
  }

  private void deploy(Service<Object, Object> version) {
    if (server.running()) {
      server.kill();
    }
    service = version;
    cluster.machines(service::newMachine);
    server.start();
    cluster.run(600);
  }

  /** Returns the server's values as text, or empty if the server does not respond with them. */
  private Optional<String> observe() {
    cluster.run(isPending() ? 2 * TIMER_MILLIS : 0);
    Future<String> state = service.on(server.node()).read(new Show());
    cluster.runUntil("a response", 30_000, () -> state.isComplete() || !server.running());
    return Optional.ofNullable(state.result()).map(text -> text + delivered.stream().sorted().toList());
  }

  private Service<Object, Object> service(Class<?> version) {
    String stateName = stateName(places);
    Class<Object> state = (Class<Object>) (stateName.isEmpty() ? Unused.class : nested(version, stateName));
    Class<?> holder = nested(version, "Holder");
    Service<Object, Object> common = Service
      .create("table", state, (Class<Object>) (places.contains(Place.EVENT) ? holder : String.class))
      .query(Show.class, (own, show, now) -> text(own))
      .command(Store.class, (own, store, step) -> {
        places.forEach(place -> store(version, place, contentOf(place, own), store.index, step));
        return null;
      })
      .command(Touch.class, (own, touch, step) -> {
        places.stream().filter(place -> place.isInState() && place != Place.MAP_KEY && place != Place.SET_ELEMENT)
          .forEach(place -> touch(contentOf(place, own)));
        return null;
      });
    if (isAlsoResult()) {
      common = common.command((Class<Command<Object>>) nested(version, "Echo"),
        (own, echo, step) -> field(echo.getClass(), "value", echo));
    }
    if (places.contains(Place.TIMER)) {
      common = common.command((Class<Command<Void>>) holder, (own, command, step) -> {
        delivered.add(text(command));
        return null;
      });
    }
    return !places.contains(Place.EVENT) ? common : common.consumer("observer",
      (event, key) -> consumerIsUp ? Future.succeededFuture(delivered.add(text(event))) : Future.failedFuture("down"));
  }

  /** Returns the field of the state that holds the values of a place; null for events and timers. */
  private static Object contentOf(Place place, Object state) {
    if (!place.isInState()) {
      return null;
    }
    Object owner = state.getClass().getSimpleName().equals(place.name()) ? state
      : field(state.getClass(), place.name(), state);
    return field(owner.getClass(), "all", owner);
  }

  private static void store(Class<?> version, Place place, Object all, int index, Step<Object> step) {
    Object value = valuesOf(version).get(index);
    switch (place) {
      case STATE_RECORD -> fill(all, value);
      case VALUE_RECORD -> ((Map<Object, Object>) all).put(index, holder(version, value));
      case NESTED_COLLECTION -> ((List<Object>) all).add(new ArrayList<>(List.of(value)));
      case MAP_KEY -> {
        NavigableMap<Object, Object> map = (NavigableMap<Object, Object>) all;
        map.put(map.containsKey(value) ? map.floorKey(value) : value, index);
      }
      case SET_ELEMENT -> {
        NavigableSet<Object> set = (NavigableSet<Object>) all;
        set.add(set.contains(value) ? set.floor(value) : value);
      }
      case SEALED_INTERFACE -> ((List<Object>) all).add(holder(version, value));
      case CELL -> ((List<Object>) all).add(Cell.of(value));
      case EVENT -> step.emit(holder(version, value));
      case TIMER -> step.schedule("t" + index, Duration.ofMillis(TIMER_MILLIS), (Command<?>) holder(version, value));
    }
  }

  /** Creates the values anew, because two places must not share a collection. */
  private static List<?> valuesOf(Class<?> version) {
    return ((Supplier<List<?>>) field(version, "VALUES", version)).get();
  }

  private static void fill(Object target, Object source) {
    if (target instanceof Record) {
      fields(target).forEach((name, part) -> fill(part.orElseThrow(), fields(source).get(name).orElseThrow()));
    } else if (target instanceof Map) {
      ((Map<Object, Object>) target).putAll((Map<?, ?>) source);
    } else {
      ((Collection<Object>) target).addAll((Collection<?>) source);
    }
  }

  private void touch(Object value) {
    if (value instanceof Record) {
      fields(value).values().forEach(part -> part.ifPresent(this::touch));
    } else if (value instanceof Cell<?> cell) {
      touch(cell.get());
    } else if (value instanceof Map<?, ?> map) {
      map.values().forEach(this::touch);
    } else if (value instanceof Deque) {
      ((Deque<Object>) value).addFirst("first");
      ((Deque<Object>) value).addLast("last");
      ((Deque<Object>) value).removeLast();
    } else if (value instanceof Collection<?> elements) {
      elements.forEach(this::touch);
    }
  }

  /**
   * Converts a value to text. Equal values give the same text, whatever their types. A field with the name "added" is
   * left out.
   */
  private static String text(Object value) {
    if (value instanceof Record) {
      Map<String, Optional<Object>> fields = fields(value);
      fields.remove("added");
      return value.getClass().getSimpleName().replace('U', 'T') + text(fields);
    } else if (value instanceof Optional<?> optional) {
      return optional.map(TypeChangeRun::text).orElse("null");
    } else if (value instanceof Cell<?> cell) {
      return text(Optional.ofNullable(cell.get()));
    } else if (value instanceof Map<?, ?> map) {
      return text(map.entrySet());
    } else if (value instanceof Map.Entry<?, ?> entry) {
      return text(entry.getKey()) + "=" + text(entry.getValue());
    } else if (value instanceof Collection<?> elements) {
      Stream<String> texts = elements.stream().map(TypeChangeRun::text);
      return (value instanceof Set ? texts.sorted() : texts).toList().toString();
    }
    return value instanceof Number ? new BigDecimal(value.toString()).stripTrailingZeros().toPlainString()
      : value.toString();
  }

  private static Map<String, Optional<Object>> fields(Object record) {
    Map<String, Optional<Object>> fields = new TreeMap<>();
    Stream.of(record.getClass().getRecordComponents()).map(RecordComponent::getName)
      .forEach(name -> fields.put(name, Optional.ofNullable(field(record.getClass(), name, record))));
    return fields;
  }

  private static Class<?> nested(Class<?> version, String name) {
    return Stream.of(version.getDeclaredClasses()).filter(each -> each.getSimpleName().equals(name)).findFirst()
      .orElseThrow();
  }

  private static Object holder(Class<?> version, Object value) {
    return wrap(version, "Holder", value);
  }

  private static Object wrap(Class<?> version, String record, Object value) {
    Constructor<?> constructor = nested(version, record).getDeclaredConstructors()[0];
    try {
      return accessible(constructor).newInstance(value);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object field(Class<?> type, String name, Object owner) {
    try {
      return accessible(type.getDeclaredField(name)).get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static <T extends AccessibleObject> T accessible(T member) {
    member.setAccessible(true);
    return member;
  }
}
