package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.client.SimulatedClient;
import io.rafty.vertx.testkit.internal.Network.Weather;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * All servers and a {@code RaftClient} send commands without waiting, over a network that reorders them.
 * {@link CallerOrder} checks their order. This class checks that the order costs no progress: a command may fail or
 * wait only as far as a fault explains it.
 */
public final class OrderRun {

  /** The name of the invariant. */
  public static final String PROGRESS = "progress in order";

  private static final List<String> IDS = List.of("1", "2", "3");
  private static final Weather REORDERING = new Weather(0, 0, 200, 8_000, 0);
  private static final int ROUNDS = 8;
  private static final int MAX_COMMAND_BYTES = 256;
  /** Far below the election timeout, after which a leader stops waiting for a missing command. */
  private static final long PROMPT_MILLIS = 700;
  /** A node retries under load only in the first half of its timeout, which must outlast several elections. */
  private static final long LONG_TIMEOUT_MILLIS = 20_000;

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final TrueOutcomes outcomes;
  private final Function<Buffer, Future<Buffer>> client;
  private final List<Future<Buffer>> sent = new ArrayList<>();

  private OrderRun(long seed, Plant plant) {
    cluster = SimCluster.of(seed).plant(plant).withoutAppliedMarks();
    random = cluster.world().split("order");
    outcomes = new TrueOutcomes(cluster);
    cluster.diskLatency(() -> 200 + random.nextLong(2_000));
    client = clientOf(plant);
  }

