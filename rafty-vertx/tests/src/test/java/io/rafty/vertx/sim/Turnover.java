package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.sim.linearizability.Linearizability;
import io.rafty.vertx.testkit.internal.Network;
import io.rafty.vertx.testkit.internal.StoryEvent;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A cluster with at most five voters, whose servers come and go. Each start has a new id. */
public final class Turnover {

  /** Less than a heartbeat interval: what takes no longer has waited for no timer. A round trip takes about 1 ms. */
  public static final long ROUND_TRIPS = 80;
  /** The longest election timeout. */
  public static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final List<Integer> VOTERS = List.of(0, 1, 2, 3, 3, 5);

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final List<SimServer> members = new ArrayList<>();
  private final List<RaftEvent> events = new ArrayList<>();

  /** Founds a cluster with one server, and has the others join at once. */
  public Turnover(long seed, Plant plant, int size) {
    cluster = SimCluster.of(seed).plant(plant).machines(KeyValueStateMachine::create)
      .limits(options -> options.setMaxVoters(5).setSessionTimeout(600_000).setLeaseReads(seed % 4 == 3)
        .setSnapshots(new SnapshotOptions().setLogBytes(seed % 3 == 2 ? 5_000 : 0)));
    random = cluster.world().split("turnover");
    cluster.network().weather(new Network.Weather(0, 0, 200, 200, 0));
    start(add(List.of()));
    awaitVoters(5 * RaftOptions.DEFAULT_HEARTBEAT_INTERVAL + ROUND_TRIPS);
    join(size - 1);
  }

  /** One thing after the other happens on a quiet network, and each must be over in its time. */
  public static void calm(long seed, Plant plant) {
    Turnover run = new Turnover(seed, plant, 1 + (int) (seed % 7));
    for (int step = 0; step < 10; step++) {
      run.cluster.run(run.random.nextInt(2) * run.random.nextInt(500));
      switch (run.random.nextInt(run.members.size() < 3 ? 3 : 6)) {
        case 0, 1 -> run.join(1 + run.random.nextInt(4));
        case 2 -> run.leave(run.some(run.random.nextInt(run.members.size())), run.random.nextInt(3_000));
        case 3 -> run.remove(run.any());
        case 4 -> run.bury(run.any());
        default -> run.buryAlive(run.any(), run.random.nextBoolean());
      }
    }
    run.leave(run.members(), run.random.nextInt(3_000));
  }

  /** Everything happens at once, amid faults and clients. Afterwards the cluster must recover. */
  public static void stormy(long seed, Plant plant) {
    Turnover run = new Turnover(seed, plant, 3 + (int) (seed % 5));
    SimCluster cluster = run.cluster;
    SimServer stays = run.any();
    Clients clients = new Clients(cluster, 3, 2, 200_000);
    cluster.network().weather(new Network.Weather(run.random.nextDouble(0.1), run.random.nextDouble(0.1), 100,
      500 + run.random.nextInt(10_000), run.random.nextDouble(0.03)));
    for (int step = 0; step < 40; step++) {
      run.disturb(stays);
      cluster.run(run.random.nextInt(run.random.nextBoolean() ? 20 : 1_500));
    }
    clients.stop();
    cluster.heal();
    cluster.network().weather(Network.Weather.CALM);
    cluster.run(4 * TIMEOUT);
    run.members().stream().filter(server -> !server.running()).forEach(SimServer::start);
    cluster.runUntil("the requests of clients end", 20_000, clients::idle);
    cluster.runUntil("all that were not removed are members", 20_000, () -> {
      cluster.leader().ifPresent(leader -> run.members.removeIf(server -> leader.state().configuration().removed()
        .contains(server.serverId())));
      return run.settled();
    });
    Linearizability.check(clients.history()).ifPresent(why -> {
      throw new Violation("linearizability", why);
    });
  }

