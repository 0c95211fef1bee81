package io.rafty.vertx.scenario;

import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.sim.Circumstances;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.Workload;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * A consumer that often fails or hangs, and a migration after a rolling upgrade, under crashes, partitions, leader
 * changes and snapshots. An operator skips some events whose calls hang. The service keeps hardly any events beyond
 * those that the consumer needs. Calls end at once or later, so failures and skips also occur in the middle of a run.
 */
public final class BackgroundRun {

  public static final String CONSUMED = "a consumer gets every event in order";
  public static final String ONE_CALL = "a consumer gets one call at a time";
  public static final String NO_REPEAT = "a server repeats no event that its consumer has handled";
  public static final String MIGRATED = "a migration visits each element once, unseen";

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final Network.Weather STORM = new Network.Weather(0.05, 0, 200, 8000, 0.01);
  private static final int OLD_ORDERS = 1500;
  private static final Duration CALL_LIMIT = Duration.ofMillis(500);

  record Shop(Map<Long, Long> orders, Cell<Long> events, @Since(1) Cell<Long> sum) {
  }

  record Fill() implements Command<Void> {
  }

  record Order(long amount, boolean later) implements Command<Void> {
  }

  record Ping() implements Command<Void> {
  }

  record Audit() implements Query<Totals> {
  }

  /**
   * From version 1 on, the stored {@code sum} must equal {@code ofOrders}, which the query computes from the orders.
   */
  record Totals(int version, long sum, long ofOrders, long events) {
  }

  /** A call of the consumer. */
  private record Call(long event, long beganAt, Promise<Void> outcome) {
  }

  private final SimCluster cluster;
  private final RandomGenerator dice;
  private final Service<Shop, Long> client = current();
  private final Map<Long, String> keys = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();
  private final List<Call> hanging = new ArrayList<>();
  /** The events that the consumer has handled, or that the operator has asked to skip. */
  private final Set<Long> finished = new HashSet<>();
  /** For the calls of each server, the last event whose call has succeeded at once. */
  private final Map<List<Call>, Long> handledAtOnce = new IdentityHashMap<>();
  /** This event and all earlier events are {@link #finished}. */
  private long handledUpTo;
  private int version;

  private BackgroundRun(long seed, Plant plant) {
    cluster = SimCluster.of(seed).plant(plant).unwrapped();
    // a planted bug is caught by a recorded seed, so runs with a planted bug must not change
    boolean erases = plant == Plant.NONE && cluster.world().split("erasure").nextInt(3) == 0;
    cluster.limits(options -> options.setTailBytes(0).setSnapshots(options.getSnapshots().setLogBytes(20_000))
      .setEraseWithin(erases ? 2_000 : 0));
    dice = cluster.world().split("background");
    cluster.machines(() -> service(version).newMachine());
  }

  /** Plays a seed; throws a {@link Violation} if a promise is broken. */
  public static void run(long seed, Plant plant) {
    new BackgroundRun(seed, plant).play();
  }

  record OldShop(Map<Long, Long> orders, Cell<Long> events) {
  }

  private Service<Shop, Long> current() {
    return Service.create("shop", Shop.class, Long.class)
      .command(Order.class, (shop, order, step) -> {
        shop.sum.update(sum -> sum + (order.later ? 0 : order.amount));
        return order(shop.orders, shop.events, order, step);
      })
      .command(Ping.class, (shop, ping, step) -> emit(shop.events, step))
      .query(Audit.class, (shop, audit, now) -> new Totals(now.version(), shop.sum.get(),
        shop.orders.values().stream().mapToLong(Long::longValue).sum(), shop.events.get()))
      .migration(1, shop -> shop.orders.values(), (shop, amount, step) -> {
        shop.sum.update(sum -> sum + amount);
        if (dice.nextInt(200) == 0) {
          throw new IllegalStateException("a sporadic bug");
        }
      });
  }

  private static Service<OldShop, Long> old() {
    return Service.create("shop", OldShop.class, Long.class)
      .command(Fill.class, (shop, fill, step) -> {
        LongStream.range(0, OLD_ORDERS).forEach(amount -> shop.orders.put(-amount, amount));
        return null;
      })
      .command(Order.class, (shop, order, step) -> order(shop.orders, shop.events, order, step))
      .command(Ping.class, (shop, ping, step) -> emit(shop.events, step));
  }

  private Service<?, Long> service(int ofVersion) {
    Service<?, Long> service = ofVersion == 0 ? old() : current();
    List<Call> callsOfServer = new ArrayList<>();
    return service.keepChanges(1000).consumer("mail", CALL_LIMIT, (event, key) -> consume(event, key, callsOfServer));
  }

  private static Void order(Map<Long, Long> orders, Cell<Long> events, Order order, Step<Long> step) {
    if (order.later) {
      step.schedule("order " + step.newId(), Duration.ofMillis(order.amount), new Order(order.amount, false));
      return null;
    }
    orders.put(step.newId(), order.amount);
    return emit(events, step);
  }

  private static Void emit(Cell<Long> events, Step<Long> step) {
    step.emit(events.update(count -> count + 1));
    return null;
  }

