package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.MapState;
import io.rafty.vertx.shared.RaftMap;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Checks after the faults, with a stable leader: entries and registrations must expire in time, and not too early. */
final class SharedPeace {

  /** Tolerance for a round of Raft, and for clocks that are read in whole milliseconds. */
  private static final long ROUND_MILLIS = 50;

  private final SimCluster cluster;
  private final SharedClients clients;
  private final double drift;
  private final RandomGenerator random;

  SharedPeace(SimCluster cluster, SharedClients clients, double drift) {
    this.cluster = cluster;
    this.clients = clients;
    this.drift = drift;
    this.random = cluster.world().split("peace");
  }

  void check() {
    SharedProcess any = anyProcess();
    clients.maps().checkLasting(cluster.await(map(any)).entries());
    clients.counters().check(cluster.await(any.shared().counter("counter").compose(counter -> counter.get())));
    clients.check();
    clients.services().checkLasting(cluster.await(any.shared().services().lookup("service")), usableServers());
    clients.services().close(0);
    cluster.run(1_000);
    for (int i = 0; i < 3; i++) {
      entryExpires(1 + random.nextInt(1_000));
    }
    aTimeoutSaysWhoHoldsAndWaits();
    instanceExpires(500 + random.nextInt(500));
  }

  private static Future<MapState<String, Buffer>> map(SharedProcess process) {
    return process.shared().map("map").compose(map -> map.state(""));
  }

  private SharedProcess anyProcess() {
    List<SimServer> servers = usableServers();
    return clients.at(servers.get(random.nextInt(servers.size())));
  }

  private List<SimServer> usableServers() {
    Configuration members = cluster.leader().orElseThrow().state().configuration();
    return cluster.servers().stream().filter(server -> server.running() && !server.witness()
      && members.member(server.id()).isPresent()).toList();
  }

  private void aTimeoutSaysWhoHoldsAndWaits() {
    long term = cluster.leader().orElseThrow().state().term();
    SharedProcess holder = anyProcess();
    Future<FencedLock> free = holder.shared().lock("peace", 0);
    cluster.run(2 * ROUND_MILLIS);
    Future<FencedLock> refused = anyProcess().shared().lock("peace", 6 * ROUND_MILLIS);
    cluster.run(2 * ROUND_MILLIS);
    anyProcess().shared().lock("peace", 10_000).onSuccess(FencedLock::release);
    String why = cluster.await(refused.map("granted").otherwise(Throwable::getMessage));
    boolean right = free.succeeded() && why.endsWith("held by '" + holder.server().id() + "' with token "
      + free.result().token() + "; 1 other request waits, 0 ahead of this one");
    if (!right && cluster.leader().filter(leader -> leader.state().term() == term).isPresent()) {
      throw new Violation("reasons", holder.name() + " has asked for a free lock, and the next is told: " + why);
    }
    free.onSuccess(FencedLock::release);
    cluster.run(4 * ROUND_MILLIS);
  }

  private void entryExpires(long ttl) {
    RaftMap<String, Buffer> map = cluster.await(anyProcess().shared().map("peace"));
    Supplier<Future<Boolean>> there = () -> map.get("key").map(value -> value != null);
    checkExpiry("time to live", ttl, () -> cluster.await(map.put("key", Buffer.buffer("value"), ttl)), () -> { },
      there);
  }

  /** Registers an instance and kills its server: the registration must expire. */
  private void instanceExpires(long ttl) {
    SimServer leader = cluster.leader().orElseThrow();
    List<SimServer> others = usableServers().stream().filter(server -> server != leader).toList();
    if (others.isEmpty()) {
      // the faults have removed all other members
      return;
    }
    SimServer killed = others.get(random.nextInt(others.size()));
    SharedProcess survivor = clients.at(leader);
    Supplier<Future<Boolean>> there = () -> survivor.shared().services().lookup("peace").map(found -> !found.isEmpty());
    checkExpiry("discovery", ttl, () -> cluster.await(clients.at(killed).shared().services().register("peace", "dies",
      new JsonObject(), ttl)), killed::kill, there);
  }

  /** Checks that something exists for its time to live, and not for longer. Proves nothing if the leader changes. */
  private void checkExpiry(String invariant, long ttl, Runnable begin, Runnable meanwhile,
                           Supplier<Future<Boolean>> there) {
    long term = cluster.leader().orElseThrow().state().term();
    long asked = cluster.world().millis();
    begin.run();
    long answered = cluster.world().millis();
    meanwhile.run();
    checkPresence(invariant, asked + (long) (ttl / (1 + drift)) - ROUND_MILLIS, true, there);
    checkPresence(invariant, answered + (long) ((ttl + SharedClients.TICK_MILLIS) / (1 - drift)) + ROUND_MILLIS, false,
      there);
    boolean sameLeader = cluster.leader().orElseThrow().state().term() == term;
    cluster.coverage().count("in peace: " + invariant + (sameLeader ? "" : ", but for the leader"));
  }

  private void checkPresence(String invariant, long at, boolean expected, Supplier<Future<Boolean>> there) {
    if (at <= cluster.world().millis()) {
      return;
    }
    long term = cluster.leader().map(leader -> leader.state().term()).orElse(0L);
    cluster.run(at - cluster.world().millis());
    boolean found = cluster.await(there.get());
    if (found != expected && cluster.leader().filter(leader -> leader.state().term() == term).isPresent()) {
      throw new Violation(invariant, (expected ? "expired too early, at " : "not expired at ")
        + cluster.world().millis() + " ms");
    }
  }
}
