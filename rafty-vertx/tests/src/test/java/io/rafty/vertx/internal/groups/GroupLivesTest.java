package io.rafty.vertx.internal.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group is created, deleted and created again in virtual time. */
@Simulated
@Tag("full")
class GroupLivesTest {

  @Test
  void aMajorityFoundsAGroupAndTheOtherServerJoinsLater() {
    GroupLives group = new GroupLives(1, 3);
    group.start("2");
    group.start("3");
    group.awaitVoters(3, 2);

    group.start("1");
    group.awaitVoters(3, 3);
  }

  @Test
  void readReplicasThatAreAbsentGetNoVotesAndAreNotWaitedFor() {
    GroupLives group = new GroupLives(1, 5, Set.of("4", "5"));
    group.start("2");
    group.start("3");
    group.awaitVoters(3, 2);
    assertEquals(List.of("1", "2", "3"), group.cluster().leader().orElseThrow().state().configuration().voters());

    List.of("1", "4", "5").forEach(group::start);
    group.awaitVoters(3, 5);
  }

  @Test
  void aServerThatHasLostItsDiskVouchesForNothingUntilItHasHeardAll() {
    GroupLives group = new GroupLives(1, 3);
    group.start("1");
    group.start("2");
    group.isolate("3");
    group.awaitVoters(3, 2);

    group.cluster().server("1").crash();
    group.loseDisk("2");
    group.heal();
    group.start("2");
    group.start("3");
    group.run(30_000);

    assertFalse(group.cluster().leader().isPresent());
  }

  @Test
  void aRegisteredGroupIsNotBootstrappedAgainUntilItIsDeleted() {
    GroupLives group = new GroupLives(1, 3);
    List<String> all = List.of("1", "2", "3");
    all.forEach(group::start);
    group.awaitVoters(3, 3);
    group.run(10_000);
    String clusterId = group.clusters().get(0);
    group.cluster().servers().forEach(SimServer::wipe);
    all.forEach(group::start);
    group.run(30_000);
    assertEquals(List.of(), group.clusters());
    assertTrue(group.cluster().server("2").state().note().contains("already exists as cluster " + clusterId));

    group.deleteLostClusters("2");
    group.awaitVoters(3, 3);
  }

  @Test
  void theStatusDoesNotCountOnAMemberThatHasNeverJoined() {
    GroupLives group = new GroupLives(1, 3);
    group.start("1");
    group.start("2");
    group.awaitVoters(3, 2);
    RaftNode node = group.cluster().server("1").node();
    assertEquals(0, group.cluster().await(ClusterStatus.of(node)).margin().orElseThrow());

    group.cluster().server("2").kill();
    group.start("3");
    group.run(10_000);
    ClusterStatus status = group.cluster().await(ClusterStatus.of(node));
    assertEquals("Stopped: 1 of 3 voters answers; start 2", status.headline());
    assertTrue(status.next().contains("Do not delete the group") && status.next().contains("rafty recover"));
  }

  @Test
  void aFoundingThatAnotherHasOvertakenGivesWay() {
    GroupLives group = new GroupLives(1, 3);
    group.start("1");
    group.start("2");
    group.runUntil(() -> !group.cluster().server("1").durableEntries().isEmpty());
    group.cluster().server("1").crash();
    group.start("3");
    group.awaitVoters(3, 2);
    List<String> clusters = group.clusters();
    assertEquals(2, clusters.size());

    group.start("1");

    group.awaitVoters(3, 3);
    assertEquals(1, group.clusters().size());
  }

  @Test
  void twoFoundingsWithoutALeaderMeetAndTheThirdServerDecides() {
    GroupLives group = new GroupLives(1, 3);
    for (String founder : List.of("1", "2")) {
      group.start(founder);
      group.start("3");
      group.runUntil(() -> !group.cluster().server(founder).durableEntries().isEmpty());
      List.of(founder, "3").forEach(id -> group.cluster().server(id).crash());
    }
    group.start("1");
    group.start("2");
    group.run(20_000);
    assertEquals(2, group.clusters().size());
    assertFalse(group.cluster().leader().isPresent());

    group.start("3");

    group.awaitVoters(3, 3);
    assertEquals(1, group.clusters().size());
  }

  @Test
  void twoClustersOfOneGroupNeverArise() {
    long byMajority = Depth.seeds(Depth.seedCount(12, 200)).asLongStream()
      .map(seed -> new GroupLives(seed, seed % 3 == 0 ? 5 : 3).storm()).sum();

    assertTrue(byMajority > 5, () -> "only " + byMajority + " groups were founded by a majority");
  }
}
