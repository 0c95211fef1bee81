package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator removes a sixth server, which is a learner beside five voters: it stays removed. */
@Simulated
@Tag("full")
class RemovedLearnerTest {

  private static final String[] FIVE = {"1", "2", "3", "4", "5"};

  private final SimCluster cluster = SimCluster.of(12).limits(options -> options.setSnapshots(new SnapshotOptions()
    .setLogBytes(2_000).setChunkBytes(300).setMaxBytesPerSecond(1_000)));
  private SimServer learner;

  private void addLearner(int entries) {
    cluster.start(FIVE);
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    for (int i = 0; i < entries; i++) {
      cluster.await(cluster.request("1", "x".repeat(100) + i));
    }
    learner = cluster.add("6", List.of(FIVE));
    learner.start();
    cluster.run(5_000);
    assertEquals(true, cluster.leader().orElseThrow().state().configuration().member("6").isPresent());
  }

  private void remove() {
    cluster.await(cluster.leader().orElseThrow().node().remove("6"));
    cluster.run(10_000);
  }

  private void assertStaysRemoved() {
    cluster.run(30_000);
    assertEquals(Optional.empty(), cluster.leader().orElseThrow().state().configuration().member("6"),
      cluster::describe);
  }

  @Test
  void aRunningLearnerStaysRemoved() {
    addLearner(0);
    remove();
    assertStaysRemoved();
  }

  /** It no longer knows which entries were committed. */
  @Test
  void aRestartedLearnerStaysRemoved() {
    addLearner(0);
    remove();
    learner.kill();
    learner.start();
    assertStaysRemoved();
  }

  @Test
  void aLearnerThatWasDownDuringItsRemovalStaysRemoved() {
    addLearner(0);
    learner.kill();
    cluster.run(3_000);
    remove();
    learner.start();
    assertStaysRemoved();
  }

  /** A learner that never catches up is the most likely to be removed. It has no log yet, and knows no members. */
  @Test
  void aLearnerWithoutItsFirstSnapshotStaysRemoved() {
    addLearner(400);
    assertEquals(0, learner.state().lastIndex());
    remove();
    assertStaysRemoved();
  }
}
