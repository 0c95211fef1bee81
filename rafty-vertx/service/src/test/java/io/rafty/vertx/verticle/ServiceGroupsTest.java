package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups with {@link Service#create}, on real servers. */
class ServiceGroupsTest {

  record Counter(Cell<Long> count) {
  }

  record Add(long amount) implements Command<Long> {
  }

  private static final Service<Counter, Void> COUNTER = Service.create("counter", Counter.class)
    .command(Add.class, (counter, add, step) -> counter.count.update(count -> count + add.amount));

  @Test
  @Tag("full")
  void eachGroupKeepsItsOwnStateOverARestart(@TempDir Path folder) {
    Map<String, Long> amounts = Map.of("ones", 1L, "tens", 10L);
    try (GroupServers servers = new GroupServers(folder)) {
      for (long start = 1; start <= 2; start++) {
        List<String> deployments = deploy(servers, amounts.keySet(), COUNTER);
        for (String group : amounts.keySet()) {
          servers.awaitLeader(group);
          RaftNode node = servers.node(0, group).orElseThrow();
          assertEquals(start * amounts.get(group), await(COUNTER.on(node).request(new Add(amounts.get(group)))));
          await(await(node.snapshot()).close());
        }
        deployments.forEach(id -> await(servers.vertx.undeploy(id)));
      }
    }
  }

  record Prices(Map<Integer, Integer> cents) {
  }

  record Fill(int entries) implements Command<Void> {
  }

  record BackfilledSum() implements Query<Optional<Integer>> {
  }

  private static final Service<Prices, Void> PRICES = Service.create("prices", Prices.class)
    .command(Fill.class, (prices, fill, step) -> {
      IntStream.range(0, fill.entries).forEach(key -> prices.cents.put(key, 0));
      return null;
    });
  /** The backfill adds 1 to each value, so the values show how often each entry was visited. */
  private static final Service<Prices, Void> RAISED = PRICES
    .backfill(1, Prices::cents, (prices, entry, step) -> entry.setValue(entry.getValue() + 1))
    .query(BackfilledSum.class, (prices, sum, now) -> Service.isBackfilled(prices.cents, 1)
      ? prices.cents.values().stream().reduce(Integer::sum) : Optional.empty());

  @Test
  @Tag("full")
  void eachGroupRunsItsOwnBackfill(@TempDir Path folder) {
    Map<String, Integer> sizes = Map.of("small", 10, "large", 3000);
    try (GroupServers servers = new GroupServers(folder)) {
      List<String> deployments = deploy(servers, sizes.keySet(), PRICES);
      sizes.forEach((group, size) -> {
        servers.awaitLeader(group);
        answer(() -> PRICES.on(servers.node(0, group).orElseThrow()).request(new Fill(size)));
      });
      deployments.forEach(id -> await(servers.vertx.undeploy(id)));

      deploy(servers, sizes.keySet(), RAISED);
      sizes.forEach((group, size) -> {
        servers.awaitLeader(group);
        Supplier<Optional<Integer>> sum =
          () -> answer(() -> RAISED.on(servers.node(0, group).orElseThrow()).read(new BackfilledSum()));
        until("the backfill of " + group + " has ended", () -> sum.get().isPresent());
        assertEquals(Optional.of(size), sum.get());
      });
    }
  }

  private static List<String> deploy(GroupServers servers, Set<String> groups, Service<?, ?> service) {
    return groups.stream().flatMap(group -> servers.servers.stream()
      .map(server -> await(servers.vertx.deployVerticle(server.verticle(group, service.newMachine()))))).toList();
  }
}
