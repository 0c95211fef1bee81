package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.http.RouteLimits.any;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.http.RouteCluster.Server;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.exchange.SmallShares;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** One seed of {@link RandomRoutesTest}: rounds of requests, each with its own faults and its own free memory. */
final class RouteRun {

  /** What happens to the cluster while the requests of a round are open. */
  private enum Fault {
    NONE, SLOW_REPLICATION, LOST_RESPONSES, TRANSFER, LOST_LEADER, NO_QUORUM, STOP
  }

  /** Each seed plays all of these, in its own order. */
  private static final List<Fault> FAULTS = List.of(Fault.NONE, Fault.NONE, Fault.NONE, Fault.NONE, Fault.NONE,
    Fault.NONE, Fault.NONE, Fault.NONE, Fault.SLOW_REPLICATION, Fault.SLOW_REPLICATION, Fault.LOST_RESPONSES,
    Fault.LOST_RESPONSES, Fault.TRANSFER, Fault.LOST_LEADER, Fault.LOST_LEADER, Fault.NO_QUORUM);
  private static final int ROUNDS_WITH_STOPPED_NODE = 3;
  private static final int AMPLE_BYTES = 64 << 20;

  private final StatePairs<RouteStates.Moment> pairs;
  private final RandomGenerator random;
  private final RouteLimits limits;
  private final RouteWorkload workload;
  /** Releases the memory that the current round has taken. */
  private final List<Runnable> releases = new ArrayList<>();
  private RouteCluster cluster;
  private RouteCallers callers;

  RouteRun(long seed, StatePairs<RouteStates.Moment> pairs) {
    SplittableRandom generator = new SplittableRandom(seed);
    this.pairs = pairs;
    this.limits = RouteLimits.draw(generator.split());
    this.workload = new RouteWorkload(generator.split());
    this.random = generator.split();
  }

  /** Plays and judges the seed, and returns its attempts. */
  List<RouteAttempt> play() {
    long heldBefore = heldBytes();
    SmallShares shares = new SmallShares(limits.bodyShare(), limits.responseShare());
    try (shares; RouteCluster servers = new RouteCluster(limits, this::arrived);
         RouteCallers clients = new RouteCallers(servers)) {
      cluster = servers;
      callers = clients;
      desert();
      List<Fault> faults = new ArrayList<>(FAULTS);
      while (!faults.isEmpty()) {
        round(faults.remove(random.nextInt(faults.size())));
      }
      for (int round = 0; round < ROUNDS_WITH_STOPPED_NODE; round++) {
        round(round == 0 ? Fault.STOP : Fault.NONE);
      }
      workload.attempts.forEach(attempt -> await(attempt.ended.future()));
      new RouteOutcomes(limits, List.copyOf(workload.attempts), finalCounts()).check();
      until("all memory of bodies and responses is released", () -> heldBytes() <= heldBefore);
    } finally {
      releaseMemory();
    }
    return workload.attempts;
  }

  /** Clients disconnect without reading, first with the memory of this seed and then with ample memory. */
  private void desert() {
    desert(false);
    SmallShares ample = new SmallShares(AMPLE_BYTES, AMPLE_BYTES);
    try (ample) {
      desert(true);
    }
  }

  private void desert(boolean hasAmpleMemory) {
    for (boolean usesStream : List.of(true, false)) {
      long heldBefore = heldBytes();
      new DesertingClient(cluster, cluster.awaitLeader()).desert(usesStream, hasAmpleMemory);
      until("the responses of a client that has disconnected are released", () -> heldBytes() <= heldBefore);
    }
  }

  private static long heldBytes() {
    return MemoryLimit.SHARED.held() + MemoryLimit.UNREAD.held() + HeapUsage.PROCESS.answerBytes();
  }

  private void arrived(RaftNode node, RoutingContext http) {
    String number = http.request().getHeader(RouteCallers.ATTEMPT_HEADER);
    if (number != null) {
      RouteAttempt attempt = workload.attempts.get(Integer.parseInt(number));
      Runnable observe = () -> pairs.observe(new RouteStates.Moment(attempt, node, node.state(), http));
      observe.run();
      http.addHeadersEndHandler(status -> observe.run());
      attempt.hasArrived = true;
    }
  }

