package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.benchmarks.load.Batch;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.load.Workload;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Step;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A typical small service: each command updates a record in a map, emits an event, and returns the record. */
public final class ShopService implements Workload {

  public static final String SUBJECT = "Service.create";
  public static final String SUBJECT_OF_BASELINE = SUBJECT + Baseline.SUFFIX;

  /** A command for each item. */
  public static final List<Restock> COMMANDS = IntStream.range(0, 1_000)
    .mapToObj(item -> new Restock("sku-" + item, "A thing with an ordinary name", 3)).toList();

  public record Item(String name, long stock) {
  }

  public record Shop(Map<String, Item> items) {
  }

  public record Restock(String sku, String name, long amount) implements Command<Item> {
  }

  public record Restocked(String sku, long stock) {
  }

  public record GetItem(String sku) implements Query<Item> {
  }

  public record FirstItems(int count) implements Query<List<Item>> {
  }

  private final Service<Shop, Restocked> service;
  private final VerticleCluster cluster;

  /** Starts a cluster, and creates the items. */
  public ShopService(Setup setup) throws InterruptedException {
    this(setup, UnaryOperator.identity());
  }

  /** The same for a service with additions, such as a consumer. */
  public ShopService(Setup setup, UnaryOperator<Service<Shop, Restocked>> additions) throws InterruptedException {
    service = additions.apply(Service.create("shop", Shop.class, Restocked.class)
      .command(Restock.class, ShopService::restock)
      .query(GetItem.class, (shop, query, now) -> Objects.requireNonNull(shop.items().get(query.sku())))
      .query(FirstItems.class, (shop, query, now) -> shop.items().values().stream().limit(query.count()).toList()));
    cluster = VerticleCluster.start(setup, service::newMachine);
    ServiceNode<Restocked> leader = service.on(cluster.leader().node());
    Iterator<Restock> commands = COMMANDS.iterator();
    Batch.fill(answer -> RaftyContender.tell(leader.request(commands.next()), answer), COMMANDS.size());
  }

  private static Item restock(Shop shop, Restock command, Step<Restocked> step) {
    Item item = shop.items().merge(command.sku(), new Item(command.name(), command.amount()),
      (old, added) -> new Item(added.name(), old.stock() + added.stock()));
    step.emit(new Restocked(command.sku(), item.stock()));
    return item;
  }

  public static Restock randomCommand() {
    return COMMANDS.get(ThreadLocalRandom.current().nextInt(COMMANDS.size()));
  }

  public VerticleCluster cluster() {
    return cluster;
  }

  public ServiceNode<Restocked> on(VerticleCluster.Server server) {
    return service.on(server.node());
  }

  /** Restocks or reads random items. */
  @Override
  public Request request(Work work) throws InterruptedException {
    return cluster.request(work, server -> {
      ServiceNode<Restocked> shop = on(server);
      return work.isRead() ? () -> shop.read(new GetItem(randomCommand().sku())) : () -> shop.request(randomCommand());
    });
  }
}
