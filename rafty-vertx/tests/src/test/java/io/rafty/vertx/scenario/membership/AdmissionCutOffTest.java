package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that is cut off from the majority adds a sixth server, but never commits that entry. */
@Simulated
@Tag("full")
class AdmissionCutOffTest {

  private static final String[] FIVE = {"1", "2", "3", "4", "5"};

  private final SnapshotOptions snapshots = new SnapshotOptions().setLogBytes(2_000).setChunkBytes(300)
    .setMaxBytesPerSecond(1_000_000);
  private final SimCluster cluster = SimCluster.of(12)
    .limits(options -> options.setMaxEntriesPerAppend(10).setSnapshots(snapshots));
  private List<String> majority;
  private SimServer learner;

  private void addDuringPartition(int entriesBefore) {
    cluster.start(FIVE);
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    for (int i = 0; i < entriesBefore; i++) {
      cluster.await(cluster.request("1", "x".repeat(100) + i));
    }
    String leader = cluster.leader().orElseThrow().id();
    String follower = leader.equals("1") ? "2" : "1";
    majority = Stream.of(FIVE).filter(id -> !id.equals(leader) && !id.equals(follower)).toList();
    learner = cluster.add("6", List.of(leader, follower));
    cluster.partition(List.of(leader, follower, "6"), majority);
    learner.start();
    cluster.runUntil("it has the beginning of the log", 15_000, () -> learner.state().lastIndex() > 0);
  }

  private boolean isMember() {
    return cluster.leader().filter(leader -> leader.state().configuration().member("6").isPresent()).isPresent();
  }

  /** No server has the entries any more that would show whether it was a member. */
  @Test
  void itIsAddedAgainEvenIfTheOthersHaveCompactedTheirLogs() {
    addDuringPartition(0);
    cluster.run(10_000);
    assertTrue(learner.state().configuration().member("6").isPresent(), "it should have the entry that added it");
    for (int i = 0; i < 400; i++) {
      cluster.await(cluster.request(majority.get(0), "x".repeat(100) + i));
    }
    cluster.heal();
    cluster.runUntil("it is added again", 60_000, this::isMember);
  }

  /** It was properly added later, but does not know that. */
  @Test
  void onceItIsRemovedItStaysRemoved() {
    addDuringPartition(0);
    cluster.heal();
    cluster.runUntil("it is added again", 60_000, this::isMember);
    learner.kill();
    cluster.run(3_000);
    cluster.await(cluster.leader().orElseThrow().node().remove("6"));
    cluster.run(5_000);
    learner.start();
    cluster.run(30_000);
    assertEquals(false, isMember(), cluster::describe);
  }

  /** It knows a configuration without itself, as if it had been removed. */
  private void isAddedAgainWithoutThatEntry() {
    addDuringPartition(300);
    cluster.isolate("6");
    cluster.run(15_000);
    assertTrue(learner.state().configuration().member("6").isEmpty(), "it should not have the entry that added it");
    cluster.heal();
    cluster.runUntil("it is added again", 60_000, this::isMember);
  }

  /** Its part of the log lists its earlier incarnation, as the log in a copied folder does. */
  @Test
  void aMemberWithANewDiskIsAddedAgain() {
    snapshots.setLogBytes(0);
    cluster.start(FIVE);
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    cluster.await(cluster.leader().orElseThrow().node().transferLeadership("1"));
    for (int i = 0; i < 300; i++) {
      cluster.await(cluster.request("1", "x" + i));
    }
    SimServer emptied = cluster.server("5");
    emptied.wipe();
    cluster.run(3_000);
    // the entry that admits server 5 reaches only the leader's disk, which is lost
    List<String> others = List.of("2", "3", "4");
    others.forEach(id -> cluster.server(id).disk().stall(true));
    cluster.request("1", "keeps the disks busy");
    emptied.start();
    cluster.runUntil("it has the beginning of the log", 15_000, () -> emptied.state().durableIndex() > 0);
    cluster.server("1").wipe();
    for (String id : others) {
      cluster.server(id).crash();
      cluster.server(id).disk().stall(false);
      cluster.server(id).start();
    }
    cluster.runUntil("it is added again", 60_000, () -> emptied.state().lastApplied() > 300);
  }

  @Test
  void itIsAddedAgainIfItHasOnlyASnapshot() {
    isAddedAgainWithoutThatEntry();
  }

  @Test
  void itIsAddedAgainIfItHasOnlyTheFirstEntries() {
    snapshots.setLogBytes(0);
    isAddedAgainWithoutThatEntry();
  }
}