  private void round(Fault fault) {
    Server leader = cluster.awaitLeader();
    Promise<Void> maySend = Promise.promise();
    Promise<Void> mayRead = Promise.promise();
    takeMemory();
    begin(fault);
    // so many requests overload a node that cannot replicate them
    boolean floods = fault == Fault.SLOW_REPLICATION || fault == Fault.STOP;
    List<RouteAttempt> sent = send(floods ? 5 * limits.pendingRequests() : burstSize(), maySend, mayRead);
    if (random.nextBoolean()) {
      // the memory changes between the admission of a request and its response
      releaseMemory();
      takeMemory();
    }
    Future<?> strike = strike(fault, leader);
    sent.addAll(send(burstSize(), maySend, mayRead));
    maySend.complete();
    if (fault == Fault.LOST_LEADER) {
      cluster.awaitLeader();
    }
    if (random.nextBoolean() && fault != Fault.SLOW_REPLICATION) {
      sent.forEach(attempt -> await(attempt.responded.future()));
    }
    cluster.heal();
    sent.forEach(attempt -> await(attempt.responded.future()));
    mayRead.complete();
    sent.forEach(attempt -> await(attempt.ended.future()));
    await(strike.otherwiseEmpty());
    releaseMemory();
  }

  private int burstSize() {
    return random.nextInt(4, 20);
  }

  /** Sends a burst, and waits until it has arrived. The calls of clients outlast the round, because they retry. */
  private List<RouteAttempt> send(int size, Promise<Void> maySend, Promise<Void> mayRead) {
    List<RouteAttempt> burst =
      new ArrayList<>(Stream.generate(() -> workload.next(cluster.servers)).limit(size).toList());
    burst.forEach(attempt -> callers.send(attempt, maySend.future(), mayRead.future()));
    burst.removeIf(attempt -> attempt.call.kind().usesClient());
    until("the requests have arrived",
      () -> burst.stream().allMatch(attempt -> attempt.hasArrived || attempt.ended.future().isComplete()));
    return burst;
  }

  /** The part of a fault that precedes the first burst. */
  private void begin(Fault fault) {
    if (fault == Fault.LOST_RESPONSES) {
      cluster.loseResponses();
    } else if (fault == Fault.NO_QUORUM) {
      cluster.servers.forEach(cluster::cutOff);
      until("no server leads", () -> cluster.servers.stream().noneMatch(server -> server.node().state().isLeader()));
    } else if (fault != Fault.NONE) {
      cluster.holdReplication();
    }
  }

  /** The part of a fault that hits the open requests of the first burst. */
  private Future<?> strike(Fault fault, Server leader) {
    Future<?> end = switch (fault) {
      case TRANSFER -> leader.node().transferLeadership();
      case STOP -> (random.nextBoolean() ? any(random, cluster.servers) : leader).node().stop();
      default -> Future.succeededFuture();
    };
    if (fault == Fault.LOST_LEADER && random.nextBoolean()) {
      // the followers get the entries, but the leader does not hear of that
      cluster.deafen(leader);
    } else if (fault == Fault.LOST_LEADER) {
      cluster.cutOff(leader);
    }
    if (fault != Fault.SLOW_REPLICATION) {
      cluster.releaseReplication();
    }
    return end;
  }

  private void takeMemory() {
    take(MemoryLimit.SHARED, limits.bodyShare(), 4);
    take(MemoryLimit.UNREAD, limits.responseShare(), 2);
    if (random.nextInt(3) == 0) {
      HeapUsage.Answer others = HeapUsage.PROCESS.newAnswer();
      others.resize(HeapShare.heap());
      HeapUsage.Answer ordinary = HeapUsage.PROCESS.newAnswer();
      ordinary.resize(HeapShare.QUEUED_ANSWERS.bytes());
      releases.addAll(List.of(others::close, ordinary::close));
    }
  }

  /** In one of so many cases, takes most of a share, all of it, or also its reserve for small messages. */
  private void take(MemoryLimit limit, long share, int odds) {
    if (random.nextInt(odds) == 0) {
      releases.add(FullMemory.take(limit, cluster.vertx.getOrCreateContext(),
        any(random, List.of(share * 7 / 8, share, 2 * share))));
    }
  }

  private void releaseMemory() {
    releases.forEach(Runnable::run);
    releases.clear();
  }

  /** A new command comes first, so that the counts include each command that a leader has accepted. */
  private Map<String, Integer> finalCounts() {
    AtomicReference<Map<String, Integer>> counts = new AtomicReference<>();
    RouteApplication.Add last = new RouteApplication.Add("last", "", 0, RouteCall.Handling.APPLY);
    until("the final counts", () -> {
      Server leader = cluster.awaitLeader();
      counts.set(await(leader.node().request(last.toJson())
        .compose(applied -> leader.application().counts(leader.node())).otherwiseEmpty()));
      return counts.get() != null;
    });
    return counts.get();
  }
}