  private void disturb(SimServer stays) {
    SimServer server = random.nextInt(3) == 0 ? cluster.leader().filter(members::contains).orElse(stays) : any();
    if (!server.running()) {
      server.start();
      return;
    }
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> start(add(List.of(stays.address(), server.address())));
      case 3, 4 -> Stream.of(server, any()).filter(each -> each != stays && each.running() && each.state().running())
        .forEach(each -> leave(each, 3 * TIMEOUT));
      case 5 -> cluster.isolate(server.id());
      case 6 -> {
        server.crash();
        server.start();
      }
      case 7 -> Optional.of(any()).filter(other -> other != stays).ifPresent(other -> server.node().remove(other.id()));
      default -> cluster.heal();
    }
  }

  /** The cluster. */
  public SimCluster cluster() {
    return cluster;
  }

  /** The servers that should be members, the oldest first. */
  public List<SimServer> members() {
    return List.copyOf(members);
  }

  /** The leader. */
  public SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  /** The events of all servers so far. */
  public List<RaftEvent> events() {
    return events;
  }

  private SimServer any() {
    return members.get(random.nextInt(members.size()));
  }

  private List<SimServer> some(int count) {
    return Stream.generate(this::any).distinct().limit(count).toList();
  }

  /** Links differ in speed, but keep the order of messages as connections do: a gap is mended only by a heartbeat. */
  private SimServer add(List<String> peers) {
    String id = "s" + cluster.servers().size();
    for (SimServer other : members) {
      cluster.network().slow(id, other.id(), random.nextInt(600));
      cluster.network().slow(other.id(), id, random.nextInt(600));
    }
    return cluster.add(id, peers);
  }

  private SimServer start(SimServer server) {
    members.add(server);
    server.start();
    server.node().onEvent(events::add);
    return server;
  }

  /** Starts servers at the same moment. Each must answer a read, and get its vote if one is free. */
  public void join(int count) {
    List<SimServer> fresh = Stream.generate(() -> start(add(List.of(leader().address())))).limit(count).toList();
    long began = cluster.world().millis();
    cluster.runUntil("the nodes run", ROUND_TRIPS, () -> fresh.stream().allMatch(each -> each.state().running()));
    List<Future<Buffer>> reads = fresh.stream()
      .map(each -> each.node().read(KvCommand.CODEC.encode(KvCommand.get("k")))).toList();
    cluster.runUntil("new servers answer reads", ROUND_TRIPS, Future.all(reads)::succeeded);
    awaitVoters(began + ROUND_TRIPS - cluster.world().millis());
  }

  /** Has servers leave at the same moment. */
  public void leave(List<SimServer> leavers) {
    leave(leavers, 0);
  }

  private void leave(List<SimServer> leavers, int microsApart) {
    List<Future<Void>> ends = new ArrayList<>();
    for (SimServer server : leavers) {
      cluster.runMicros(microsApart);
      ends.add(leave(server, 10 * TIMEOUT));
    }
    cluster.runUntil("all have left", ROUND_TRIPS, Future.all(ends)::succeeded);
    if (!members.isEmpty()) {
      awaitVoters(ROUND_TRIPS);
    }
  }

  /** The process ends with its node. */
  public Future<Void> leave(SimServer server, long timeoutMillis) {
    return server.leave(timeoutMillis).andThen(end -> {
      if (end.succeeded()) {
        members.remove(server);
      }
    });
  }

  /** Has the leader remove a server. */
  public void remove(SimServer server) {
    cluster.tell(server, StoryEvent.Kind.NOTE, "is to be removed");
    Future<Configuration> removal = leader().node().remove(server.id());
    members.remove(server);
    cluster.runUntil(server.id() + " is removed", ROUND_TRIPS, removal::succeeded);
    if (removal.result().voters().size() != voters()) {
      throw new Violation("number of voters", "the removal of " + server.id() + " has led to " + removal.result());
    }
    awaitVoters(ROUND_TRIPS);
  }

  /** A server dies. Its vote must have moved to a learner, if there is one, before it is removed. */
  private void bury(SimServer server) {
    server.crash();
    cluster.run(5 * TIMEOUT);
    cluster.runUntil("the vote of " + server.id() + " has moved", 0, () -> cluster.leader()
      .filter(leader -> members.size() == voters() || !leader.state().configuration().isVoter(server.id()))
      .isPresent());
    remove(server);
  }

  /** A server is removed while it is frozen or cut off. It must find out when it is back. */
  public void buryAlive(SimServer server, boolean frozen) {
    if (frozen) {
      server.pause();
    } else {
      cluster.isolate(server.id());
    }
    cluster.run(5 * TIMEOUT);
    cluster.runUntil(server.id() + " reports its isolation", 0,
      () -> frozen || events.contains(new RaftEvent.Isolated(server.id(), true)));
    remove(server);
    server.resume();
    cluster.heal();
    cluster.runUntil(server.id() + " reports its removal", TIMEOUT + ROUND_TRIPS,
      () -> events.contains(new RaftEvent.Removed(server.id())));
    server.kill();
  }

  private int voters() {
    return VOTERS.get(Math.min(members.size(), 5));
  }

  private void awaitVoters(long millis) {
    cluster.runUntil(members.size() + " members have " + voters() + " voters", millis, this::settled);
  }

  private boolean settled() {
    return cluster.leader().map(SimServer::state).filter(leader -> !leader.configuration().joint()
      && leader.configuration().members().size() == members.size() && leader.configuration().voters().size() == voters()
      && members.stream().allMatch(each -> each.state().lastApplied() == leader.lastIndex())).isPresent();
  }
}
