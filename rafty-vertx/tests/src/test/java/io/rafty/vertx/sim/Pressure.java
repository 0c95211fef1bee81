package io.rafty.vertx.sim;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.SimEnv;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A dimension of a {@link SimRun} that makes the states of a node overlap. Servers have low {@link Limits}, and run
 * two {@link Ledger}s beside their usual state machine. Bursts of requests arrive during the usual faults. Each seed
 * also aims at one pair of {@link NodeStates}: it provokes the first state again and again, and provokes the second
 * state whenever a server has entered the first. At the end, a server in the first state is cut off for longer than
 * any timeout.
 */
public final class Pressure {

  /** A provocation may cause the first state again. Without this pause, the cluster would never recover. */
  private static final long MIN_AIMING_GAP_MILLIS = 700;
  /** How long the faults may go on until a server is in the state in which it is cut off. */
  private static final long MAX_SEARCH_MILLIS = 5_000;
  /** The longest timeout of a node, for a silent snapshot transfer, is 10 times {@code maxElectionTimeout}. */
  private static final int OUTAGE_ELECTION_TIMEOUTS = 12;
  /** Longer than a slow snapshot and a slow command of a {@link LateMachine} together. */
  private static final long PROGRESS_MILLIS = 10_000;

  /** The pair of states that a seed aims at. Consecutive seeds go through all ordered pairs. */
  public record Aim(NodeStates first, NodeStates second) {

    public static final int COUNT = NodeStates.values().length * NodeStates.values().length;

    public static Aim of(long seed) {
      NodeStates[] all = NodeStates.values();
      int first = Math.floorMod(seed, all.length);
      return new Aim(all[first], all[(Math.floorMod(seed, COUNT) / all.length + 7 * first + 1) % all.length]);
    }

    boolean includes(NodeStates state) {
      return first == state || second == state;
    }
  }

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final Aim aim;
  private final double asyncShare;
  private final boolean hasService;
  private final List<LedgerHistory> histories = new ArrayList<>();
  /** The ledger of each server's current process. */
  private final Map<String, LedgerMachine> machines = new HashMap<>();
  private final Map<String, HeapUsage> heaps = new HashMap<>();
  private final Leaks leaks;
  private long nextAimingAt;
  /** The server that was last provoked. It stays a preferred target, so that its faults repeat. */
  private String unluckyServer = "";

  Pressure(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.world().split("pressure");
    this.leaks = new Leaks(cluster);
    this.aim = Aim.of(cluster.world().seed());
    this.asyncShare = List.of(0.0, 0.05, 0.3, 0.6).get(random.nextInt(4));
    // on a Vert.x context, even a simulated one, a service parses its snapshot on a real thread
    this.hasService = random.nextInt(4) > 0 && cluster.http().isEmpty();
    histories.add(new LedgerHistory(cluster, LedgerMachine.NAME, LedgerMachine.CLIENT));
    if (hasService) {
      histories.add(new LedgerHistory(cluster, LedgerService.NAME, new LedgerService()));
    }
  }

  private Limits limitsOf(String nodeId) {
    return Limits.draw(cluster.world().split("limits of " + nodeId));
  }

  RaftOptions limit(RaftOptions options) {
    if (aim.includes(NodeStates.SENDING_SNAPSHOT) || aim.includes(NodeStates.RECEIVING_SNAPSHOT)
      || aim.includes(NodeStates.RESTORING)) {
      // the log is compacted early, and a transfer takes some time
      options.getSnapshots().setLogBytes(2_000).setMaxBytesPerSecond(200_000);
    }
    if (aim.includes(NodeStates.RESULTS_HELD)) {
      // a follower recognizes the results of its forwarded commands by their session
      options.setSessionTimeout(options.getEraseWithin() > 0 ? options.getEraseWithin() / 2 : 600_000);
    }
    if (options.getSnapshots().getLogBytes() > 0) {
      // each snapshot stops a ledger for a while, so more snapshots would keep a burst from being applied in time
      options.getSnapshots().setLogBytes(Math.max(2_000, options.getSnapshots().getLogBytes()));
    }
    // the snapshots contain the ledgers and large results, so tiny chunks would dominate the time of a run
    options.getSnapshots().setChunkBytes(Math.max(4_000, options.getSnapshots().getChunkBytes()));
    limitsOf(options.getNodeId()).applyTo(options);
    // the default quota of an unlimited heap cannot be reached
    return aim.includes(NodeStates.QUOTA_FULL) ? options.setMaxStateBytes(2 << 20) : options;
  }

  /** Creates the node of a new process, with its limits and its ledgers. */
  RaftNode newNode(SimServer server, Log log, SnapshotStore store, StateMachines usual, PeersProvider peers,
                   HostSettings hosting) {
    Limits limits = limitsOf(server.name());
    SharedHeapBudgets budgets = new SharedHeapBudgets();
    Env env = limits.applyTo(server.env(), generator("passes", server));
    heaps.put(server.id(), env.heapUsage());
    RaftNode node = LocalNode.create(env, server.options(), log, store, addLedgers(server, usual), peers,
      hosting.withSharedMemory(budgets.join(limits.heapBytes())));
    leaks.watch(server, node, budgets);
    return node;
  }

