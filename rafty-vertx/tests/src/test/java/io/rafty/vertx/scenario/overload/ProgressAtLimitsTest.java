package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.SimulatedHeaps;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.service.internal.loop.WorkKind;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fills a cluster until a limit rejects its commands, and then builds the deadlock that a {@link WorkKind} names. The
 * work must end without an operator, also if the leader crashes. All work makes the state grow and emits events.
 */
@Simulated
@Tag("full")
class ProgressAtLimitsTest {

  private static final List<String> SERVERS = List.of("a", "b", "c");
  private static final long HEAP_BYTES = 32 << 20;
  private static final String LARGE = "x".repeat(20_000);
  /** Larger than a timer, so that a timer that stores this text makes the state grow. */
  private static final String RECEIPT = "r".repeat(600);
  private static final int ACCOUNTS = 5;
  private static final int FEW_TIMERS = 3;
  /** The events of this many timers exceed the allowance of timers at both limits for the backlog. */
  private static final int MANY_TIMERS = 150;
  private static final long TIMER_MILLIS = 300_000;
  private static final long PATIENCE_MILLIS = 600_000;

  private enum Limit {
    BACKLOG(OverloadCause.CONSUMER), SHARE(OverloadCause.CONSUMER), QUOTA(OverloadCause.QUOTA);

    private final String cause;

    Limit(String cause) {
      this.cause = cause;
    }
  }

  /** Each kind of work appends receipts to its own list. A migration locks the accounts. */
  record Shop(NavigableMap<Integer, String> accounts, NavigableMap<Integer, String> articles, List<String> ballast,
              List<String> ofTimers, List<String> ofMigrations, List<String> ofBackfills) {
  }

  /** {@code order} is 0 if the consumer has nothing to do. */
  record Event(long order, String text) {
  }

  record Prepare(int timers) implements Command<Void> {
  }

  record Place(boolean storesBallast) implements Command<Long> {
  }

  record Confirm(long order) implements Command<Void> {
  }

  record Expire() implements Command<Void> {
  }

  record CountExpired() implements Command<Integer> {
  }

  record DeleteBallast() implements Command<Void> {
  }

  record CountMigrated() implements Query<Integer> {
  }

  private static final Service<Shop, Event> SHOP = Service.create("shop", Shop.class, Event.class)
    .command(Prepare.class, (shop, prepare, step) -> {
      IntStream.range(0, ACCOUNTS).forEach(key -> shop.accounts.put(key, ""));
      shop.articles.putAll(shop.accounts);
      IntStream.range(0, prepare.timers)
        .forEach(each -> step.schedule("timer " + each, Duration.ofMillis(TIMER_MILLIS), new Expire()));
      return null;
    })
    .command(Place.class, (shop, place, step) -> {
      if (place.storesBallast) {
        shop.ballast.add(LARGE);
      }
      long order = step.newId();
      step.emit(new Event(order, place.storesBallast ? "" : LARGE));
      return order;
    })
    .command(Confirm.class, (shop, confirm, step) -> {
      shop.accounts.put(ACCOUNTS + (int) confirm.order, "confirmed");
      step.emit(new Event(0, ""));
      return null;
    })
    .command(Expire.class, (shop, expire, step) -> work(shop.ofTimers, step))
    .command(CountExpired.class, (shop, count, step) -> shop.ofTimers.size())
    .command(DeleteBallast.class, (shop, delete, step) -> {
      shop.ballast.clear();
      return null;
    })
    .query(CountMigrated.class, (shop, count, now) -> shop.ofMigrations.size() + shop.ofBackfills.size());

  private final SimulatedHeaps heaps = new SimulatedHeaps();
  private final Set<Long> placed = new TreeSet<>();
  private final Set<Long> confirmed = new TreeSet<>();
  private SimCluster cluster;
  private RandomGenerator random;
  private Service<Shop, Event> code;
  private boolean receiverWorks;

  private static Void work(List<String> receipts, Step<Event> step) {
    receipts.add(RECEIPT);
    step.emit(new Event(0, LARGE));
    return null;
  }

  static Stream<Arguments> runs() {
    return Stream.of(WorkKind.values()).flatMap(kind -> Stream.of(Limit.values())
      .flatMap(limit -> Depth.seeds(Depth.seedCount(1, 1, 10)).mapToObj(seed -> Arguments.of(kind, limit, seed))));
  }

