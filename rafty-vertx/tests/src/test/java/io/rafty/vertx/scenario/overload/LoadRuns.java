package io.rafty.vertx.scenario.overload;

import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.sim.BusyServers;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimEventLoop;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Starvation;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Scenarios in which servers are short of CPU time, but no server fails. Each scenario throws a {@link Violation} if a
 * leader changes.
 */
public final class LoadRuns {

  /** Nearly the default of {@code maxPendingRequests}. A leader needs 1.5 s to accept this many requests. */
  private static final int FLOOD = 60_000;

  private LoadRuns() {
  }

  /** Another thread gives a leader more reads at once than its event loop can take in an election timeout. */
  public static void floodOfReads(long seed, Plant plant) {
    floodOfReads(seed, plant, 1);
  }

  /**
   * Sends a flood of reads to all groups that one server leads. Returns the longest pass of any event loop, in
   * microseconds.
   */
  static long floodOfReads(long seed, Plant plant, int groups) {
    return flood(new BusyServers(seed, plant, 3, groups, UnaryOperator.identity()), FLOOD, KvCommand.get("load"));
  }

  /** Sends a flood of commands instead of reads. Returns the longest pass of any event loop, in microseconds. */
  static long floodOfCommands(long seed, Plant plant, int groups, int commands) {
    return flood(new BusyServers(seed, plant, 3, groups, UnaryOperator.identity()), commands, BusyServers.SMALL_PUT);
  }

  /**
   * Pauses all servers at the same time, five times. A pause lasts up to nearly the longest delay that a server can
   * excuse as its own lateness.
   */
  public static void commonPauses(long seed, Plant plant) {
    commonPauses(drawServers(seed, plant, 1));
  }

  static void commonPauses(BusyServers servers) {
    RandomGenerator random = servers.random();
    for (int i = 0; i < 5; i++) {
      long millis = random.nextLong(300, 2_800);
      for (int server = 0; server < servers.loops().size(); server++) {
        servers.pause(server, random.nextLong(50), millis);
      }
      servers.run(millis + random.nextLong(500, 4_000));
    }
  }

  /** All servers get less than a tenth of a CPU, and wait up to 1.2 s for each slice. */
  public static void commonStarvation(long seed, Plant plant) {
    commonStarvation(drawServers(seed, plant, 1));
  }

  static void commonStarvation(BusyServers servers) {
    List<Starvation> starved = IntStream.range(0, servers.loops().size())
      .mapToObj(server -> servers.starve(server, 1_200)).toList();
    servers.run(20_000);
    starved.forEach(Starvation::end);
    servers.run(2_000);
  }

  /**
   * Starts three or five servers, whose leaders must not change. The seed chooses leases, load, and the slowdown of
   * idle groups.
   */
  static BusyServers drawServers(long seed, Plant plant, int groups) {
    int slowdown = List.of(groups == 1 ? 0 : 50, 3, 10).get((int) (seed % 3));
    BusyServers servers = new BusyServers(seed, plant, seed % 5 == 4 ? 5 : 3, groups,
      options -> options.setIdleSlowdown(slowdown).setLeaseReads(seed % 4 >= 2)).settle();
    if (seed % 2 == 0) {
      servers.sendSteadily(20);
    }
    servers.run(1_000);
    return servers.expectSteadyLeaders();
  }

  private static long flood(BusyServers servers, int requests, KvCommand request) {
    servers.settle().expectSteadyLeaders();
    List<SimServer> leaders = servers.groups().stream().map(group -> group.leader().orElseThrow())
      .filter(leader -> servers.numberOf(leader) == servers.numberOf(servers.leader())).toList();
    servers.loops().forEach(SimEventLoop::takeLongestPassMicros);
    leaders.forEach(leader -> servers.send(leader, requests / leaders.size(), request));
    servers.runUntil("most requests succeed", 10_000, () -> servers.answered() > requests / 2);
    servers.run(2_000);
    return servers.loops().stream().mapToLong(SimEventLoop::takeLongestPassMicros).max().orElseThrow();
  }
}
