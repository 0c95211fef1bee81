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

  /** The names of the subjects. */
  public static final String CREATE = "Service.create";
  public static final String OF = "Service.of";
  public static final String OF_BASELINE = OF + Baseline.SUFFIX;

  public static final List<String> SUBJECTS = List.of(CREATE, OF);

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

  /** Calls {@code Service.create} only for its own subject, because an old baseline lacks that method. */
  @SuppressWarnings("deprecation") // Service.of is measured, too
  static Service<Shop, Restocked> define(String subject) {
    Service<Shop, Restocked> empty = subject.equals(CREATE) ? Service.create("shop", Shop.class, Restocked.class)
      : Service.of("shop", Shop.class, Restocked.class);
    return empty.command(Restock.class, ShopService::restock);
  }

  private static Item restock(Shop shop, Restock command, Step<Restocked> step) {
    Item item = shop.items().merge(command.sku(), new Item(command.name(), command.amount()),
      (old, added) -> new Item(added.name(), old.stock() + added.stock()));
    step.emit(new Restocked(command.sku(), item.stock()));
    return item;
  }

  /** Starts a cluster, whose requests restock random items. */
  public static Workload start(String subject, Setup setup) throws InterruptedException {
    Service<Shop, Restocked> service = define(subject);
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
