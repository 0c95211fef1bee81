package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Three simulated servers, and the releases of a shop. Each conversion appends its letter to every value of one map,
 * and the handlers append it too once its version is reached. So a value shows each conversion that it has missed, or
 * has had twice.
 */
final class MigrationDeploys {

  record Shop(Map<Long, String> prices, Map<Long, String> names) {
  }

  record Add(long first, int count) implements Command<Void> {
  }

  record Values() implements Query<List<List<String>>> {
  }

  /** A migration. Its letter is also its name, if it has a name. */
  record Conversion(int version, String letter, boolean ofPrices, boolean isNamed) {

    Conversion inVersion(int other) {
      return new Conversion(other, letter, ofPrices, isNamed);
    }
  }

  static final List<String> IDS = List.of("a", "b", "c");

  final SimCluster cluster;
  private final NoAlarm noAlarm = new NoAlarm();
  /** While true, each migration fails in the middle of its map. */
  boolean isStuck;
  /** How often a migration has been called for an element. */
  int migrationCalls;
  private long nextKey;

  MigrationDeploys(long seed) {
    cluster = SimCluster.of(seed).unwrapped().withUnfitCode().watch(noAlarm)
      .limits(options -> options.setSessionTimeout(600_000).setSnapshots(options.getSnapshots().setLogBytes(0)));
  }

  /** The code without migrations, with handlers that expect all of these conversions. */
  static Service<Shop, Void> handlers(List<Conversion> conversions) {
    return Service.create("shop", Shop.class)
      .command(Add.class, (shop, add, step) -> {
        List<Conversion> reached = conversions.stream().filter(each -> each.version <= step.version()).toList();
        LongStream.range(add.first, add.first + add.count).forEach(key -> {
          shop.prices.put(key, letters(reached, true));
          shop.names.put(key, letters(reached, false));
        });
        return null;
      })
      .query(Values.class, (shop, values, now) -> List.of(shop.prices.values().stream().distinct().toList(),
        shop.names.values().stream().distinct().toList()));
  }

  private static String letters(List<Conversion> conversions, boolean ofPrices) {
    return String.join("", conversions.stream().filter(each -> each.ofPrices == ofPrices).map(Conversion::letter)
      .toList());
  }

  Service<Shop, Void> with(Service<Shop, Void> code, List<Conversion> conversions) {
    Service<Shop, Void> service = code;
    for (Conversion each : conversions) {
      service = service.migration(each.version, each.isNamed ? each.letter : "",
        shop -> (each.ofPrices ? shop.prices : shop.names).entrySet(), (shop, entry, step) -> {
          migrationCalls++;
          if (isStuck && entry.getKey() > 0) {
            throw new IllegalStateException("planned");
          }
          entry.setValue(entry.getValue() + each.letter);
        });
    }
    return service;
  }

  Service<Shop, Void> release(Conversion... conversions) {
    return with(handlers(List.of(conversions)), List.of(conversions));
  }

  void start(Service<Shop, Void> release) {
    cluster.machines(release::newMachine).start("a", "b", "c").run(5_000);
    add(300);
  }

  SimServer leader() {
    cluster.runUntil("a leader", 60_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  Future<Void> tryAdd(int count) {
    nextKey += count;
    return handlers(List.of()).on(leader().node()).request(new Add(nextKey - count, count));
  }

  void add(int count) {
    cluster.await(tryAdd(count));
  }

  void restart(Service<Shop, Void> release, String id) {
    cluster.machines(release::newMachine);
    cluster.server(id).kill();
    cluster.server(id).start();
  }

  /** Restarts these servers at the same time. */
  void deploy(Service<Shop, Void> release, String... ids) {
    List.of(ids).forEach(id -> restart(release, id));
    cluster.run(8_000);
  }

  void roll(Service<Shop, Void> release) {
    IDS.forEach(id -> deploy(release, id));
  }

  void snapshot(String id) {
    cluster.await(cluster.server(id).node().snapshot()).close();
  }

  List<String> conditions(String id) {
    return cluster.server(id).node().conditions().stream().map(NodeCondition::kind).toList();
  }

  boolean hasStopped(String id) {
    return conditions(id).contains("state-machine-failed");
  }

  String note(String id) {
    return cluster.server(id).state().note();
  }

  ClusterStatus status() {
    return cluster.await(ClusterStatus.of(leader().node()));
  }

  static void assertContains(String text, String... parts) {
    assertTrue(List.of(parts).stream().allMatch(text::contains), text);
  }

  /** Asserts that all servers work, and that each value has had exactly these conversions, in this order. */
  void assertConverted(List<Conversion> conversions) {
    cluster.run(15_000);
    add(1);
    Function<Boolean, List<String>> expected = ofPrices -> List.of(letters(conversions, ofPrices));
    for (String id : IDS) {
      assertEquals(List.of(), conditions(id), () -> id + ": " + note(id));
      assertEquals(List.of(expected.apply(true), expected.apply(false)),
        cluster.await(handlers(List.of()).on(cluster.server(id).node()).read(new Values())), id);
    }
    noAlarm.check();
  }
}
