package io.rafty.vertx.benchmarks.bus;

import io.rafty.vertx.benchmarks.bus.NodeProcess.Order;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.benchmarks.machine.Network;
import io.rafty.vertx.benchmarks.machine.Usage;
import io.rafty.vertx.benchmarks.report.Results;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The processes of one cluster, at most one on each host of a network. */
public final class Fleet implements AutoCloseable {

  /** Many JVMs share few cores, which optimising compilers and parallel collectors would take. */
  public static final List<String> JVM =
    List.of("-Xms256m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private static final int FIRST_PORT = 17_700;
  private static final int POLL_MILLIS = 200;

  /** One {@link NodeProcess}. */
  final class Node {

    final int host;
    final Child process;
    private final Map<Long, CompletableFuture<Double>> open = new ConcurrentHashMap<>();

    private Node(int host, String... options) throws IOException {
      this.host = host;
      // The first node starts alone, and would wait half a minute for the others in its list.
      boolean alone = nodes.isEmpty() && !manager.equals(Manager.HAZELCAST);
      IntStream listed = alone ? IntStream.of(host) : IntStream.range(0, hosts);
      Stream<String> addresses = IntStream.concat(IntStream.of(host), listed)
        .mapToObj(each -> network.address(each) + ":" + (FIRST_PORT + each));
      process = Child.start(network.launcher(host), NodeProcess.class, jvm(options),
        Stream.concat(Stream.of(manager), addresses).toList(), this::heard);
    }

    private void heard(JsonObject said) {
      if (said.containsKey("arrived")) {
        ledger.arrived(said.getInteger("arrived"), host, System.nanoTime());
      } else if (said.containsKey("value")) {
        open.remove(said.getLong("id")).complete(said.getDouble("value"));
      } else {
        open.remove(said.getLong("id")).completeExceptionally(new IllegalStateException(said.getString("failure")));
      }
    }

    /** The event bus address that only this process consumes. */
    String address() {
      return "node." + process.pid();
    }

    CompletableFuture<Double> order(Order order, String address, int number) {
      long id = orders.incrementAndGet();
      CompletableFuture<Double> answer = new CompletableFuture<>();
      open.put(id, answer);
      process.tell(JsonObject.of("id", id, "order", order.name(), "address", address, "number", number));
      return answer;
    }

    /** Waits for the answer; NaN if the order fails, or takes too long. */
    double ask(Order order, String address, int number) {
      CompletableFuture<Double> answer = order(order, address, number);
      process.onExit().thenRun(() -> answer.completeExceptionally(new IllegalStateException("its process has ended")));
      return answer.orTimeout(patience, TimeUnit.SECONDS).exceptionally(failure -> {
        System.err.println(manager + ": " + order + " failed on host " + host + ": " + failure);
        return Double.NaN;
      }).join();
    }

    double ask(Order order) {
      return ask(order, "", 0);
    }

    void kill() {
      process.close();
      nodes.remove(this);
    }
  }

  final String manager;
  final int hosts;
  final Network network;
  final Ledger ledger = new Ledger();
  private final int patience;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final AtomicLong orders = new AtomicLong();
  /** A frozen process does not notice that its parent is gone. */
  private final Thread atExit = new Thread(() -> nodes.forEach(Node::kill));

  /** {@code patience} is the seconds that each step may take. */
  public Fleet(String manager, int hosts, int patience) {
    this.manager = manager;
    this.hosts = hosts;
    this.patience = patience;
    this.network = new Network(hosts);
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** The oldest first. */
  List<Node> nodes() {
    return List.copyOf(nodes);
  }

  /** The options of this manager's JVMs, and some more. */
  List<String> jvm(String... options) {
    return Stream.of(JVM, manager.equals(Manager.HAZELCAST) ? Manager.Hazelcast.JVM : List.<String>of(),
      List.of(options)).flatMap(List::stream).toList();
  }

  /** Starts a process, which has yet to join. */
  Node start(int host, String... options) throws IOException {
    Node node = new Node(host, options);
    nodes.add(node);
    return node;
  }

  /** Starts a cluster on the first hosts. */
  void found(int count) throws IOException, InterruptedException {
    for (int host = 0; host < count; host++) {
      if (Double.isNaN(start(host).ask(Order.JOIN))) {
        throw new IllegalStateException("the node on host " + host + " has not joined; " + Child.ADVICE);
      }
    }
    awaitReady();
  }

  Node leader() {
    return nodes.stream().filter(node -> node.ask(Order.LEADS) == 1).findFirst()
      .orElseThrow(() -> new IllegalStateException(manager + " has no leader; " + Child.ADVICE));
  }

  boolean allListAll() {
    return nodes.stream().allMatch(node -> node.ask(Order.NODES) == nodes.size());
  }

  /** Waits as a rolling update does: for the readiness of the newest node. */
  void awaitReady() throws InterruptedException {
    if (!eventually(() -> allListAll() && nodes.get(nodes.size() - 1).ask(Order.READY) == 1)) {
      throw new IllegalStateException(manager + " was not ready in " + patience + " s; " + Child.ADVICE);
    }
  }

  boolean eventually(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(patience);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        return false;
      }
      pass(POLL_MILLIS);
    }
    return true;
  }

  static void pass(long millis) throws InterruptedException {
    new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
  }

  void weigh(List<Node> some, String name, Results results) {
    some.forEach(node -> results.add(manager, "memory of " + name, Sample.of(Metric.HEAP, node.ask(Order.HEAP))
      .with(Metric.RESIDENT, Usage.residentMib(node.process.pid()))));
  }

  @Override
  public void close() {
    nodes.forEach(Node::kill);
    network.close();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
