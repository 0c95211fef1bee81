package io.rafty.vertx.benchmarks.features;

import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A shop with a consumer that only counts its events. */
public final class ConsumerLoads {

  private static final long POLL_MILLIS = 20;

  private final AtomicLong handled = new AtomicLong();
  private final ShopService shop;
  private volatile boolean completesLater;

  ConsumerLoads(Setup setup) throws InterruptedException {
    shop = new ShopService(setup, service -> service.consumer("count", (event, key) -> handle()));
  }

  private Future<?> handle() {
    if (completesLater) {
      return Future.future(done ->
        Vertx.currentContext().runOnContext(later -> done.complete(handled.incrementAndGet())));
    }
    handled.incrementAndGet();
    return Future.succeededFuture();
  }

  /** The consumer returns a completed future. */
  public Load completingAtOnce() {
    return duringCommands(false);
  }

  /** The consumer's future completes in a later task of the node's event loop, like that of a Vert.x client. */
  public Load completingLater() {
    return duringCommands(true);
  }

  /** Each step begins and ends without a backlog, so it counts only its own events, and does not slow the next step. */
  private Load duringCommands(boolean later) {
    return step -> {
      ServiceNode<?> leader = shop.on(shop.cluster().leader());
      awaitConsumer(leader);
      completesLater = later;
      long lastChange = RaftyContender.await(leader.lastChange());
      handled.set(0);
      Sample commands = step.measure(shop.request(step.work()), List.of());
      long handledInTime = handled.get();
      long written = RaftyContender.await(leader.lastChange()) - lastChange;
      completesLater = false;
      awaitConsumer(leader);
      return ofConsumer(commands, handledInTime, written);
    };
  }

  /** Turns the throughput of the commands into the offered rate, beside the rate of the consumer. */
  static Sample ofConsumer(Sample commands, long handled, long written) {
    double offered = commands.get(Metric.PER_SECOND);
    return commands.with(Metric.OFFERED, offered).with(Metric.PER_SECOND, offered * handled / written);
  }

  /** The parent process ends a step that takes too long. */
  private static void awaitConsumer(ServiceNode<?> leader) throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    while (!RaftyContender.await(leader.pendingEvents()).isEmpty()) {
      never.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}
