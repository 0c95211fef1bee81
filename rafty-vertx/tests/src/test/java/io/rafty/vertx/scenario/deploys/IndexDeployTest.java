package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.SlowPasses;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An index is added to a running cluster, and removed again. */
@Simulated
class IndexDeployTest {

  record Shop(Map<Integer, Integer> prices) {
  }

  record Fill(int first, int count) implements Command<Void> {
  }

  record Count(int price) implements Query<Long> {
  }

  /** The number of records. The default is small enough to keep the test quick. */
  private static final int RECORDS = Integer.getInteger("rafty.index.records", 100_000);
  private static final int PER_COMMAND = 20_000;
  private static final Index<Shop, Integer, Integer, Integer> BY_PRICE =
    Index.on("price", Shop::prices, cents -> cents);
  private static final Service<Shop, Void> OLD = Service.create("shop", Shop.class)
    .command(Fill.class, (shop, fill, step) -> {
      IntStream.range(fill.first, fill.first + fill.count).forEach(each -> shop.prices.put(each, each % 100));
      return null;
    });
  private static final Service<Shop, Void> NEW = OLD.index(BY_PRICE)
    .query(Count.class, (shop, count, now) -> BY_PRICE.find(shop, count.price).count());

  private final SimCluster cluster = SimCluster.of(7).plant(new SlowPasses()).unwrapped().machines(OLD::newMachine);
  private final List<Future<Void>> writes = new ArrayList<>();
  private boolean sawBuilding;

  private SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  private void fill() {
    cluster.start("a", "b", "c").run(5_000);
    for (int first = 0; first < RECORDS; first += PER_COMMAND) {
      cluster.await(OLD.on(leader().node()).request(new Fill(first, PER_COMMAND)));
    }
    cluster.servers().forEach(server -> cluster.await(server.node().snapshot()).close());
  }

  private static String building(SimServer server) {
    return server.node().conditions().stream().filter(condition -> condition.kind().equals("index-building"))
      .map(NodeCondition::detail).findFirst().orElse("");
  }

  private void deploy(Service<?, ?> service) {
    cluster.machines(service::newMachine);
    for (SimServer server : cluster.servers()) {
      if (server.equals(leader())) {
        cluster.await(server.node().transferLeadership(server.id().equals("a") ? "b" : "a"));
        cluster.run(500);
      }
      long term = leader().state().term();
      server.kill();
      server.start();
      for (int millis = 0; millis < 3_000; millis++) {
        if (millis % 100 == 0) {
          writes.add(OLD.on(leader().node()).request(new Fill(RECORDS + writes.size(), 1)));
        }
        cluster.run(1);
        sawBuilding |= server.running() && !building(server).isEmpty();
      }
      assertEquals("", building(server));
      assertEquals(term, leader().state().term());
    }
  }

  @Test
  @Tag("full")
  void aRollingDeployAddsAnIndexWithoutEntriesOrRejectionsAndCanBeRolledBack() {
    fill();
    long entries = leader().state().commitIndex();
    long term = leader().state().term();
    deploy(NEW);
    assertTrue(sawBuilding);
    assertTrue(writes.stream().allMatch(Future::succeeded));
    assertEquals(entries + writes.size() + leader().state().term() - term, leader().state().commitIndex());
    for (SimServer server : cluster.servers()) {
      assertEquals(RECORDS / 100 + 1, cluster.await(NEW.on(server.node()).read(new Count(7))));
    }
    deploy(OLD);
    assertTrue(writes.stream().allMatch(Future::succeeded));
  }

  @Test
  void buildingStopsAtTheQuotaAndIsReported() {
    fill();
    SimServer small = cluster.servers().stream().filter(server -> !server.equals(leader())).findFirst().orElseThrow();
    cluster.machines(NEW::newMachine);
    small.kill();
    small.options(options -> options.setMaxStateBytes(RECORDS * 40L));
    small.start();
    cluster.run(10_000);
    assertTrue(building(small).contains("has stopped"), building(small));
    Future<Long> count = NEW.on(small.node()).read(new Count(7));
    cluster.run(1_000);
    assertEquals(OverloadCause.INDEX, assertInstanceOf(RejectedException.class, count.cause()).overloadCause());
  }
}
