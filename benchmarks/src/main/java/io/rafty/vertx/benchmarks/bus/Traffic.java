package io.rafty.vertx.benchmarks.bus;

import io.rafty.vertx.benchmarks.bus.Fleet.Node;
import io.rafty.vertx.benchmarks.bus.Ledger.Kind;
import io.rafty.vertx.benchmarks.bus.NodeProcess.Order;
import io.rafty.vertx.benchmarks.machine.Child;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Makes the healthy nodes send numbered messages, at a rate that does not depend on their fate. */
final class Traffic implements AutoCloseable {

  private static final String SHARED = "service";

  private final Ledger ledger;
  private final List<Node> healthy = new CopyOnWriteArrayList<>();
  private final Random random = new Random(1);
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

  Traffic(Fleet fleet) {
    ledger = fleet.ledger;
    fleet.nodes().forEach(this::add);
    every(10, (from, to) -> send(Kind.SHARED, from, SHARED));
    every(10, (from, to) -> send(Kind.LIVE, from, to.address()));
    every(50, this::fresh);
  }

  void add(Node node) {
    if (Double.isNaN(node.ask(Order.CONSUME, SHARED, 0) + node.ask(Order.CONSUME, node.address(), 0))) {
      throw new IllegalStateException("the node on host " + node.host + " has no consumers; " + Child.ADVICE);
    }
    healthy.add(node);
  }

  /** From now on these nodes send nothing, and get only their share of the address that all consume. */
  void doom(List<Node> nodes) throws InterruptedException {
    healthy.removeAll(nodes);
    // for the messages that are on their way
    Fleet.pass(500);
  }

  void restore(List<Node> nodes) {
    healthy.addAll(nodes);
  }

  /** Sends from each of these nodes to each healthy one, and back. Returns the numbers of the messages. */
  List<Integer> probe(List<Node> nodes) {
    return nodes.stream().flatMap(node -> healthy.stream().flatMap(other ->
      Stream.of(send(Kind.PROBE, node, other.address()), send(Kind.PROBE, other, node.address())))).toList();
  }

  private void every(int millis, BiConsumer<Node, Node> step) {
    clock.scheduleAtFixedRate(() -> {
      List<Node> nodes = new ArrayList<>(healthy);
      Node from = nodes.remove(random.nextInt(nodes.size()));
      step.accept(from, nodes.get(random.nextInt(nodes.size())));
    }, 0, millis, TimeUnit.MILLISECONDS);
  }

  private void fresh(Node from, Node to) {
    int number = ledger.sent(Kind.REGISTRATION, System.nanoTime());
    to.order(Order.CONSUME_ONCE, "fresh." + number, 0).whenComplete((millis, failure) -> {
      if (failure != null) {
        ledger.failed(number);
        return;
      }
      ledger.arrived(number, to.host, System.nanoTime());
      if (healthy.contains(from) && healthy.contains(to)) {
        send(Kind.FRESH, from, "fresh." + number);
      }
    });
  }

  private int send(Kind kind, Node from, String address) {
    int number = ledger.sent(kind, System.nanoTime());
    from.order(Order.SEND, address, number).exceptionally(failure -> {
      ledger.failed(number);
      return Double.NaN;
    });
    return number;
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
