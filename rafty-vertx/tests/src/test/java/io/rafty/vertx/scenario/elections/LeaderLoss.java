package io.rafty.vertx.scenario.elections;

import io.rafty.vertx.sim.BusyServers;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;

/** The ways to lose a leader. */
enum LeaderLoss {

  /** The leader is killed, so its connections close. */
  KILLED,
  /** The leader's process is paused. */
  FROZEN,
  /** The leader keeps running, but all its packets are lost. */
  CUT_OFF;

  /**
   * Makes the leader of the first group fail, and returns the milliseconds until another server has committed an entry.
   */
  long failover(BusyServers servers) {
    SimCluster cluster = servers.groups().get(0);
    SimServer leader = servers.leader();
    switch (this) {
      case KILLED -> leader.kill();
      case FROZEN -> leader.pause();
      case CUT_OFF -> cluster.isolate(leader.id());
    }
    return untilReplaced(servers, leader);
  }

  /** Returns the milliseconds until another server leads, and has committed an entry of its term. */
  static long untilReplaced(BusyServers servers, SimServer leader) {
    return servers.runUntil("another server leads", 60_000, () -> leader.cluster().leader()
      .filter(next -> next != leader && next.durableTermAt(next.state().commitIndex()) == next.state().term())
      .isPresent());
  }
}
