package io.rafty.vertx.scenario.elections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A voter whose disk is stalled still answers every heartbeat. The cluster must rely on it no more than on a dead
 * voter.
 */
@Simulated
public class StalledVoterTest extends Story {

  /** Stalls the disk of the first follower, in a cluster that has nothing to write. */
  private static List<SimServer> stalled(SimCluster cluster) {
    cluster.run(3000);
    List<SimServer> followers = followers(cluster);
    followers.get(0).disk().stall(true);
    return followers;
  }

  private static RejectedException refusal(SimCluster cluster, Future<Configuration> change) {
    cluster.runUntil("the change ends", 10_000, change::isComplete);
    assertTrue(change.cause() instanceof RejectedException, () -> "rejected: " + change);
    return (RejectedException) change.cause();
  }

  @Test
  public void aRemovalThatLeavesAStalledVoterInEveryMajorityIsRejected() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    List<SimServer> followers = stalled(cluster);
    write(cluster, "without it");
    cluster.run(2000);

    RejectedException why = refusal(cluster, leader(cluster).node().remove(followers.get(1).id()));
    assertTrue(why.getMessage().contains("[" + followers.get(0).id() + "] have not stored"), why::getMessage);
    write(cluster, "afterwards");
  }

  @Test
  public void aDangerousRemovalIsRejectedBeforeAWriteHasShownTheStall() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    List<SimServer> followers = stalled(cluster);

    refusal(cluster, leader(cluster).node().remove(followers.get(1).id()));
    write(cluster, "afterwards");
  }

  @Test
  public void aStalledVoterCanBeRemoved() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    List<SimServer> followers = stalled(cluster);

    cluster.await(leader(cluster).node().remove(followers.get(0).id()));
    write(cluster, "afterwards");
  }

  @Test
  public void aFollowerLeavesAndCommandsGoOn() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    List<SimServer> followers = stalled(cluster);

    cluster.await(followers.get(1).node().leave(10_000));
    write(cluster, "afterwards");
  }

  @Test
  public void theLeaderLeavesAndCommandsGoOn() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    List<SimServer> followers = stalled(cluster);

    cluster.await(leader(cluster).node().leave(10_000));
    cluster.await(cluster.request(followers.get(1).id(), "afterwards"));
  }

  @Test
  public void withMaxVotersItsVoteMovesToALearner() {
    SimCluster cluster = newCluster().limits(options -> options.setMaxVoters(3)).start("1", "2", "3", "4", "5");
    List<SimServer> followers = stalled(cluster);
    write(cluster, "without it");
    cluster.run(2000);

    assertFalse(leader(cluster).state().configuration().isVoter(followers.get(0).id()));
    followers.get(1).crash();
    write(cluster, "with three of five");
  }

  @Test
  @Tag("full")
  public void withoutMaxVotersANewServerTakesItsVoteOnceItIsGone() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    List<SimServer> followers = stalled(cluster);
    cluster.add("4", List.of(leader(cluster).id())).start();
    cluster.run(10_000);
    assertEquals(List.of("1", "2", "3"), leader(cluster).state().configuration().voters(), "4 may go as it came");

    cluster.run(35_000);
    Configuration members = leader(cluster).state().configuration();
    assertTrue(members.isVoter("4"));
    assertFalse(members.isVoter(followers.get(0).id()));
  }

  @Test
  @Tag("full")
  public void theStatusDoesNotCountAVoterThatGetsNoEntries() {
    SimCluster cluster = newCluster().limits(options -> options.setMaxEntriesPerAppend(1).setMaxAppendsInFlight(1))
      .start("1", "2", "3");
    SimServer slow = followers(cluster).get(0);
    slow.disk().latency(() -> 50_000);
    for (int i = 0; i < 200; i++) {
      cluster.request(leader(cluster).id(), "command " + i);
    }
    cluster.run(3000);

    ClusterStatus status = cluster.await(ClusterStatus.of(leader(cluster).node()));
    assertEquals(OptionalInt.of(0), status.margin(), status::headline);
    cluster.run(60_000);
    assertEquals(OptionalInt.of(1), cluster.await(ClusterStatus.of(leader(cluster).node())).margin());
  }
}
