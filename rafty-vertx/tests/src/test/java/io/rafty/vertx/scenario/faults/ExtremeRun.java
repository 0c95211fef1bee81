package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.Faults;
import io.rafty.vertx.sim.OptionEnds;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.rafty.vertx.sim.transport.Host;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A cluster on the production transport, with options at the ends of their ranges, and with commands and results up to
 * their limits. Calm periods alternate with faults, and each lasts for a few of the cluster's timeouts. Besides the
 * usual invariants, two more invariants are checked during the calm periods.
 */
public final class ExtremeRun {

  /** The name of an invariant: while nothing fails, no term begins, with or without requests. */
  public static final String STEADY_LEADER = "steady leader";

  /** The name of an invariant: while nothing fails, each server gives a request the outcome that the options allow. */
  public static final String SAME_OUTCOME = "same outcome";

  private static final int FAULTS = 2;
  /** The number of commands that are sent at once, and more bytes than they have together. */
  private static final int BURST = 9;
  private static final int BURST_BYTES = 1024;
  /**
   * Limits the size of commands, because the simulated logs are in memory and the invariant checks keep all entries.
   */
  private static final int LARGEST_COMMAND = 3 << 20;
  /** More time than any request takes here, with all its round trips. */
  private static final long ENOUGH_MILLIS = 500;
  /** The time that TCP needs to retry a connection attempt, and to retransmit data that was lost a few times. */
  private static final long TCP_MILLIS = 3_000;

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final OptionEnds ends;
  private final RaftOptions options;
  private final NoAlarm noAlarm = new NoAlarm();
  /** The longest time that an idle follower waits for its leader. */
  private final long idleTimeout;
  /** The connections for commands that a power failure may have left half open, as pairs of sender and receiver. */
  private final Set<List<SimServer>> halfOpen = new HashSet<>();

  private ExtremeRun(long seed, Plant plant) {
    cluster = SimCluster.of(seed).plant(plant).machines(SizedMachine::new).watch(noAlarm);
    random = cluster.world().split("extremes");
    ends = OptionEnds.draw(random, Set.of()).withTimers(random);
    options = ends.applyTo(new RaftOptions().setNodeId("any").setSegmentBytes(1 << 16)
      .setLeaseReads(random.nextBoolean()));
    idleTimeout = options.getMaxElectionTimeout() * Math.max(1, options.getIdleSlowdown());
    cluster.overHttp(new Host.Tuning(random.nextBoolean() ? 256 << 10 : 4 << 20, random.nextDouble(0.1), false))
      .limits(own -> new RaftOptions(options).setNodeId(own.getNodeId()).setAddress(own.getAddress()));
  }

  /** Throws a {@link Violation} if an invariant is broken. */
  public static void run(long seed, Plant plant) {
    run(new ExtremeRun(seed, plant), ExtremeRun::play);
  }

  /**
   * Sends several commands at once, without faults. Half of the seeds have no sessions, whose retries would hide a lost
   * result. Returns the events that the run has covered.
   */
  public static Coverage runWithBursts(long seed, Plant plant) {
    ExtremeRun run = new ExtremeRun(seed, plant);
    if (seed % 2 == 0) {
      run.options.setSessionTimeout(0);
    }
    run(run, ExtremeRun::sendBursts);
    return run.cluster.coverage();
  }

  private static void run(ExtremeRun run, Consumer<ExtremeRun> script) {
    try {
      script.accept(run);
    } catch (Violation broken) {
      String seen = broken.getMessage().substring(broken.invariant().length() + 2).lines().findFirst().orElse("");
      throw new Violation(broken.invariant(), seen + ", at " + run.cluster.world().millis() + " ms with "
        + run.ends.values() + "\n" + run.cluster.describe());
    } finally {
      run.cluster.close();
    }
  }

  private void play() {
    cluster.start("1", "2", "3");
    calm();
    for (int i = 0; i < FAULTS; i++) {
      fault();
      calm();
    }
    noAlarm.check();
  }

