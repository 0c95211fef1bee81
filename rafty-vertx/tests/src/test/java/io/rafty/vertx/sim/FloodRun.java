package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.testkit.internal.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Faults during floods of requests. The clients of the other runs wait for their responses, so they never fill a queue
 * or a window. Here a server has thousands of open requests of all ages, and a fault lasts about as long as their
 * timeout. First attempts and retries therefore wait, expire and are rejected side by side. {@link TrueOutcomes} checks
 * what the callers are told.
 */
public final class FloodRun {

  private static final List<String> IDS = List.of("1", "2", "3");
  private static final int ROUNDS = 3;
  /** More than the 1,024 commands that a follower forwards at once, even without the reads. */
  private static final int MIN_FLOOD = 1_400;
  private static final int MAX_FLOOD = 2_400;
  private static final int BURSTS = 12;
  private static final int REUSED_KEYS = 40;
  private static final long START_MILLIS = 200;

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final TrueOutcomes outcomes;
  private final long timeout;
  private final boolean sessions;

  private FloodRun(long seed, Plant plant, boolean sessions) {
    cluster = (seed % 4 == 3 ? onSlowCores(seed) : SimCluster.of(seed).overHttpInOneOf(2, 0)).plant(plant)
      .withoutAppliedMarks();
    random = cluster.world().split("floods");
    outcomes = new TrueOutcomes(cluster);
    timeout = random.nextLong(1_500, 5_000);
    this.sessions = sessions;
    long sessionTimeout = random.nextInt(4) == 0 ? timeout : RaftOptions.DEFAULT_SESSION_TIMEOUT;
    // a server with a low limit rejects the requests that other servers forward to it
    Map<String, Integer> maxPending = new HashMap<>();
    IDS.forEach(id -> maxPending.put(id, random.nextInt(3) == 0 ? random.nextInt(500, 1_500) : 8 * MAX_FLOOD));
    boolean leases = random.nextBoolean();
    long logBytes = random.nextBoolean() ? 1 << 17 : 1 << 24;
    cluster.diskLatency(() -> 200 + random.nextLong(2_000)).limits(options -> options.setSegmentBytes(1 << 18)
      .setRequestTimeout(timeout).setSessionTimeout(sessions ? sessionTimeout : 0).setLeaseReads(leases)
      .setMaxPendingRequests(maxPending.get(options.getNodeId()))
      .setSnapshots(new SnapshotOptions().setLogBytes(logBytes)));
  }

  private static SimCluster onSlowCores(long seed) {
    World world = new World(seed);
    // each process gets a new event loop, whose budget does not wait for a task of the process that was killed
    return SimCluster.onEventLoops(world, server -> new SimEventLoop(world, WorkCosts.SLOW_CORE));
  }

  /** Returns the events that the run has covered. Throws a {@link Violation} if an invariant is broken. */
  public static Coverage run(long seed, Plant plant) {
    return new FloodRun(seed, plant, seed % 5 != 4).run(FloodRun::play);
  }

  /**
   * Makes leaders fail while they have unanswered requests. Half of the seeds have no sessions that could hide a wrong
   * retry.
   */
  public static Coverage runWithLostLeaders(long seed, Plant plant) {
    return new FloodRun(seed, plant, seed % 2 == 1).run(FloodRun::loseLeaders);
  }

  /** Sends different commands with the same keys to all servers, while commands wait in the leader's queue. */
  public static Coverage runWithReusedKeys(long seed, Plant plant) {
    return new FloodRun(seed, plant, true).run(FloodRun::reuseKeys);
  }

  private Coverage run(Consumer<FloodRun> script) {
    try {
      script.accept(this);
      return cluster.coverage();
    } finally {
      cluster.close();
    }
  }

  /**
   * Makes leaders fail after commands have reached the log. The commands may time out before the next leader is
   * elected.
   */
  private void loseLeaders() {
    cluster.start(IDS.toArray(String[]::new));
    for (int round = 0; round < 2 * ROUNDS; round++) {
      cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
      cluster.run(1_000);
      SimServer leader = leader();
      List<SimServer> followers = othersThan(leader).toList();
      outcomes.hang(leader, random.nextLong(START_MILLIS, timeout));
      cluster.servers().forEach(server -> send(server, 20));
      cluster.run(random.nextLong(START_MILLIS));
      if (random.nextBoolean()) {
        cluster.partition(List.of(followers.get(0).id()), List.of(followers.get(1).id()));
      }
      switch (round % 3) {
        case 0 -> leader.stop();
        case 1 -> leader.kill();
        default -> followers.forEach(leader::disconnectedFrom);
      }
      cluster.run(2 * timeout);
      repair();
    }
    cluster.run(2 * timeout);
    outcomes.requireAllEnded();
  }

