package io.rafty.vertx.sim;

import io.rafty.vertx.kv.KvCommand;
import java.util.List;
import java.util.function.UnaryOperator;

/** Runs in which servers are short of CPU time, but none fails. Each throws a {@link Violation} if a leader changes. */
public final class LoadRuns {

  /** Nearly the default of {@code maxPendingRequests}. A leader needs 1.5 s to take so many requests. */
  private static final int FLOOD = 60_000;

  private LoadRuns() {
  }

  /** Another thread gives a leader more reads at once than its event loop can take in an election timeout. */
  public static void floodOfReads(long seed, Plant plant) {
    floodOfReads(seed, plant, 1);
  }

  /** The same for all groups that one server leads. Returns the longest pass of any event loop, in microseconds. */
  static long floodOfReads(long seed, Plant plant, int groups) {
    return flood(new BusyServers(seed, plant, 3, groups, UnaryOperator.identity()), FLOOD, KvCommand.get("load"));
  }

  /** The same with so many commands. */
  static long floodOfCommands(long seed, Plant plant, int groups, int commands) {
    return flood(new BusyServers(seed, plant, 3, groups, UnaryOperator.identity()), commands, BusyServers.SMALL_PUT);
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