  @ParameterizedTest
  @MethodSource("runs")
  void eachKindOfWorkEndsAtEachLimit(WorkKind kind, Limit limit, int seed) {
    start(limit, (seed * 100L + kind.ordinal()) * 10 + limit.ordinal());
    int timers = kind == WorkKind.TIMER ? FEW_TIMERS
      : kind == WorkKind.CONSUMER_COMMAND_BEHIND_TIMERS ? MANY_TIMERS : 0;
    assertTrue(ended(new Prepare(timers)).succeeded());
    fill(limit);

    // this is an expression, so that a new kind of work does not compile without its scenario
    Runnable scenario = switch (kind) {
      case COMMAND -> this::removeTheLimit;
      case TIMER -> () -> awaitTimers(timers);
      case CONSUMER_COMMAND -> this::awaitConsumer;
      case CONSUMER_COMMAND_BEHIND_TIMERS -> () -> {
        cluster.run(TIMER_MILLIS);
        awaitConsumer();
        awaitTimers(timers);
      };
      case MIGRATION -> () -> {
        deploy(withMigration(code, 1));
        awaitConsumer();
        awaitMigrated(ACCOUNTS);
      };
      case BACKFILL -> () -> {
        deploy(withBackfill(code));
        removeTheLimit();
        awaitMigrated(ACCOUNTS);
      };
      case BACKFILL_BEFORE_LOCKS -> () -> {
        deploy(withMigration(withBackfill(code), 2));
        awaitConsumer();
        awaitMigrated(2 * ACCOUNTS);
      };
    };
    scenario.run();
  }

  private static Service<Shop, Event> withMigration(Service<Shop, Event> service, int version) {
    return service.migration(version, shop -> shop.accounts.keySet(),
      (shop, key, step) -> work(shop.ofMigrations, step));
  }

  private static Service<Shop, Event> withBackfill(Service<Shop, Event> service) {
    return service.backfill(1, Shop::articles, (shop, article, step) -> work(shop.ofBackfills, step));
  }

  private void start(Limit limit, long seed) {
    SERVERS.forEach(id -> heaps.reset(id, HEAP_BYTES));
    code = (limit == Limit.BACKLOG ? SHOP.keepChanges(50_000) : SHOP).consumer("mail", (event, key) -> consume(event));
    cluster = SimCluster.of(seed).unwrapped().plant(heaps).machines(() -> code.newMachine()).limits(options -> options
      .setSessionTimeout(10 * PATIENCE_MILLIS).setMaxCommandBytes(1 << 20)
      .setMaxStateBytes(limit == Limit.QUOTA ? 1 << 20 : RaftOptions.DEFAULT_MAX_STATE_BYTES));
    random = cluster.world().split("limits");
    cluster.start("a", "b", "c").run(5_000);
  }

  private Future<?> consume(Event event) {
    if (!receiverWorks) {
      return Future.failedFuture("down");
    }
    return event.order == 0 ? Future.succeededFuture()
      : shop().request(new Confirm(event.order)).onSuccess(done -> confirmed.add(event.order));
  }

  private ServiceNode<Event> shop() {
    return code.on(cluster.leader()
      .orElseGet(() -> cluster.servers().stream().filter(SimServer::running).findFirst().orElseThrow()).node());
  }

  private <R> Future<R> ended(Command<R> command) {
    return ended(shop().request(command));
  }

  private <R> Future<R> ended(Future<R> request) {
    cluster.runUntil("a response", 60_000, request::isComplete);
    return request;
  }

  private void fill(Limit limit) {
    Future<Long> last;
    do {
      assertTrue(placed.size() < 1_000, "no limit stops the commands");
      last = ended(new Place(limit == Limit.QUOTA)).onSuccess(placed::add);
    } while (last.succeeded());
    assertEquals(limit.cause, assertInstanceOf(RejectedException.class, last.cause()).overloadCause());
  }

  private void deploy(Service<Shop, Event> release) {
    code = release;
    cluster.servers().forEach(this::restart);
    cluster.run(20_000);
  }

  private void restart(SimServer server) {
    server.kill();
    heaps.reset(server.id(), HEAP_BYTES);
    server.start();
    cluster.run(3_000);
  }

  private void await(String what, BooleanSupplier condition) {
    if (random.nextBoolean()) {
      cluster.run(random.nextInt(5_000));
      cluster.leader().ifPresent(this::restart);
    }
    for (long passed = 0; !condition.getAsBoolean(); passed += 1_000) {
      assertTrue(passed < PATIENCE_MILLIS, () -> "a deadlock prevents that " + what);
      cluster.run(1_000);
    }
  }

  private void awaitConsumer() {
    receiverWorks = true;
    await("the consumer confirms all orders", () -> confirmed.containsAll(placed));
  }

  /** Asks with a command, because a command must wait for the due timers that use the same collection. */
  private void awaitTimers(int timers) {
    await("all timers run", () -> Integer.valueOf(timers).equals(ended(new CountExpired()).result()));
  }

  private void awaitMigrated(int elements) {
    await("all elements are migrated",
      () -> Integer.valueOf(elements).equals(ended(shop().read(new CountMigrated())).result()));
  }

  /** Does what the application of a full cluster would do. Ordinary commands must then succeed again. */
  private void removeTheLimit() {
    await("data is deleted", () -> ended(new DeleteBallast()).succeeded());
    awaitConsumer();
    await("a command succeeds", () -> ended(new Place(true)).succeeded());
  }
}
