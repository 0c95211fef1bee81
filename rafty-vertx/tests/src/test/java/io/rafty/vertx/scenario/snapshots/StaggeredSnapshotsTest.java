package io.rafty.vertx.scenario.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three servers take snapshots of 8 MiB. A snapshot takes a quarter of a second, and is due about every 8 s. */
@Simulated
@Tag("full")
class StaggeredSnapshotsTest extends Story {

  private static final Buffer STATE = Buffer.buffer(new byte[8 << 20]);
  private static final String COMMAND = "x".repeat(50_000);

  private final SimCluster cluster = newCluster().unwrapped().machines(LargeState::new)
    .limits(options -> options.setSegmentBytes(1 << 20).setSnapshots(options.getSnapshots().setLogBytes(1 << 20)));
  private int snapshots;
  private int inProgress;
  private int overlaps;

  private final class LargeState implements StateMachine {

    private long digest;

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      digest++;
      return Future.succeededFuture();
    }

    @Override
    public Future<OptionalLong> stateDigest() {
      return Future.succeededFuture(OptionalLong.of(digest));
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      snapshots++;
      overlaps += inProgress++ > 0 ? 1 : 0;
      ChunkSource chunks = ChunkSource.of(STATE);
      return Future.succeededFuture(Optional.of(() -> chunks.next().compose(chunk -> chunk.isPresent()
        ? Future.succeededFuture(chunk) : Future.future(end -> cluster.world().after(250_000, () -> {
          inProgress--;
          end.complete(chunk);
        })))));
    }
  }

  private void writeUntilSnapshots(int count) {
    while (snapshots < count || inProgress > 0) {
      write(cluster, COMMAND);
      cluster.run(50);
    }
  }

  @Test
  void largeSnapshotsDoNotOverlapAndTheReplicasAreStillCompared() {
    cluster.start("a", "b", "c").run(3_000);
    writeUntilSnapshots(3);
    assertEquals(2, overlaps, "the size of the first snapshot is not known in advance");
    writeUntilSnapshots(9);
    assertEquals(2, overlaps);
    assertTrue(cluster.servers().stream().allMatch(server -> server.node().conditions().isEmpty()));

    SimServer follower = followers(cluster).get(0);
    ((LargeState) follower.machine()).digest++;
    write(cluster, "x");
    cluster.runUntil("the divergence is found", 5_000, () -> leader(cluster).node().conditions().stream()
      .anyMatch(each -> each.kind().equals("diverged") && each.subject().equals(follower.id())));
  }
}
