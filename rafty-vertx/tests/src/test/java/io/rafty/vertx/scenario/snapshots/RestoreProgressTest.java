package io.rafty.vertx.scenario.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A follower needs half a minute to restore the leader's snapshot. */
@Simulated
class RestoreProgressTest extends Story {

  private final SimCluster cluster = newCluster().unwrapped().machines(SlowRestore::new)
    .limits(options -> options.setSnapshots(options.getSnapshots().setChunkBytes(1_000).setLogBytes(100)));

  private final class SlowRestore implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer(new byte[30_000]))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return chunks.next().compose(chunk -> chunk.isEmpty() ? Future.succeededFuture()
        : Future.<Void>future(later -> cluster.world().after(1_000_000, later::complete))
          .compose(due -> restore(index, chunks)));
    }
  }

  @Test
  void itsNoteShowsTheProgressAndNothingNeedsAttention() {
    cluster.start("a", "b", "c").run(3_000);
    SimServer follower = followers(cluster).get(0);
    cluster.isolate(follower.id());
    for (int i = 0; i < 20; i++) {
      write(cluster, "a command that is long enough to cause a snapshot soon");
      cluster.run(200);
    }
    cluster.heal();
    cluster.runUntil("the restore begins", 10_000, () -> follower.state().note().startsWith("restoring"));

    for (String percent : List.of("[34]", "[67]")) {
      cluster.run(11_000);
      String note = follower.state().note();
      assertTrue(note.matches("restoring the leader's snapshot: " + percent + "\\d % of 30\\d+ bytes read"), note);
      assertEquals(List.of("restoring-snapshot"),
        follower.node().conditions().stream().map(NodeCondition::kind).toList());
    }
    cluster.runUntil("the restore ends", 12_000, () -> follower.state().note().isEmpty());
  }
}