  private void sendBursts() {
    cluster.start("1", "2", "3");
    settle();
    cluster.servers().forEach(this::askAtOnce);
  }

  private void calm() {
    settle();
    cluster.world().tell("a calm time begins");
    long term = term();
    askEach();
    cluster.run(random.nextLong(3, 6) * idleTimeout);
    askEach();
    if (term() != term) {
      throw new Violation(STEADY_LEADER, "nothing has failed since term " + term + ", but it is term " + term());
    }
  }

  private long term() {
    return cluster.servers().stream().mapToLong(server -> server.state().term()).max().orElseThrow();
  }

  /** Waits for the timeouts that a fault has started, and then until all servers have the same state. */
  private void settle() {
    cluster.run(TCP_MILLIS + 3 * options.getMaxElectionTimeout());
    cluster.runUntil("all servers are up to date", TCP_MILLIS + 20 * idleTimeout + snapshotMillis(),
      () -> cluster.leader().map(SimServer::state).filter(leader -> cluster.servers().stream().allMatch(server ->
        server.state().lastApplied() == leader.lastIndex() && server.state().term() == leader.term())).isPresent());
    if (cluster.servers().stream().map(server -> ((SizedMachine) server.machine()).applied()).distinct().count() > 1) {
      throw new Violation("equal replicas", "the servers have applied different commands");
    }
  }

  /**
   * True if the options send a snapshot in chunks of one byte, or at one byte per second. That takes long, because a
   * snapshot contains the results that sessions remember.
   */
  private boolean hasSlowSnapshots() {
    return options.getSnapshots().getChunkBytes() == 1 || options.getSnapshots().getMaxBytesPerSecond() == 1;
  }

  private long snapshotMillis() {
    return hasSlowSnapshots() ? 5_000_000 : 0;
  }

  private int resultBytes() {
    List<Integer> sizes = SizedMachine.RESULT_BYTES;
    return sizes.get(random.nextInt(hasSlowSnapshots() ? 2 : sizes.size() - (random.nextInt(10) == 0 ? 0 : 1)));
  }

  private int commandBytes() {
    int most = Math.min(options.getMaxCommandBytes(), LARGEST_COMMAND);
    return switch (random.nextInt(8)) {
      case 0 -> most;
      case 1 -> most + 1;
      case 2 -> 1 + random.nextInt(most);
      default -> 1 + random.nextInt(Math.min(most, 200));
    };
  }

  private void askEach() {
    int resultBytes = resultBytes();
    Buffer request = SizedMachine.asking(resultBytes, commandBytes());
    boolean reads = random.nextInt(3) == 0;
    for (SimServer server : cluster.servers()) {
      Future<Buffer> outcome = reads ? server.node().read(request) : server.node().request(request);
      // the first attempt fails on a connection that a fault has left half open; a retry follows within two heartbeats
      long deadline = cluster.world().millis() + ENOUGH_MILLIS
        + Math.max(RaftOptions.DEFAULT_REQUEST_TIMEOUT, 2 * options.getHeartbeatInterval());
      cluster.runUntil("the request ends", Integer.MAX_VALUE,
        () -> outcome.isComplete() || cluster.world().millis() > deadline);
      if (!outcome.isComplete() || !isAllowed(server, reads, request, resultBytes, outcome)) {
        throw new Violation(SAME_OUTCOME, "a " + (reads ? "query" : "command") + " of " + request.length()
          + " bytes with a result of " + resultBytes + " ends at " + server.state().role() + " " + server.id()
          + " with " + (outcome.succeeded() ? outcome.result().length() + " bytes"
          : outcome.failed() ? outcome.cause() : "nothing"));
      }
      cluster.run(options.getRequestTimeout() < ENOUGH_MILLIS ? 20 : 0);
      if (retryMayFillTheLeader(request)) {
        cluster.run(ENOUGH_MILLIS);
      }
    }
  }

