package io.rafty.vertx.scenario.snapshots;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The disk of a server's snapshots stalls when the leader's snapshot is stored, but not yet restored. */
@Simulated
@Tag("full")
class StalledRestoreTest {

  private final SimCluster cluster = SimCluster.of(7)
    .limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(100)));

  @Test
  void aServerThatCannotRestoreDoesNotStopTheOthers() {
    List.of("1", "2", "3").forEach(id -> cluster.add(id, List.of("1", "2", "3")));
    SimServer three = cluster.server("3");
    three.options(options -> options.setPriority(1));
    cluster.servers().forEach(SimServer::start);
    cluster.run(10_000);
    three.kill();
    cluster.run(5_000);
    for (int i = 0; i < 30; i++) {
      cluster.await(cluster.request("1", "c" + i));
      cluster.run(50);
    }
    three.start();
    three.node().onEvent(event -> {
      if (event instanceof RaftEvent.SnapshotStored) {
        three.snapshotDisk().stall(true);
      }
    });
    cluster.run(300_000);
    Future<Buffer> answer = cluster.request("1", "late");
    cluster.run(30_000);
    assertTrue(answer.succeeded(), () -> answer.cause() + "\n" + cluster.describe());
  }
}
