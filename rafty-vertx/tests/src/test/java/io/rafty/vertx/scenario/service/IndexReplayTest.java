package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A server that starts with a long log builds its indexes after the replay, but does not postpone the build forever.
 */
@Simulated
@Tag("full")
class IndexReplayTest {

  record Shop(Map<Integer, Integer> prices) {
  }

  record Price(int first, int count, int cents) implements Command<Void> {
  }

  record Count(int cents) implements Query<Long> {
  }

  private static final int RECORDS = 17_000;
  private static final int LONG_LOG = 10_000;
  /** The number of unapplied entries above which a build waits. */
  private static final int LONG_REPLAY = 8192;
  private static final Service<Shop, Void> SHOP = Service.create("shop", Shop.class)
    .command(Price.class, (shop, price, step) -> {
      IntStream.range(price.first, price.first + price.count).forEach(each -> shop.prices.put(each, price.cents));
      return null;
    });

  private final Set<String> slow = new HashSet<>();
  private final SimCluster cluster =
    SimCluster.of(7).plant(new TinyPasses(slow::contains)).unwrapped().machines(SHOP::newMachine);
  private int calls;
  private final Index<Shop, Integer, Integer, Integer> byPrice = Index.on("price", Shop::prices, cents -> {
    calls++;
    return cents;
  });
  private final Service<Shop, Void> indexed =
    SHOP.index(byPrice).query(Count.class, (shop, count, now) -> byPrice.find(shop, count.cents).count());
  private SimServer leader;
  private SimServer follower;
  private int updates;

  @BeforeEach
  void restartAFollowerWithALongLog() {
    cluster.start("a", "b", "c").run(5_000);
    leader = cluster.leader().orElseThrow();
    follower = cluster.servers().stream().filter(server -> !server.equals(leader)).findFirst().orElseThrow();
    cluster.await(SHOP.on(leader.node()).request(new Price(0, RECORDS, 1)));
    cluster.run(1_000);
    cluster.await(follower.node().snapshot()).close();
    while (updates < LONG_LOG) {
      cluster.await(update(250));
    }
    cluster.run(1_000);
    follower.kill();
    slow.add(follower.id());
    cluster.machines(indexed::newMachine);
    cluster.await(follower.start());
  }

  private Future<?> update(int count) {
    return Future.all(IntStream.range(0, count)
      .mapToObj(each -> SHOP.on(leader.node()).request(new Price(updates++ % RECORDS, 1, 2))).toList());
  }

  private boolean isBuilding() {
    return follower.node().conditions().stream().anyMatch(condition -> condition.kind().equals("index-building"));
  }

  private long lag() {
    return leader.state().commitIndex() - follower.state().lastApplied();
  }

  @Test
  void theBuildWaitsForTheReplayAndEndsAlthoughTheFollowerAlwaysLags() {
    long logEnd = leader.state().commitIndex();
    for (int millis = 0; calls == 0 || isBuilding(); millis += 10) {
      assertTrue(isBuilding());
      assertTrue(calls == 0 || logEnd - follower.state().lastApplied() <= LONG_REPLAY, "the build has not waited");
      assertTrue(lag() > LONG_REPLAY, "the follower has caught up");
      assertTrue(millis < 20_000, "the build does not end");
      update(15);
      cluster.run(10);
    }
    cluster.runUntil("the follower has caught up", 120_000, () -> lag() == 0);
    assertEquals(Math.min(updates, RECORDS), cluster.await(indexed.on(follower.node()).read(new Count(2))));
  }

  @Test
  void aServerThatCannotReplayItsLogBuildsItsIndexesAnyway() {
    cluster.isolate(follower.id());
    assertTrue(follower.node().conditions().stream()
      .anyMatch(condition -> condition.detail().startsWith("building the indexes [price] once the log is replayed")));
    cluster.runUntil("the end of the build", 30_000, () -> !isBuilding());
    assertTrue(lag() > LONG_REPLAY, "the follower has replayed its log");
  }
}
