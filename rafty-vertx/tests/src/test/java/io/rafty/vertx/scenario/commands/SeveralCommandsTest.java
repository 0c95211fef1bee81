package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Depth;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceCall;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Requests with an idempotency key send several commands, to one group or to two. They are interrupted anywhere, and
 * retried on any server under faults. The state must be that of a model in which each request has run once.
 */
@Simulated
class SeveralCommandsTest {

  private static final int REQUESTS = 30;
  private static final int STEPS = 250;
  private static final int REFUSED = -1;
  /** Each request may buy this many pieces of an article. */
  private static final int LIMIT = 2;

  record Shop(Map<String, Integer> sold) {
  }

  record Buy(String article) implements Command<Integer> {
  }

  record Sold() implements Query<Map<String, Integer>> {
  }

  private record Item(int group, Buy command) {
  }

  /** A route sends its items one after the other, or all at once. It may repeat an item that has failed. */
  private record Request(String scope, String key, List<Item> items, boolean atOnce, boolean repeats) {
  }

  private static final Service<Shop, Void> SHOP = Service.create("shop", Shop.class)
    .command(Buy.class, (shop, buy, _) -> {
      int pieces = shop.sold.merge(buy.article, 1, Integer::sum);
      if (pieces > LIMIT) {
        throw new CommandFailedException("SOLD_OUT", "no more pieces");
      }
      return pieces;
    })
    .query(Sold.class, (shop, _, _) -> shop.sold);

  private final List<SimCluster> groups = new ArrayList<>();
  private final Set<Request> finished = new HashSet<>();
  private final List<String> faults = new ArrayList<>();
  private RandomGenerator random;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(3, 12, 300));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachCommandOfARequestIsAppliedOnce(int seed) {
    random = new SplittableRandom(seed);
    for (int group = 0; group <= seed % 2; group++) {
      SimCluster cluster = SimCluster.of(2L * seed + group).unwrapped().machines(SHOP::newMachine)
        .limits(options -> options.setSessionTimeout(600_000).setRequestTimeout(1_500).setMaxPendingRequests(4));
      if (seed % 3 == 0) {
        cluster.previousRelease().add("1");
      }
      groups.add(cluster.start("1", "2", "3"));
    }
    run(5_000);
    List<Request> requests = IntStream.range(0, REQUESTS).mapToObj(this::newRequest).toList();
    int upgradeAt = random.nextInt(STEPS);
    for (int step = 0; step < STEPS; step++) {
      if (step == upgradeAt) {
        groups.forEach(group -> group.previousRelease().upgradeAll());
      }
      for (int burst = random.nextInt(1, 6); burst > 0; burst--) {
        Request request = requests.get(random.nextInt(1 + step * REQUESTS / STEPS));
        attempt(request, random.nextBoolean() ? request.items.size() : random.nextInt(request.items.size()));
      }
      fault(groups.get(random.nextInt(groups.size())));
      run(random.nextInt(30));
    }
    groups.forEach(SimCluster::heal);
    run(10_000);
    finished.clear();
    for (Request request : requests) {
      attempt(request, request.items.size());
      run(100);
    }

    assertEquals(List.of(), faults);
    assertTrue(finished.containsAll(requests), "each request succeeds once the faults have ended");
    for (int group = 0; group < groups.size(); group++) {
      Map<String, Integer> model = new HashMap<>();
      int own = group;
      requests.forEach(request -> request.items.stream().filter(item -> item.group == own)
        .forEach(item -> model.merge(item.command.article, 1, (pieces, _) -> Math.min(LIMIT, pieces + 1))));
      assertEquals(model, groups.get(group).await(SHOP.on(groups.get(group).server("1").node()).read(new Sold())));
    }
  }

  /** Two callers use the same keys. Most requests have equal commands, and some of those are refused. */
  private Request newRequest(int number) {
    List<Item> items = IntStream.range(0, random.nextInt(1, 8))
      .mapToObj(_ -> new Item(random.nextInt(groups.size()), new Buy(number + "/" + random.nextInt(2)))).toList();
    return new Request("caller " + number % 2, "key-" + number / 2, items, random.nextInt(3) == 0,
      random.nextBoolean());
  }

  /** Runs the route on a random server, until it has sent that many of its items. */
  private void attempt(Request request, int items) {
    ServiceCall call = ServiceCall.create(request.scope, Map.of(IdempotencyKey.HEADER, request.key)::get);
    String server = String.valueOf(random.nextInt(1, 4));
    List<ServiceNode<Void>> nodes = groups.stream().map(group -> SHOP.on(group.server(server).node())).toList();
    List<Future<Integer>> outcomes = new ArrayList<>();
    for (Item item : request.items.subList(0, items)) {
      ServiceNode<Void> node = nodes.get(item.group);
      int repetitions = request.repeats && !request.atOnce ? 2 : 0;
      outcomes.add(request.atOnce || outcomes.isEmpty() ? buy(node, call, item, repetitions)
        : outcomes.getLast().compose(_ -> buy(node, call, item, repetitions)));
    }
    for (int position = 0; position < items; position++) {
      check(request, position, outcomes.get(position));
    }
    if (items == request.items.size()) {
      Future.all(outcomes).onSuccess(_ -> finished.add(request));
    }
  }

  private static Future<Integer> buy(ServiceNode<Void> node, ServiceCall call, Item item, int repetitions) {
    return node.request(call, item.command).recover(failure -> failure instanceof CommandFailedException
      ? Future.succeededFuture(REFUSED)
      : repetitions > 0 ? buy(node, call, item, repetitions - 1) : Future.failedFuture(failure));
  }

  /** Each attempt must get the result of the model, or fail for a reason that a retry can cure. */
  private void check(Request request, int position, Future<Integer> outcome) {
    Item item = request.items.get(position);
    long pieces = request.items.subList(0, position + 1).stream().filter(item::equals).count();
    outcome.onComplete((result, failure) -> {
      boolean isTransient = failure instanceof UnknownOutcomeException
        || (failure instanceof RejectedException why && why.reason() != RejectedException.Reason.KEY_REUSED);
      if (failure == null ? result != (pieces > LIMIT ? REFUSED : pieces) : !isTransient) {
        faults.add("item " + position + " of " + request + ": " + (failure == null ? result : failure));
      }
    });
  }

  private void fault(SimCluster group) {
    SimServer server = group.server(String.valueOf(random.nextInt(1, 4)));
    switch (random.nextInt(40)) {
      case 0 -> group.isolate(server.id());
      case 1 -> group.leader().ifPresent(leader -> leader.node().transferLeadership(server.id()));
      case 2 -> {
        server.crash();
        server.start();
      }
      case 3, 4 -> group.heal();
      default -> { }
    }
  }

  /** The groups have separate clocks, so they take turns in small steps. */
  private void run(int millis) {
    for (int left = millis; left > 0; left -= 5) {
      groups.forEach(group -> group.run(5));
    }
  }
}
