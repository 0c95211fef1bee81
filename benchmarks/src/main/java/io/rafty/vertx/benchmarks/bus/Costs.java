package io.rafty.vertx.benchmarks.bus;

import io.rafty.vertx.benchmarks.bus.Fleet.Node;
import io.rafty.vertx.benchmarks.bus.NodeProcess.Order;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A fourth node joins and leaves three: when they are empty, with shared data, and then with many registrations. */
public record Costs(Fleet fleet, int rounds, int registrations, Results results) {

  public static final int HOSTS = 4;

  private static final int GUEST = HOSTS - 1;
  private static final int MAP_ENTRIES = 1_000;
  private static final int DUMP_SECONDS = 120;

  public void measure() throws IOException, InterruptedException {
    for (int round = 0; round < rounds; round++) {
      Node alone = fleet.start(GUEST);
      time("for scale: Vert.x with a TCP server and no cluster, cold JVM", alone.ask(Order.START_ALONE));
      alone.kill();
    }
    fleet.found(GUEST);
    // Hazelcast assigns its partitions at the first use.
    fleet.nodes().forEach(node -> node.ask(Order.CONSUME, node.address(), 0));
    fleet.weigh(fleet.nodes(), "each of three idle nodes", results);
    visits("no shared data", rounds);
    visitsWithClassData();
    if (Double.isNaN(fleet.leader().ask(Order.FILL_MAP, "map", MAP_ENTRIES))) {
      throw new IllegalStateException(fleet.manager + " has not filled its map; " + Child.ADVICE);
    }
    visits("a map of 1 MiB", rounds);
    register(String.format(Locale.ROOT, "%,d registrations", registrations));
  }

  private void visits(String state, int count) throws IOException, InterruptedException {
    for (int round = 0; round < count; round++) {
      Node guest = fleet.start(GUEST);
      for (String jvm : List.of("cold", "warm")) {
        time(state + ": joining, " + jvm + " JVM", guest.ask(Order.JOIN));
        guest.ask(Order.CONSUME, guest.address(), 0);
        fleet.awaitReady();
        time(state + ": `Vertx.close()`", guest.ask(Order.CLOSE));
      }
      guest.kill();
      fleet.awaitReady();
    }
  }

  /** Makes the archive as the manual's page on deployment says. */
  private void visitsWithClassData() throws IOException, InterruptedException {
    Path classes = Files.createTempFile("node", ".classes");
    Path archive = Files.createTempFile("node", ".jsa");
    try {
      visit("-XX:DumpLoadedClassList=" + classes);
      String shared = "-XX:SharedArchiveFile=" + archive;
      try (Child dump = Child.start(NodeProcess.class,
        fleet.jvm("-Xshare:dump", "-XX:SharedClassListFile=" + classes, shared), List.of(), said -> { })) {
        boolean written = dump.ended(DUMP_SECONDS);
        for (int round = 0; round < rounds; round++) {
          time("no shared data: joining, cold JVM with a class-data archive",
            written ? visit("-Xshare:on", shared) : Double.NaN);
        }
      }
    } finally {
      Files.deleteIfExists(classes);
      Files.deleteIfExists(archive);
    }
  }

  /** Returns the milliseconds that a JVM with these options took to join. */
  private double visit(String... options) throws IOException, InterruptedException {
    Node guest = fleet.start(GUEST, options);
    double millis = guest.ask(Order.JOIN);
    guest.ask(Order.CLOSE);
    guest.kill();
    fleet.awaitReady();
    return millis;
  }

  private void register(String state) throws IOException, InterruptedException {
    Node leader = fleet.leader();
    Node owner = fleet.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    List<Node> watched = fleet.manager.equals(Contender.OURS) ? fleet.nodes() : List.of();
    watched.forEach(node -> node.ask(Order.WATCH_LOOP));
    double millis = owner.ask(Order.REGISTER_MANY, "orders.customer.", registrations);
    time(state + ": making them on one node", millis);
    if (Double.isNaN(millis)) {
      return;
    }
    visits(state, 1);
    List<Double> stalls = new ArrayList<>(stalls(watched));
    fleet.weigh(List.of(owner), "the node with " + state, results);
    fleet.weigh(fleet.nodes().stream().filter(node -> node != owner).toList(), "each other node then", results);
    // Weighing has forced collections, which are not the manager's stalls.
    Fleet.pass(100);
    stalls(watched);
    time(state + ": `Vertx.close()` of the node that has them", owner.ask(Order.CLOSE));
    Fleet.pass(500);
    stalls.addAll(stalls(watched));
    stalls.stream().max(Double::compare).ifPresent(most -> time(state + ": longest stall of Raft's loop", most));
  }

  private static List<Double> stalls(List<Node> nodes) {
    return nodes.stream().map(node -> node.ask(Order.STALL)).toList();
  }

  private void time(String name, double millis) {
    results.add(fleet.manager, name, Sample.of(Metric.MILLIS, millis));
  }
}
