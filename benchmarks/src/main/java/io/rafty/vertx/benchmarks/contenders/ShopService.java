package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.benchmarks.load.Workload;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Step;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** A typical small service: each command updates a record in a map, emits an event, and returns the record. */
public final class ShopService {

  public static final String SUBJECT = "Service.create";
  public static final String SUBJECT_OF_BASELINE = SUBJECT + Baseline.SUFFIX;

  private static final int ITEMS = 1_000;

  record Item(String name, long stock) {
  }

  record Shop(Map<String, Item> items) {
  }

  record Restock(String sku, String name, long amount) implements Command<Item> {
  }

  record Restocked(String sku, long stock) {
  }

  private ShopService() {
  }

  private static Item restock(Shop shop, Restock command, Step<Restocked> step) {
    Item item = shop.items().merge(command.sku(), new Item(command.name(), command.amount()),
      (old, added) -> new Item(added.name(), old.stock() + added.stock()));
    step.emit(new Restocked(command.sku(), item.stock()));
    return item;
  }

  /** Starts a cluster, whose requests restock random items. */
  public static Workload start(Setup setup) throws InterruptedException {
    Service<Shop, Restocked> service =
      Service.create("shop", Shop.class, Restocked.class).command(Restock.class, ShopService::restock);
    VerticleCluster cluster = VerticleCluster.start(setup, service::newMachine);
    List<Restock> commands = IntStream.range(0, ITEMS)
      .mapToObj(item -> new Restock("sku-" + item, "A thing with an ordinary name", 3)).toList();
    RandomGenerator random = new SplittableRandom(1);
    return work -> {
      ServiceNode<Restocked> shop = service.on(cluster.leader());
      return cluster.request(() -> shop.request(commands.get(random.nextInt(ITEMS))));
    };
  }
}
