package io.rafty.vertx.scenario.overload;

import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.sim.BusyServers;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.Violation;

/** Groups lose their leaders while each vote takes 2 s, which is twice the longest election timeout. */
public final class SlowVotes {

  private static final long VOTE_MICROS = 2_000_000;
  /** Enough time for the election timeouts to double three times, and for a few split votes. */
  private static final long ELECTION_MILLIS = 45_000;

  private SlowVotes() {
  }

  /** Throws a {@link Violation} if no leader is elected. */
  public static void run(long seed, Plant plant) {
    run(seed, plant, 1);
  }

  /** Pre-votes are slow in every second seed. Returns the milliseconds until all groups had new leaders. */
  static long run(long seed, Plant plant, int groups) {
    BusyServers servers = new BusyServers(seed, plant, seed % 3 == 2 ? 5 : 3, groups,
      options -> options.setIdleSlowdown(groups == 1 ? 0 : 50)).settle();
    for (SimCluster group : servers.groups()) {
      group.delayResponses(request -> request instanceof RequestVote vote && (seed % 2 == 1 || !vote.preVote())
        ? VOTE_MICROS : 0);
      group.leader().orElseThrow().kill();
    }
    long millis = servers.runUntil("each group has a leader", ELECTION_MILLIS, servers::allHaveLeaders);
    servers.run(5_000);
    servers.expectSteadyLeaders().run(3_000);
    return millis;
  }
}