  private Future<?> consume(long event, String key, List<Call> callsOfServer) {
    Call call = new Call(event, cluster.world().millis(), Promise.promise());
    demand(event <= handledUpTo + 1, CONSUMED, "event " + event + " came after " + handledUpTo);
    demand(keys.computeIfAbsent(event, first -> key).equals(key) && key.endsWith(":" + event), CONSUMED,
      "event " + event + " has the key " + key);
    demand(event > handledAtOnce.getOrDefault(callsOfServer, 0L), NO_REPEAT, "event " + event + " came again");
    callsOfServer.removeIf(earlier -> mayBeOverlapped(earlier, call));
    demand(callsOfServer.isEmpty(), ONE_CALL, call + " overlaps with " + callsOfServer);
    // the calls that hang end during a later call, where they could be mistaken for that call
    hanging.forEach(earlier -> endSoon(earlier, dice.nextBoolean()));
    hanging.clear();
    if (dice.nextInt(8) == 0) {
      throw new IllegalStateException("the mail server is down");
    }
    callsOfServer.add(call);
    if (dice.nextBoolean()) {
      handledAtOnce.put(callsOfServer, event);
      finish(event);
      call.outcome.complete();
    } else if (dice.nextInt(8) > 0) {
      endSoon(call, dice.nextInt(8) == 0);
    } else {
      hanging.add(call);
      cluster.world().after(dice.nextInt(1_000_000), () -> skip(event));
    }
    return call.outcome.future();
  }

  /**
   * True if the earlier call has ended, was for an earlier event, or has exceeded its time limit. The check allows 1 ms
   * of rounding, because the servers' clocks count whole milliseconds.
   */
  private static boolean mayBeOverlapped(Call earlier, Call later) {
    return earlier.outcome.future().isComplete() || earlier.event < later.event
      || later.beganAt - earlier.beganAt >= CALL_LIMIT.toMillis() - 1;
  }

  private void endSoon(Call call, boolean fails) {
    cluster.world().after(dice.nextInt(20_000), () -> {
      if (fails) {
        call.outcome.fail("no response");
      } else {
        finish(call.event);
        call.outcome.complete();
      }
    });
  }

  /** Skips an event, even if it has been handled meanwhile. Skipping a handled event must have no effect. */
  private void skip(long event) {
    any().ifPresent(server -> {
      finish(event);
      client.on(server.node()).skipEvent("mail", event);
    });
  }

  private void finish(long event) {
    finished.add(event);
    while (finished.contains(handledUpTo + 1)) {
      handledUpTo++;
    }
  }

  private void play() {
    Circumstances circumstances = new Circumstances(cluster, Workload.CONSUMERS_AND_MIGRATIONS);
    cluster.start("a", "b", "c").run(5_000);
    cluster.await(old().on(cluster.server("a").node()).request(new Fill()));
    circumstances.begin();
    for (int round = 0; round < 120; round++) {
      if (round == 40) {
        version = 1;
        cluster.servers().stream().filter(SimServer::running).forEach(server -> {
          server.kill();
          server.start();
          act(500);
        });
      }
      if (dice.nextInt(round >= 40 && round < 50 ? 2 : 8) == 0) {
        fault();
      }
      act(200);
    }
    circumstances.end();
    cluster.run(120_000);
    Totals totals = cluster.await(client.on(cluster.server("a").node()).read(new Audit()));
    check(totals);
    demand(totals.version == 1 && totals.events > 50, "liveness", "the run has ended with " + totals);
    demand(handledUpTo == totals.events, CONSUMED, "it has handled " + handledUpTo + " of " + totals.events);
    if (!violations.isEmpty()) {
      throw violations.get(0);
    }
  }

  private Optional<SimServer> any() {
    return Optional.of(cluster.server(IDS.get(dice.nextInt(IDS.size())))).filter(SimServer::running);
  }

  private void act(int maxMillis) {
    for (int burst = 1 + dice.nextInt(3); burst > 0; burst--) {
      any().map(server -> client.on(server.node())).ifPresent(node -> {
        node.request(dice.nextBoolean() ? new Ping() : new Order(dice.nextInt(3000), dice.nextBoolean()));
        node.readLocal(new Audit()).onSuccess(this::check);
      });
      cluster.run(dice.nextInt(maxMillis) / 2);
    }
  }

  private void check(Totals totals) {
    demand(totals.version == 0 || totals.sum == totals.ofOrders, MIGRATED, "a query has seen " + totals);
  }

  private void fault() {
    Optional<SimServer> victim = cluster.leader().filter(leader -> dice.nextInt(4) > 0).or(this::any);
    switch (dice.nextInt(5)) {
      case 0 -> victim.ifPresent(SimServer::kill);
      case 1 -> victim.ifPresent(SimServer::crash);
      case 2 -> victim.ifPresent(server -> cluster.isolate(server.id()));
      case 3 -> cluster.network().weather(STORM);
      default -> victim.ifPresent(server -> server.node().transferLeadership(IDS.get(dice.nextInt(IDS.size()))));
    }
    for (int wait = dice.nextInt(10); wait > 0; wait--) {
      act(400);
    }
    cluster.heal();
    cluster.network().weather(Network.Weather.CALM);
    cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
  }

  /**
   * Records a violation unless the promise holds. Does not throw, because an exception within a consumer would only
   * cause a retry.
   */
  private void demand(boolean holds, String promise, String otherwise) {
    if (!holds) {
      violations.add(new Violation(promise, otherwise));
    }
  }
}
