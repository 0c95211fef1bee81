package io.rafty.vertx.release;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.service.StoredAs;
import io.rafty.vertx.service.ValueCodec;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Currency;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A transactional service with each kind of value, write and collection, timers, a consumer and a migration. An
 * instance is one deployment, and records the calls of its consumer and its migration on all servers. Released data
 * contains the names of these types and fields, so do not rename them.
 */
final class Warehouse {

  /** The number of elements that the migration visits. */
  static final long NUMBERS = 3_000;
  static final String CONSUMER = "mail";
  /** Except in {@link Stage#FIXED}, the consumer handles only the items whose names start with this prefix. */
  static final String FIRST = "first";

  /** The versions of the application, in the order of their deployment. */
  enum Stage {
    /** This version has no migration. */
    OLD,
    /** The migration fails at its last element. */
    STUCK,
    /** Neither the migration nor the consumer fails. */
    FIXED,
    /** Adds a migration whose version the cluster has passed, as the merge of an old branch would. */
    LATE
  }

  /** An event that the consumer has handled. */
  record Delivery(String name, String idempotencyKey) { }

  enum Size { SMALL, LARGE }

  sealed interface Origin { }

  record Bought(BigDecimal price, Currency currency, LocalDateTime on) implements Origin { }

  record Given(Optional<String> by) implements Origin { }

  record Place(String aisle, int shelf) { }

  record Pair<A, B>(A first, B second) { }

  record Item(@StoredAs("title") String name, short count, float weight, char grade, Size size, UUID tag,
              BigInteger serial, URI link, ZonedDateTime seen, byte[] picture, JsonObject extra, Origin origin,
              Pair<String, Long> pair, List<String> notes, Set<Place> places) { }

  record State(Map<String, Item> items, NavigableMap<Place, List<String>> shelves,
               Map<String, Map<Size, Set<Long>>> nested, Deque<String> recent, List<String> sorted, Set<String> holds,
               Map<Long, Long> numbers, Cell<Long> total, Cell<Optional<Instant>> last,
               @Since(1) Map<Long, Long> visits) { }

  record Stored(String name) { }

  record Put(Item item) implements Command<UUID> { }

  record Fill() implements Command<Void> { }

  record Hold(String name, Duration period) implements Command<Long> { }

  record Release(String name) implements Command<Void> { }

  record Contents(Map<String, Item> items, NavigableMap<Place, List<String>> shelves,
                  Map<String, Map<Size, Set<Long>>> nested, Deque<String> recent, List<String> sorted,
                  Set<String> holds, long total, Optional<Instant> last) { }

  record Read() implements Query<Contents> { }

  /** The map that the migration visits, and how often the migration has visited each of its keys. */
  record Progress(Map<Long, Long> numbers, Map<Long, Long> visits) { }

  record ReadProgress() implements Query<Progress> { }

  private final Stage stage;
  private final Service<State, Stored> service;
  private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
  private final Set<Long> visited = ConcurrentHashMap.newKeySet();

  Warehouse(Stage stage) {
    this.stage = stage;
    Service<State, Stored> old = Service.create("warehouse", State.class, Stored.class,
        ValueCodec.create(Currency.class, Currency::getCurrencyCode, Currency::getInstance))
      .command(Put.class, Warehouse::put)
      .command(Fill.class, Warehouse::fill)
      .command(Hold.class, Warehouse::hold)
      .command(Release.class, (state, release, step) -> {
        state.holds.remove(release.name);
        return null;
      })
      .query(Read.class, (state, read, now) -> new Contents(state.items, state.shelves, state.nested, state.recent,
        state.sorted, state.holds, state.total.get(), state.last.get()))
      .query(ReadProgress.class, (state, read, now) -> new Progress(state.numbers, state.visits))
      .consumer(CONSUMER, this::consume);
    this.service = switch (stage) {
      case OLD -> old;
      case STUCK, FIXED -> withMigration(old, 2);
      case LATE -> withMigration(withMigration(old, 1), 2);
    };
  }

  private Service<State, Stored> withMigration(Service<State, Stored> without, int version) {
    return without.migration(version, state -> state.numbers.keySet(), this::migrate);
  }

  private static UUID put(State state, Put put, Step<Stored> step) {
    Item item = put.item;
    state.items.put(item.name, item);
    state.items.get(item.name).notes.add(0, "stored");
    item.places.forEach(place -> state.shelves.computeIfAbsent(place, none -> new ArrayList<>()).add(item.name));
    state.nested.computeIfAbsent("all", none -> new HashMap<>()).computeIfAbsent(item.size, none -> new HashSet<>())
      .add(step.newId());
    Map<Size, Set<Long>> copy = new HashMap<>();
    state.nested.get("all").forEach((size, ids) -> copy.put(size, new HashSet<>(ids)));
    state.nested.put("copy of " + item.name, copy);
    List<String> moved = state.shelves.remove(state.shelves.firstKey());
    state.shelves.put(new Place("moved by " + item.name, 1), moved);
    state.recent.addFirst(item.name);
    if (state.recent.size() > 3) {
      state.recent.removeLast();
    }
    state.sorted.add(item.name);
    state.sorted.sort(Comparator.reverseOrder());
    state.total.set(state.total.get() + item.count);
    state.last.set(Optional.of(Instant.now()));
    step.emit(new Stored(item.name));
    return UUID.randomUUID();
  }

  private static Void fill(State state, Fill fill, Step<Stored> step) {
    state.numbers.put(-1L, -1L);
    state.numbers.clear();
    for (long number = 0; number < NUMBERS; number++) {
      state.numbers.put(number, number);
    }
    return null;
  }

  private static Long hold(State state, Hold hold, Step<Stored> step) {
    state.holds.add(hold.name);
    if (!state.items.containsKey(hold.name)) {
      throw new CommandFailedException(404, "NO_ITEM", "there is no " + hold.name);
    }
    step.schedule("hold " + hold.name, hold.period, new Release(hold.name));
    return step.newId();
  }

  private Future<Void> consume(Stored event, String idempotencyKey) {
    if (stage != Stage.FIXED && !event.name.startsWith(FIRST)) {
      return Future.failedFuture("the mail server is down");
    }
    deliveries.add(new Delivery(event.name, idempotencyKey));
    return Future.succeededFuture();
  }

  private void migrate(State state, Long number, Step<Stored> step) {
    visited.add(number);
    if (stage == Stage.STUCK && number == NUMBERS - 1) {
      throw new IllegalStateException("a bug in the migration");
    }
    state.visits.merge(number, 1L, Long::sum);
  }

  Service<State, Stored> service() {
    return service;
  }

  /** The handled events, without the repetitions that a leader change may cause. */
  List<Delivery> deliveries() {
    return deliveries.stream().distinct().toList();
  }

  /** The elements that were passed to the migration, including those of steps that were rolled back. */
  Set<Long> visited() {
    return Set.copyOf(visited);
  }

  /** Creates one server of this deployment. */
  RaftVerticle verticle(RaftOptions options) {
    return RaftVerticle.create(options, service.newMachine()).routes((router, node) -> {
      ServiceNode<Stored> warehouse = service.on(node);
      router.post("/put").handler(http -> warehouse.serveBody(http, Put.class));
      router.post("/hold").handler(http -> warehouse.serveBody(http, Hold.class));
      router.get("/all").handler(http -> warehouse.serve(http, new Read()));
    });
  }
}
