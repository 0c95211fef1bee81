package io.rafty.vertx.benchmarks.bus;

import io.rafty.vertx.benchmarks.bus.Fleet.Node;
import io.rafty.vertx.benchmarks.bus.Ledger.Kind;
import io.rafty.vertx.benchmarks.bus.NodeProcess.Order;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A cluster goes through one fault under {@link Traffic}. A majority always lives. */
public final class Faults {

  public static final List<String> ALL = List.of("restart", "kill", "freeze", "cut");

  private static final int FAULT_MILLIS = 12_000;
  private static final int CALM_MILLIS = 3_000;

  /** The nodes on {@code deadHosts} were out from {@code begin} to {@code mended}. */
  private record Phase(String name, List<Integer> deadHosts, long begin, long mended) {
  }

  private final Fleet fleet;
  private final Traffic traffic;
  private final Results results;
  private Optional<Phase> suffered = Optional.empty();

  private Faults(Fleet fleet, Traffic traffic, Results results) {
    this.fleet = fleet;
    this.traffic = traffic;
    this.results = results;
  }

  public static void measure(Fleet fleet, String fault, Results results) throws Exception {
    fleet.found(fleet.hosts);
    try (Traffic traffic = new Traffic(fleet)) {
      Fleet.pass(CALM_MILLIS);
      fleet.weigh(fleet.nodes(), "each of " + fleet.hosts + " nodes under traffic", results);
      new Faults(fleet, traffic, results).run(fault);
    }
  }

  private void run(String fault) throws Exception {
    try {
      switch (fault) {
        case "restart" -> restart();
        case "kill" -> kill();
        case "freeze" -> freeze();
        case "cut" -> cut();
        default -> throw new IllegalArgumentException("there is no fault '" + fault + "'");
      }
      Fleet.pass(CALM_MILLIS);
    } finally {
      long end = System.nanoTime();
      Fleet.pass(CALM_MILLIS);
      suffered.ifPresent(phase -> count(phase, end));
    }
  }

  private void restart() throws Exception {
    long begin = System.nanoTime();
    suffered = Optional.of(new Phase(Names.RESTART, List.of(), begin, begin));
    for (Node node : fleet.nodes()) {
      traffic.doom(List.of(node));
      time(Names.RESTART + ": `Vertx.close()`", node.ask(Order.CLOSE));
      time(Names.RESTART + ": joining, cold JVM", replace(node));
      fleet.awaitReady();
    }
  }

  private void kill() throws Exception {
    List<Node> victims = leaderAndOldest();
    suffer(Names.KILL, victims, () -> victims.forEach(Node::kill));
    for (Node victim : victims) {
      replace(victim);
    }
    fleet.awaitReady();
  }

  private void freeze() throws Exception {
    Node leader = fleet.leader();
    suffer(Names.FREEZE, List.of(leader), () -> leader.process.signal("-STOP"));
    leader.process.signal("-CONT");
    awaitWhole(Names.FREEZE, List.of(leader));
  }

  private void cut() throws Exception {
    Optional<String> obstacle = fleet.network.obstacle();
    if (obstacle.isPresent()) {
      results.note("The network was not cut, because this machine allows no namespaces (" + obstacle.get() + ").");
      return;
    }
    List<Node> victims = leaderAndOldest();
    suffer(Names.CUT, victims, () -> fleet.network.cut(hosts(victims)));
    fleet.network.heal(hosts(victims));
    awaitWhole(Names.CUT, victims);
  }

  /** Five voters can spare two nodes, and three voters one. */
  private List<Node> leaderAndOldest() {
    return Stream.concat(Stream.of(fleet.leader()), fleet.nodes().stream()).distinct().limit(fleet.hosts < 5 ? 1 : 2)
      .toList();
  }

  private static List<Integer> hosts(List<Node> nodes) {
    return nodes.stream().map(node -> node.host).toList();
  }

  private void suffer(String name, List<Node> victims, Child.Task fault) throws Exception {
    traffic.doom(victims);
    System.out.println("== " + name + ": hosts " + hosts(victims));
    long begin = System.nanoTime();
    fault.run();
    Fleet.pass(FAULT_MILLIS);
    suffered = Optional.of(new Phase(name, hosts(victims), begin, System.nanoTime()));
  }

  private void awaitWhole(String name, List<Node> victims) throws Exception {
    long begin = System.nanoTime();
    List<List<Integer>> probes = new ArrayList<>();
    boolean whole = fleet.eventually(() -> {
      if (fleet.allListAll()) {
        probes.add(traffic.probe(victims));
      }
      return probes.stream().anyMatch(probe -> probe.stream().allMatch(fleet.ledger::hasArrived));
    });
    time(name + Names.WHOLE, whole ? (System.nanoTime() - begin) / 1e6 : Double.NaN);
    if (whole) {
      traffic.restore(victims);
      fleet.awaitReady();
    } else {
      results.note(fleet.manager + ", " + name + ": " + (fleet.allListAll()
        ? "all nodes listed each other again, but messages between some of them did not arrive."
        : "the nodes did not form one cluster again."));
    }
  }

  /** Returns the milliseconds that the new node took to join. */
  private double replace(Node old) throws IOException {
    old.kill();
    Node node = fleet.start(old.host);
    double millis = node.ask(Order.JOIN);
    traffic.add(node);
    return millis;
  }

  private void time(String name, double millis) {
    results.add(fleet.manager, name, Sample.of(Metric.MILLIS, millis));
  }

  private void count(Phase phase, long end) {
    for (Kind kind : List.of(Kind.REGISTRATION, Kind.FRESH, Kind.LIVE, Kind.SHARED)) {
      results.add(fleet.manager, phase.name + ": " + kind.label, fleet.ledger.count(kind, phase.begin, end));
    }
    if (!phase.deadHosts.isEmpty()) {
      results.add(fleet.manager, phase.name + Names.ASTRAY, new Sample(Map.of(Metric.MILLIS,
        fleet.ledger.lastAstray(phase.deadHosts, phase.begin, phase.mended)), fleet.ledger.course(phase.begin, end)));
    }
  }
}