  private void reuseKeys() {
    for (String id : IDS) {
      SimServer server = cluster.add(id, IDS);
      // Keys must not expire: an expired key counts as new, so its command could rightly be applied again.
      server.options(options -> options.setSessionTimeout(RaftOptions.DEFAULT_SESSION_TIMEOUT));
    }
    cluster.servers().forEach(SimServer::start);
    cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    SimServer leader = leader();
    long hangMillis = random.nextLong(timeout / 2, timeout);
    outcomes.hang(leader, hangMillis);
    flood(leader);
    for (int i = 0; i < 5 * REUSED_KEYS; i++) {
      SimServer server = anyServer();
      Optional<String> key = Optional.of("reused-" + random.nextInt(REUSED_KEYS));
      cluster.world().after(1 + random.nextLong(1000 * timeout), () -> {
        if (server.running()) {
          outcomes.command(server, key);
        }
      });
    }
    cluster.run(hangMillis);
    if (random.nextBoolean()) {
      disturb(leader);
    }
    cluster.run(timeout);
    repair();
    cluster.run(3 * timeout);
    outcomes.requireAllEnded();
  }

  private void play() {
    Circumstances circumstances = new Circumstances(cluster, Workload.FLOODS);
    cluster.start(IDS.toArray(String[]::new));
    circumstances.begin();
    for (int round = 0; round < ROUNDS; round++) {
      cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
      cluster.run(1_000);
      SimServer flooded = anyServer();
      flood(flooded);
      hideOutcomes(flooded);
      for (int faults = random.nextInt(1, 4); faults > 0; faults--) {
        cluster.run(random.nextLong(2 * timeout / 3));
        disturb(flooded);
      }
      cluster.run(random.nextLong(timeout));
      repair();
      cluster.run(timeout);
    }
    circumstances.end();
    cluster.run(2 * timeout);
    outcomes.requireAllEnded();
  }

  private SimServer anyServer() {
    return cluster.server(IDS.get(random.nextInt(IDS.size())));
  }

  /** Sends bursts to one server, and a few requests to the others. Each burst has its own deadline. */
  private void flood(SimServer flooded) {
    int perBurst = random.nextInt(MIN_FLOOD, MAX_FLOOD) / BURSTS;
    long durationMicros = 1000 * random.nextLong(10, timeout);
    for (int burst = 0; burst < BURSTS; burst++) {
      cluster.world().after(1 + random.nextLong(durationMicros), () -> send(flooded, perBurst));
      cluster.world().after(1 + random.nextLong(2_000 * timeout), () -> send(anyServer(), 10));
    }
  }

  private void send(SimServer server, int requests) {
    for (int i = 0; i < requests && server.running(); i++) {
      int kind = random.nextInt(10);
      if (kind == 0) {
        outcomes.read(server);
      } else {
        outcomes.command(server, sessions && kind == 1);
      }
    }
  }

  private SimServer leader() {
    return cluster.leader().orElseGet(this::anyServer);
  }

  private Stream<SimServer> othersThan(SimServer server) {
    return cluster.servers().stream().filter(other -> other != server);
  }

  /** Injects a fault in which commands still take effect, but the flooded server learns of that late or never. */
  private void hideOutcomes(SimServer flooded) {
    SimServer leader = leader();
    long millis = random.nextLong(timeout / 4, 3 * timeout / 2);
    if (random.nextBoolean() && leader.running()) {
      outcomes.hang(leader, millis);
    } else if (flooded == leader) {
      othersThan(leader).forEach(other -> cluster.network().slow(other.id(), leader.id(), 1000 * millis));
    } else if (cluster.http().isEmpty()) {
      // the heartbeats go on, so the follower keeps its leader
      cluster.delayResponses(request -> request instanceof CommandRequest ? 1000 * millis : 0);
    } else {
      cluster.network().slow(leader.id(), flooded.id(), 1000 * millis);
    }
  }

  private void disturb(SimServer flooded) {
    SimServer victim = random.nextInt(4) == 0 ? flooded : leader();
    if (!victim.running()) {
      victim.start();
      // let the start finish: a stop would make it fail, which the checks would mistake for a node that stopped itself
      cluster.run(START_MILLIS);
      return;
    }
    switch (random.nextInt(11)) {
      case 0 -> cluster.isolate(victim.id());
      case 1 -> victim.kill();
      case 2, 3 -> victim.stop();
      case 4 -> victim.pause();
      case 5 -> victim.disk().stall(true);
      case 6 -> victim.node().transferLeadership();
      case 7 -> othersThan(victim).forEach(other -> cluster.network().cut(other.id(), victim.id()));
      case 8 -> cluster.network().cut(leader().id(), flooded.id());
      case 9 -> othersThan(victim).forEach(victim::disconnectedFrom);
      default -> hideOutcomes(flooded);
    }
  }

  private void repair() {
    cluster.heal();
    cluster.delayResponses(request -> 0);
    for (SimServer server : cluster.servers()) {
      if (server.running()) {
        server.disk().stall(false);
        server.resume();
      } else {
        server.start();
      }
    }
  }
}
