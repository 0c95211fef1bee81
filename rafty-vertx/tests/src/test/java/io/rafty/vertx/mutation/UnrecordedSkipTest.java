package io.rafty.vertx.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.mutation.MutatedSources.Edit;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An upgrade right after a command was skipped in release 590f2758. That release records neither the failure, nor that
 * a database has moved past the skipped command.
 */
@Simulated
@Tag("full")
class UnrecordedSkipTest implements Plant {

  /** A state machine that has no state, and fails at one particular command. */
  private static final class Frail implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return command.toString().equals("bad") ? Future.failedFuture("a bug") : Future.succeededFuture(command);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer())));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return chunks.forEach(chunk -> { });
    }
  }

  private Nodes version = MutantLoader.nodes(MutatedSources.compile(List.of(
    new Edit("node/machine/FailedMachine", "core.recordFailure(", "List.of("),
    new Edit("protocol/members/Skipping", "applied.objection().isPresent()", "false"),
    new Edit("node/snapshots/SnapshotCoordinator", "notesFirst(notes)", "notesFirst(false)"))));
  private final SimCluster cluster = SimCluster.of(1).plant(this).machines(Frail::new).onDatabases();

  @Override
  public Nodes nodes() {
    return version;
  }

  private void restartAll() {
    cluster.servers().forEach(SimServer::kill);
    cluster.servers().forEach(SimServer::start);
    cluster.run(5_000);
  }

  @Test
  void databasesThatHavePassedOverTheCommandGoOn() {
    cluster.start("1", "2", "3").run(2_000);
    SimServer leader = cluster.leader().orElseThrow();
    long bad = leader.state().lastIndex() + 1;
    List.of("bad", "behind it").forEach(command -> leader.node().request(Buffer.buffer(command)));
    cluster.run(10_000);
    cluster.await(leader.node().skip(bad));
    cluster.run(2_000);
    restartAll();
    cluster.servers().forEach(server -> assertEquals(bad + 1, server.disks().database().index()));

    version = Nodes.PLAIN;
    restartAll();

    assertEquals("more", cluster.await(cluster.request("1", "more")).toString());
  }
}
