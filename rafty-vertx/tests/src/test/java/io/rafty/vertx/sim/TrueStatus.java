package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.status.ClusterStatus;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Checks that the status never says "Works" while the cluster does not work, and never overstates how many servers can
 * be lost. An operator asks a random server twice a second. The status may lag behind by a few election timeouts.
 */
public final class TrueStatus {

  static final String TRUE_STATUS = "true status";

  private static final long NEWS_MILLIS = 3 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final SimCluster cluster;
  private final List<Site> sites;
  private final Load load;
  private final RandomGenerator random;

  public TrueStatus(SimCluster cluster, List<Site> sites, Load load) {
    this.cluster = cluster;
    this.sites = sites;
    this.load = load;
    this.random = cluster.world().split("status");
  }

  public void keepAsking() {
    long known = cluster.world().millis() - NEWS_MILLIS;
    List<Site> voters = voters();
    Faults.randomServer(cluster, random).ifPresent(asked -> ClusterStatus.of(asked.node())
      .onSuccess(status -> cluster.judges().observe(asked, () -> judge(status, known, voters))));
    cluster.world().after(500_000, this::keepAsking);
  }

  /** Returns the current voters. A server that has been gone for long may have lost its vote. */
  private List<Site> voters() {
    return sites.stream().filter(site -> cluster.leader()
      .map(leader -> leader.state().configuration().voters().contains(site.id())).orElse(true)).toList();
  }

  private static long margin(List<Site> voters, long known) {
    return Math.min(voters.stream().filter(site -> site.storedAt(known)).count() - (voters.size() / 2 + 1),
      voters.stream().filter(site -> site.appliedAt(known)).count() - 1);
  }

  private void judge(ClusterStatus status, long known, List<Site> votersWhenAsked) {
    if (!status.headline().startsWith("Works")) {
      return;
    }
    String says = status.server() + " says '" + status.headline() + "', but ";
    if (load.starvesSince(known)) {
      throw new Violation(TRUE_STATUS, says + "no command was answered for " + NEWS_MILLIS + " ms");
    }
    long margin = Math.max(margin(votersWhenAsked, known), margin(voters(), known));
    if (status.margin().orElseThrow() > margin) {
      throw new Violation(TRUE_STATUS, says + "by what its voters can store and apply, the margin is " + margin);
    }
  }
}