  private StateMachines addLedgers(SimServer server, StateMachines usual) {
    machines.put(server.id(), new LedgerMachine(server.env(), generator("ledger", server), asyncShare));
    return withLedgers(usual, machines.get(server.id()));
  }

  /** Adds ledgers without delays, for a server outside the cluster. */
  StateMachines withPromptLedgers(StateMachines usual, SimEnv env) {
    return withLedgers(usual, new LedgerMachine(env, env.random(), 0));
  }

  List<LedgerHistory> histories() {
    return histories;
  }

  private StateMachines withLedgers(StateMachines usual, LedgerMachine ledger) {
    StateMachines all = usual.with(LedgerMachine.NAME, ledger);
    return hasService ? all.with(LedgerService.NAME, LedgerService.newMachine()) : all;
  }

  private RandomGenerator generator(String purpose, SimServer server) {
    return cluster.world().split(purpose + " of " + server.id() + " " + server.lives());
  }

  /** Begins the requests and provocations. They end together with the other faults. */
  void begin(Chaos chaos) {
    Provocations provocations = new Provocations(cluster, chaos, histories, server -> machines.get(server.id()),
      server -> heaps.get(server.id()));
    repeat(chaos, random.nextLong(200, 800),
      () -> target().ifPresent(server -> provocations.sendBurst(server, random.nextInt(3) / 2.0)));
    repeat(chaos, random.nextLong(1_500, 4_000), () -> provokeTarget(provocations,
      NodeStates.values()[random.nextInt(NodeStates.values().length)]));
    if (random.nextBoolean()) {
      repeat(chaos, Ledger.STALE_MILLIS / 2, provocations::sendSteadyLoad);
    }
    repeat(chaos, 1_500, () -> provokeTarget(provocations, aim.first));
    repeat(chaos, 1, () -> List.copyOf(cluster.servers()).forEach(server -> observe(provocations, server)));
  }

  private void repeat(Chaos chaos, long averageGapMillis, Runnable action) {
    chaos.unlessOver(1 + random.nextLong(2_000 * averageGapMillis), () -> {
      action.run();
      repeat(chaos, averageGapMillis, action);
    });
  }

  private Optional<SimServer> target() {
    return switch (random.nextInt(3)) {
      case 0 -> cluster.leader();
      case 1 -> Optional.ofNullable(cluster.server(unluckyServer)).filter(SimServer::running);
      default -> Faults.randomServer(cluster, random);
    };
  }

  private void provokeTarget(Provocations provocations, NodeStates state) {
    target().ifPresent(server -> provoke(provocations, state, server));
  }

  private void provoke(Provocations provocations, NodeStates state, SimServer server) {
    unluckyServer = server.id();
    provocations.provoke(state, server);
  }

  private void observe(Provocations provocations, SimServer server) {
    if (NodeStates.observe(server).contains(aim.first) && cluster.world().millis() >= nextAimingAt) {
      nextAimingAt = cluster.world().millis() + random.nextLong(MIN_AIMING_GAP_MILLIS, 3 * MIN_AIMING_GAP_MILLIS);
      provoke(provocations, aim.second, server);
    }
  }

  /** Ends all faults. One server then stays cut off, so that it must give up the work of the first state. */
  void endWithLongOutage(Runnable endFaults) {
    for (long waited = 0; waited < MAX_SEARCH_MILLIS && serverInFirstState().isEmpty(); waited++) {
      cluster.run(1);
    }
    Optional<SimServer> victim = serverInFirstState();
    endFaults.run();
    victim.ifPresent(server -> {
      cluster.coverage().count("outages that outlast all timeouts");
      cluster.isolate(server.id());
      cluster.run(OUTAGE_ELECTION_TIMEOUTS * server.options().getMaxElectionTimeout());
      cluster.heal();
    });
  }

  private Optional<SimServer> serverInFirstState() {
    return cluster.servers().stream().filter(server -> NodeStates.observe(server).contains(aim.first)).findFirst();
  }

  /** Waits for the open requests, which must all end within their timeout. */
  void awaitResponses() {
    cluster.run(20_000);
    if (!histories.stream().allMatch(LedgerHistory::isIdle)) {
      throw new Violation("liveness", "requests to a ledger have not ended long after their timeout");
    }
  }

  /**
   * Waits for as long as the servers make progress with the entries that are in the logs now. Bursts can leave
   * thousands of entries, and slow commands and slow snapshots do not end together with the faults.
   */
  void awaitSlowStateMachines() {
    long lastIndex = runningNodes().mapToLong(NodeState::lastIndex).max().orElse(0);
    long before = Long.MAX_VALUE;
    for (long left = unapplied(lastIndex); left > 0 && left < before; left = unapplied(lastIndex)) {
      before = left;
      cluster.run(PROGRESS_MILLIS);
    }
  }

  private long unapplied(long lastIndex) {
    return runningNodes().mapToLong(state -> Math.max(0, lastIndex - state.lastApplied())).sum();
  }

  private Stream<NodeState> runningNodes() {
    return cluster.servers().stream().filter(SimServer::running).map(SimServer::state);
  }

  void check(List<SimServer> replicas) {
    histories.forEach(history -> history.check(replicas));
    leaks.check(replicas);
  }

  @Override
  public String toString() {
    return "under pressure, with " + aim + ", async share " + asyncShare + (hasService ? " and a service" : "");
  }
}
