package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.transport.link.Pulses;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One of many groups on its servers, as {@code RaftGroups} runs it: idle most of the time, with timers that fire
 * together with those of the other groups, and woken by the heartbeat that the groups share. Its leaders fail in ways
 * that close no connection.
 */
public final class IdleGroup {

  /** The name of the invariant: an idle group replaces a silent leader about as soon as a busy group does. */
  public static final String SHARED_HEARTBEAT = "shared heartbeat";

  private static final String GROUP = "/groups/idle";
  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  /** Allows two shared heartbeats to notice the silence, and time for a few split votes. */
  private static final long FAILOVER = 7 * TIMEOUT;
  private static final int LEADERS = 6;

  private final SimCluster cluster;
  private final RandomGenerator random;

  private IdleGroup(long seed, Plant plant) {
    cluster = SimCluster.of(seed).plant(plant).machines(KeyValueStateMachine::create).withJournals()
      .limits(options -> options.setIdleSlowdown(seed % 2 == 0 ? 50 : 10).setLeaseReads(seed % 5 != 4));
    random = cluster.world().split("idle");
    cluster.watch(new DeposedLeaders(cluster));
    List<String> ids = seed % 3 == 2 ? List.of("1", "2", "3", "4", "5") : List.of("1", "2", "3");
    ids.forEach(id -> cluster.add(id, ids.stream().map(each -> each + GROUP).toList()).moveTo(id + GROUP));
    cluster.servers().forEach(this::start);
  }

  /** Throws a {@link Violation} if an invariant is broken. */
  public static void run(long seed, Plant plant) {
    IdleGroup group = new IdleGroup(seed, plant);
    for (int i = 0; i < LEADERS; i++) {
      group.loseLeader();
    }
  }

  private void start(SimServer server) {
    server.start();
    List<String> others = cluster.servers().stream().filter(other -> other != server).map(SimServer::id).toList();
    Runnable beat = Pulses.to(others, other -> ask(server, cluster.server(other)),
      silent -> cluster.plant().nodes().missing(server.node(), silent + GROUP));
    server.env().schedule(random.nextLong(TIMEOUT), () -> repeat(server.env(), beat));
  }

  private static void repeat(SimEnv env, Runnable beat) {
    env.schedule(TIMEOUT, () -> repeat(env, beat));
    beat.run();
  }

  private Future<?> ask(SimServer from, SimServer to) {
    Promise<Void> echo = Promise.promise();
    cluster.network().sendOnce(from.id(), to.id(),
      () -> to.env().execute(() -> cluster.network().sendOnce(to.id(), from.id(), echo::complete)));
    return echo.future();
  }

  private void loseLeader() {
    cluster.run((6 + random.nextInt(10)) * TIMEOUT + random.nextLong(TIMEOUT));
    cluster.runUntil("a leader", 0, () -> cluster.leader().isPresent());
    SimServer leader = cluster.leader().orElseThrow();
    switch (random.nextInt(4)) {
      case 0 -> leader.crash();
      case 1 -> leader.pause();
      default -> { }
    }
    cluster.isolate(leader.id());
    long end = cluster.world().millis() + FAILOVER;
    while (cluster.leader().filter(next -> next != leader).isEmpty()) {
      if (cluster.world().millis() > end) {
        throw new Violation(SHARED_HEARTBEAT, leader.id() + " is silent for " + FAILOVER + " ms, and none leads\n"
          + cluster.describe());
      }
      cluster.run(50);
    }
    leader.resume();
    cluster.run(100);
    cluster.heal();
    if (!leader.running()) {
      start(leader);
    }
  }
}
