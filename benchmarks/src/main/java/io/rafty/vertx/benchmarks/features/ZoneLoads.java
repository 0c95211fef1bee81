package io.rafty.vertx.benchmarks.features;

import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.ServiceNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Commands at a fixed rate on a shop whose servers are in different zones. Only the commands are timed. */
public final class ZoneLoads {

  private static final int LIST_LENGTH = 20;

  private final ShopService shop;

  ZoneLoads(ShopService shop) {
    this.shop = shop;
  }

  public Load alone() {
    return Load.closing(shop);
  }

  public Load besideGets() {
    return beside(() -> new ShopService.GetItem(ShopService.randomCommand().sku()));
  }

  public Load besideLists() {
    return beside(() -> new ShopService.FirstItems(LIST_LENGTH));
  }

  /** The leader gets a query halfway between each two commands. */
  private Load beside(Supplier<Query<?>> queries) {
    return step -> {
      Executor halfway =
        CompletableFuture.delayedExecutor(500_000 / step.work().rate(), TimeUnit.MICROSECONDS, Runnable::run);
      ServiceNode<?> leader = shop.on(shop.cluster().leader());
      Request commands = shop.request(step.work());
      LongAdder failedQueries = new LongAdder();
      Sample sample = step.measure(answer -> {
        commands.make(answer);
        halfway.execute(() -> leader.read(queries.get()).onFailure(cause -> failedQueries.increment()));
      }, List.of());
      return sample.with(Metric.FAILURES, sample.get(Metric.FAILURES) + failedQueries.doubleValue());
    };
  }
}