  /** A follower repeats a slow command. That retry is an open request of the leader, even after the first response. */
  private boolean retryMayFillTheLeader(Buffer request) {
    return request.length() > BURST_BYTES && options.getHeartbeatInterval() < ENOUGH_MILLIS
      && (options.getMaxPendingRequests() < BURST || options.getMaxPendingBytes() < (long) BURST * request.length());
  }

  /** Sends small commands that a follower may forward in one batch. Their results have all sizes. */
  private void askAtOnce(SimServer server) {
    // a single command first, which opens the stream and shows whether the options allow any request
    Future<Buffer> first = server.node().request(SizedMachine.asking(0, 1));
    cluster.runUntil("the request ends", Integer.MAX_VALUE, first::isComplete);
    int commands = Math.min(BURST, options.getMaxPendingRequests());
    if (first.failed() || options.getRequestTimeout() < ENOUGH_MILLIS || options.getMaxPendingBytes() < BURST_BYTES) {
      return;
    }
    // each drawn size follows two small results, whose response it must not share if it is large
    List<Integer> sizes = IntStream.range(0, commands).mapToObj(i -> i % 3 == 2 ? resultBytes() : i % 3).toList();
    List<Future<Buffer>> outcomes =
      sizes.stream().map(bytes -> server.node().request(SizedMachine.asking(bytes, 1))).toList();
    cluster.runUntil("the requests end", Integer.MAX_VALUE, () -> outcomes.stream().allMatch(Future::isComplete));
    List<?> ends = outcomes.stream().map(each -> each.succeeded() ? each.result().length() : each.cause()).toList();
    if (!ends.equals(sizes)) {
      throw new Violation(SAME_OUTCOME, "commands with results of " + sizes + " bytes end at " + server.state().role()
        + " " + server.id() + " with " + ends);
    }
  }

  private boolean isAllowed(SimServer server, boolean reads, Buffer request, int resultBytes, Future<Buffer> outcome) {
    Reason reason = outcome.cause() instanceof RejectedException rejected ? rejected.reason() : Reason.NONE;
    if (request.length() > options.getMaxCommandBytes()) {
      return reason == Reason.TOO_LARGE;
    }
    boolean wasHalfOpen = !reads && cluster.leader().filter(to -> halfOpen.remove(List.of(server, to))).isPresent();
    if (outcome.succeeded()) {
      return outcome.result().length() == resultBytes;
    }
    return options.getRequestTimeout() < ENOUGH_MILLIS
      || (options.getMaxHops() == 0 && !server.state().isLeader() && reason == Reason.NOT_LEADER)
      // without sessions, a follower cannot retry a command that it has forwarded
      || (options.getSessionTimeout() == 0 && wasHalfOpen && outcome.cause() instanceof UnknownOutcomeException);
  }

  /** One server fails for a few election timeouts, while requests of all sizes are open everywhere. */
  private void fault() {
    for (SimServer server : cluster.servers()) {
      server.node().request(SizedMachine.asking(resultBytes(), commandBytes()));
    }
    cluster.runMicros(random.nextLong(5_000));
    SimServer any = Faults.randomServer(cluster, random).orElseThrow();
    SimServer victim = random.nextBoolean() ? any : cluster.leader().orElse(any);
    switch (random.nextInt(5)) {
      case 0 -> victim.kill();
      case 1 -> {
        victim.crash();
        cluster.servers().stream().filter(other -> other != victim)
          .forEach(other -> halfOpen.add(List.of(other, victim)));
      }
      case 2 -> victim.pause();
      case 3 -> cluster.isolate(victim.id());
      default -> cluster.servers().forEach(victim::disconnectedFrom);
    }
    for (int i = random.nextInt(6); i > 0; i--) {
      cluster.run(options.getMaxElectionTimeout());
      Faults.randomServer(cluster, random).orElseThrow().node().request(SizedMachine.asking(0, 1));
    }
    cluster.heal();
    victim.resume();
    if (!victim.running()) {
      victim.start();
    }
  }
}