  /** The client is loaded like the nodes, because a bug may be planted in it. */
  @SuppressWarnings("unchecked")
  private Function<Buffer, Future<Buffer>> clientOf(Plant plant) {
    try {
      return (Function<Buffer, Future<Buffer>>) plant.nodes().getClass().getClassLoader()
        .loadClass(SimulatedClient.class.getName()).getConstructor(SimCluster.class, List.class, int.class)
        .newInstance(cluster, IDS, MAX_COMMAND_BYTES);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  /** The leadership moves again and again. All commands must succeed. */
  public static void handovers(long seed, Plant plant) {
    new OrderRun(seed, plant).run(OrderRun::handOver);
  }

  /** Some commands are rejected, at various places. The others must succeed promptly. */
  public static void gaps(long seed, Plant plant) {
    new OrderRun(seed, plant).run(OrderRun::leaveGaps);
  }

  /** A client sends more than the servers accept at once. Its retries must get all commands through. */
  public static void overload(long seed, Plant plant) {
    new OrderRun(seed, plant).run(OrderRun::overloadLeader);
  }

  /** More commands have waited for a leader than it accepts at once. The retries must get all of them through. */
  public static void backlog(long seed, Plant plant) {
    new OrderRun(seed, plant).run(OrderRun::overloadNewLeader);
  }

  /** A follower has few connections, and loses one command of a long stream. All commands must succeed. */
  public static void fewConnections(long seed, Plant plant) {
    new OrderRun(seed, plant).run(OrderRun::resetAConnection);
  }

  /** Any fault occurs, with low limits and short sessions. After the faults, all commands must succeed promptly. */
  public static void faults(long seed, Plant plant) {
    new OrderRun(seed, plant).run(OrderRun::playFaults);
  }

  /**
   * One of the scripts above on the production transport, on which followers forward batches to most leaders. Returns
   * the events that the run has covered.
   */
  public static Coverage overHttp(long seed, Plant plant) {
    List<Consumer<OrderRun>> scripts =
      List.of(OrderRun::overloadNewLeader, OrderRun::handOver, OrderRun::leaveGaps, OrderRun::playFaults);
    OrderRun run = new OrderRun(seed, plant);
    run.cluster.overHttpInOneOf(1, 0);
    run.run(scripts.get(Math.floorMod(seed, scripts.size())));
    return run.cluster.coverage();
  }

  private void run(Consumer<OrderRun> script) {
    try {
      script.accept(this);
    } finally {
      cluster.close();
    }
  }

  private void start(Consumer<RaftOptions> limits) {
    cluster.limits(options -> {
      limits.accept(options.setMaxCommandBytes(MAX_COMMAND_BYTES)
        .setSessionTimeout(RaftOptions.DEFAULT_SESSION_TIMEOUT));
      return options;
    }).start(IDS.toArray(String[]::new));
    settle();
  }

  private void settle() {
    cluster.network().weather(REORDERING);
    cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
    cluster.run(2_000);
  }

  private void handOver() {
    start(options -> { });
    for (int round = 0; round < ROUNDS; round++) {
      int handoverAt = random.nextInt(30);
      for (int step = 0; step < 60; step++) {
        sendFromAll(random.nextInt(3));
        if (step == handoverAt) {
          anyServer().node().transferLeadership(anyServer().id());
        }
        cluster.run(1);
      }
      requireSuccess(RaftOptions.DEFAULT_REQUEST_TIMEOUT);
    }
  }

  /** Commands are too large for the leader alone, or also for their own server and for the client's proxy. */
  private void leaveGaps() {
    start(options -> options.setPriority(options.getNodeId().equals("1") ? 1 : 0)
      .setMaxCommandBytes(options.getNodeId().equals("1") ? MAX_COMMAND_BYTES / 4 : MAX_COMMAND_BYTES));
    cluster.runUntil("the preferred leader", 30_000, () -> cluster.leader().orElse(null) == cluster.server("1"));
    for (int round = 0; round < ROUNDS; round++) {
      cluster.run(2_000);
      int bytes = random.nextBoolean() ? MAX_COMMAND_BYTES : 2 * MAX_COMMAND_BYTES;
      for (int gaps = 0; gaps < 2; gaps++) {
        sendFromAll(random.nextInt(5));
        cluster.servers().forEach(server -> outcomes.command(server, bytes, false));
        outcomes.command(client, bytes);
        sendFromAll(1 + random.nextInt(5));
      }
      requireSuccess(PROMPT_MILLIS);
    }
  }

  private void overloadLeader() {
    int limit = random.nextInt(30, 60);
    start(options -> options.setMaxPendingRequests(limit));
    cluster.network().weather(new Weather(0, 0, 300, 300, 0));
    for (int round = 0; round < ROUNDS; round++) {
      for (int step = 0; step < 40; step++) {
        for (int i = step == 0 ? limit + 5 : 1; i > 0; i--) {
          sent.add(outcomes.command(client, Integer.BYTES));
        }
        cluster.runMicros(200);
      }
      requireSuccess(2 * RaftOptions.DEFAULT_REQUEST_TIMEOUT);
      cluster.run(2_000);
    }
  }

  private void overloadNewLeader() {
    int limit = random.nextInt(60, 120);
    start(options -> options.setMaxPendingRequests(limit).setRequestTimeout(LONG_TIMEOUT_MILLIS));
    for (int round = 0; round < ROUNDS; round++) {
      cluster.leader().orElseThrow().kill();
      for (int i = 0; i < limit - 1; i++) {
        cluster.servers().stream().filter(SimServer::running)
          .forEach(server -> sent.add(outcomes.command(server, Integer.BYTES, false)));
      }
      requireSuccess(LONG_TIMEOUT_MILLIS);
      repair();
      settle();
    }
  }

  private void resetAConnection() {
    start(options -> { });
    cluster.network().weather(Weather.CALM);
    SimServer leader = cluster.leader().orElseThrow();
    SimServer follower = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    ConnectionPool pool = new ConnectionPool(random.nextInt(5, 33));
    follower.forwardThrough(pool);
    pool.resetAfter(random.nextInt(100));
    for (int step = 0; step < 100; step++) {
      for (int i = step == 0 ? 300 : 3; i > 0; i--) {
        sent.add(outcomes.command(follower, Integer.BYTES, false));
      }
      cluster.run(20);
    }
    requireSuccess(RaftOptions.DEFAULT_REQUEST_TIMEOUT);
  }

  private void playFaults() {
    Circumstances circumstances = new Circumstances(cluster, Workload.ORDER);
    long sessionTimeout = random.nextBoolean() ? RaftOptions.DEFAULT_SESSION_TIMEOUT : random.nextLong(20, 1_000);
    start(options -> options.setSessionTimeout(sessionTimeout)
      .setMaxPendingRequests(random.nextInt(3) == 0 ? random.nextInt(40, 80) : 10_000));
    circumstances.begin();
    for (int round = 0; round < ROUNDS; round++) {
      cluster.network().weather(new Weather(random.nextInt(3) * 0.02, 0, 200, random.nextLong(400, 50_000),
        random.nextInt(2) * 0.02));
      for (int step = 0; step < 30; step++) {
        sendFromAll(random.nextInt(8));
        if (random.nextInt(12) == 0) {
          disturb();
        }
        cluster.run(random.nextInt(10) == 0 ? random.nextLong(1_000) : random.nextLong(10));
      }
      repair();
    }
    circumstances.end();
    settle();
    cluster.run(2 * RaftOptions.DEFAULT_REQUEST_TIMEOUT);
    outcomes.requireAllEnded();
    sent.clear();
    if (sessionTimeout == RaftOptions.DEFAULT_SESSION_TIMEOUT) {
      sendFromAll(8);
      requireSuccess(PROMPT_MILLIS);
    }
  }

  private void disturb() {
    SimServer victim = random.nextBoolean() ? cluster.leader().orElseGet(this::anyServer) : anyServer();
    if (!victim.running()) {
      return;
    }
    switch (random.nextInt(7)) {
      case 0 -> cluster.isolate(victim.id());
      case 1 -> victim.kill();
      case 2 -> victim.pause();
      case 3 -> outcomes.hang(victim, random.nextLong(1, 3_000));
      case 4 -> cluster.network().slow(anyServer().id(), victim.id(), random.nextLong(1, 2_000_000));
      default -> victim.node().transferLeadership();
    }
  }

  private void repair() {
    cluster.heal();
    for (SimServer server : cluster.servers()) {
      if (server.running()) {
        server.resume();
      } else {
        server.start();
      }
    }
    cluster.run(200);
  }

  private SimServer anyServer() {
    return cluster.server(IDS.get(random.nextInt(IDS.size())));
  }

  /** Some commands of the servers are urgent or have a key. They must not disturb the others. */
  private void sendFromAll(int commands) {
    for (int i = 0; i < commands; i++) {
      cluster.servers().stream().filter(SimServer::running).forEach(server -> sent.add(random.nextInt(10) == 0
        ? outcomes.command(server, true) : outcomes.command(server, Integer.BYTES, random.nextInt(10) == 0)));
      sent.add(outcomes.command(client, Integer.BYTES));
    }
  }

  private void requireSuccess(long withinMillis) {
    long end = cluster.world().millis() + withinMillis;
    while (cluster.world().millis() < end && !sent.stream().allMatch(Future::isComplete)) {
      cluster.run(10);
    }
    sent.stream().filter(result -> !result.succeeded()).findFirst().ifPresent(result -> {
      throw new Violation(PROGRESS, "a command has not succeeded within " + withinMillis + " ms: " + result);
    });
    sent.clear();
  }
}
