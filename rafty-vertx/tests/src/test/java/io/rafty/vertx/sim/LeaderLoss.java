package io.rafty.vertx.sim;

/** The ways to lose a leader. */
enum LeaderLoss {

  /** Its connections close. */
  KILLED,
  /** Its process stands still. */
  FROZEN,
  /** It keeps running, and all its packets are lost. */
  CUT_OFF;

  /** Loses the leader of the first group, and returns the milliseconds until another server has committed an entry. */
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

  /** The milliseconds until another server leads, and has committed an entry of its term. */
  static long untilReplaced(BusyServers servers, SimServer leader) {
    return servers.runUntil("another server leads", 60_000, () -> leader.cluster().leader()
      .filter(next -> next != leader && next.durableTermAt(next.state().commitIndex()) == next.state().term())
      .isPresent());
  }
}
