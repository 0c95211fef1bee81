package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.sim.Load;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.Site;
import io.rafty.vertx.sim.SlowLinks;
import io.rafty.vertx.sim.Violation;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that, with a healthy majority, throughput returns to a fair share of what the slowest required resource
 * allows. The required resources are the leader's state machine, and its links to the fastest followers that form a
 * majority. No other server may limit the throughput.
 */
final class FairShare {

  private static final double SHARE = 0.7;
  /** Enough time for the cluster to notice a fault and change its leader, more than once. */
  private static final long REACTION_MILLIS = 10_000;
  private static final int SECONDS = 10;
  /** The same for a single fault, which takes one election or handover, and at worst a second one. */
  private static final long SINGLE_REACTION_MILLIS = 6_000;
  /** Throughput is measured for this long if nothing limits it. */
  private static final int FULL_LOAD_SECONDS = 2;

  private FairShare() {
  }

  /** Lets the cluster recover under load, and then measures it. */
  static void judge(SimCluster cluster, List<Site> sites, Load load) {
    cluster.run(REACTION_MILLIS);
    if (2 * sites.stream().filter(Site::healthy).count() < sites.size()) {
      return;
    }
    double least = sites.stream().filter(Site::healthy).mapToDouble(leader -> allowedBy(leader, sites)).min()
      .orElseThrow();
    // a leader may accept every command until its first command is overdue, so wait until that backlog is applied
    cluster.run((long) (RaftOptions.DEFAULT_REQUEST_TIMEOUT * Load.PER_SECOND / least));
    long before = load.answered();
    double allowed = 0;
    for (int second = 0; second < SECONDS; second++) {
      // an unhealthy or missing leader does not lower the expected throughput, since a healthy server could lead
      allowed += sites.stream().filter(Site::healthy).filter(site -> site.server().state().isLeader()).findFirst()
        .map(leader -> allowedBy(leader, sites)).orElse(least);
      cluster.run(1_000);
    }
    long answered = load.answered() - before;
    if (answered < SHARE * allowed) {
      throw new Violation(SlowLinks.FAIR_SHARE, answered + " of " + Math.round(allowed) + " possible commands were"
        + " answered in " + SECONDS + " s");
    }
  }

  /**
   * For a cluster whose quorum has no limits. Waits until its throughput is back, and fails if that is too late.
   *
   * @param hiddenMillis for how long no server can notice the fault
   */
  static void judgeFullLoad(SimCluster cluster, Load load, long hiddenMillis) {
    long deadline = cluster.world().millis() + hiddenMillis + SINGLE_REACTION_MILLIS;
    long answered;
    do {
      long before = load.answered();
      cluster.run(1_000 * FULL_LOAD_SECONDS);
      answered = load.answered() - before;
      if (answered >= SHARE * Load.PER_SECOND * FULL_LOAD_SECONDS) {
        return;
      }
    } while (cluster.world().millis() <= deadline);
    throw new Violation(SlowLinks.FAIR_SHARE, answered + " of " + Load.PER_SECOND * FULL_LOAD_SECONDS
      + " commands were answered in " + FULL_LOAD_SECONDS + " s");
  }

  private static double allowedBy(Site leader, List<Site> sites) {
    double link = sites.stream().filter(site -> site != leader && site.healthy()).map(leader::bytesPerSecondTo)
      .sorted(Comparator.reverseOrder()).toList().get(sites.size() / 2 - 1);
    return Math.min(Load.PER_SECOND, Math.min(leader.commandsPerSecond(), link / Load.BYTES));
  }
}
