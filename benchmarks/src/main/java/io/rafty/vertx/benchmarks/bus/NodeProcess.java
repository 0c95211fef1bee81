package io.rafty.vertx.benchmarks.bus;

import io.rafty.vertx.benchmarks.machine.Child;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The process of one Vert.x node. It carries out orders, and reports each message that it receives. */
public final class NodeProcess {

  /** Each is answered with a number: the milliseconds that it took, unless stated. */
  enum Order {
    JOIN, CLOSE, CONSUME, CONSUME_ONCE, SEND, REGISTER_MANY, FILL_MAP, WATCH_LOOP,
    /** Starts Vert.x with a TCP server and no cluster. */
    START_ALONE,
    /** 1 or 0. */
    LEADS, READY,
    /** How many nodes this one lists. */
    NODES,
    /** MiB after a full collection. */
    HEAP,
    /** The longest wait for Raft's loop since this was last asked. */
    STALL
  }

  private static final int OUTSTANDING = 1_000;
  private static final int WATCH_MILLIS = 10;

  private final List<String> args;
  private final ExecutorService blocking = Executors.newCachedThreadPool();
  private final AtomicLong stall = new AtomicLong();
  private volatile Manager manager;
  private volatile Vertx vertx;

  private NodeProcess(List<String> args) {
    this.args = args;
  }

  /** Arguments: the name of the manager, this node's address, and the addresses of all. */
  public static void main(String[] args) {
    Child.obey(new NodeProcess(List.of(args))::obey);
  }

  private void obey(JsonObject order) {
    Future.succeededFuture().compose(begun -> perform(Order.valueOf(order.getString("order")),
      order.getString("address"), order.getInteger("number"))).onComplete((value, failure) -> Child.say(failure == null
      ? order.put("value", value) : order.put("failure", failure.toString())));
  }

  private Future<Number> perform(Order order, String address, int number) {
    return switch (order) {
      case JOIN -> timed(this::join);
      case START_ALONE -> timed(() -> Vertx.vertx().createNetServer().connectHandler(socket -> socket.close())
        .listen(0, "127.0.0.1"));
      case CLOSE -> timed(vertx::close);
      case CONSUME, CONSUME_ONCE -> timed(() -> consume(address, order == Order.CONSUME_ONCE));
      case SEND -> timed(() -> vertx.eventBus().sender(address).write(number));
      case REGISTER_MANY -> timed(() -> many(number, each -> consume(address + each, false)));
      case FILL_MAP -> timed(() -> vertx.sharedData().getAsyncMap(address)
        .compose(map -> many(number, key -> map.put(key, new byte[1_024]))));
      case WATCH_LOOP -> timed(this::watchLoop);
      case LEADS -> aside(() -> manager.leads() ? 1 : 0);
      case READY -> aside(() -> manager.ready() ? 1 : 0);
      case NODES -> aside(() -> manager.spi().getNodes().size());
      case HEAP -> aside(() -> {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / (double) (1 << 20);
      });
      case STALL -> Future.succeededFuture(stall.getAndSet(0) / 1e6);
    };
  }

  private static Future<Number> timed(Supplier<Future<?>> work) {
    long begin = System.nanoTime();
    return work.get().map(done -> (System.nanoTime() - begin) / 1e6);
  }

  private Future<Number> aside(Supplier<Number> work) {
    return Future.fromCompletionStage(CompletableFuture.supplyAsync(work, blocking));
  }

  private Future<?> join() {
    manager = Manager.create(args.get(0), args.get(1), args.subList(2, args.size()));
    return Vertx.builder().withClusterManager(manager.spi()).buildClustered().map(built -> vertx = built);
  }

  private Future<Void> consume(String address, boolean once) {
    MessageConsumer<Integer> consumer = vertx.eventBus().consumer(address);
    return consumer.handler(message -> {
      Child.say(JsonObject.of("arrived", message.body()));
      if (once) {
        consumer.unregister();
      }
    }).completion();
  }

  private static Future<?> many(int count, IntFunction<Future<Void>> step) {
    Future<?> all = Future.succeededFuture();
    for (int from = 0; from < count; from += OUTSTANDING) {
      IntStream some = IntStream.range(from, Math.min(count, from + OUTSTANDING));
      all = all.compose(before -> Future.all(some.mapToObj(step).toList()));
    }
    return all;
  }

  private Future<?> watchLoop() {
    Manager.Raft raft = (Manager.Raft) manager;
    raft.presence();
    // From answer to answer, so that a collection between two questions counts too.
    AtomicLong last = new AtomicLong(System.nanoTime());
    Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(() -> {
      raft.presence();
      long now = System.nanoTime();
      stall.accumulateAndGet(now - last.getAndSet(now) - TimeUnit.MILLISECONDS.toNanos(WATCH_MILLIS), Math::max);
    }, WATCH_MILLIS, WATCH_MILLIS, TimeUnit.MILLISECONDS);
    return Future.succeededFuture();
  }
}
