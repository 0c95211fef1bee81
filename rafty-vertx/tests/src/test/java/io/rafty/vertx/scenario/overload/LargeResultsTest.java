package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node pauses between commands with large results, so that they are sent before more are in memory. */
@Simulated
class LargeResultsTest {

  private static final int RESULT_BYTES = 700_000;
  private static final int COMMANDS = 30;

  /** A journal whose results are large. */
  private record Verbose(Journal journal) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return journal.apply(index, command).map(Buffer.buffer(new byte[RESULT_BYTES]).appendBuffer(command));
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return journal.query(query);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return journal.snapshot();
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return journal.restore(index, chunks);
    }
  }

  @Test
  void allCommandsAreAnsweredWhileReadsAndASnapshotUseThePauses() {
    SimCluster cluster = SimCluster.of(3).machines(() -> new Verbose(new Journal()));
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    SimServer leader = cluster.leader().orElseThrow();
    cluster.await(leader.node().request(Buffer.buffer("first")));
    List<Future<Buffer>> results = IntStream.range(0, COMMANDS)
      .mapToObj(command -> leader.node().request(Buffer.buffer("command " + command))).toList();
    Future<SnapshotStore.Reader> snapshot = leader.node().snapshot();
    Future<Buffer> read = leader.node().read(Buffer.buffer());
    for (int command = 0; command < COMMANDS; command++) {
      Buffer result = cluster.await(results.get(command));
      assertEquals("command " + command, result.getString(RESULT_BYTES, result.length()));
    }
    cluster.await(read);
    assertTrue(cluster.await(snapshot).meta().lastIncludedIndex() > 0);
    cluster.run(2_000);
    assertEquals(1, cluster.servers().stream().map(server -> server.state().lastApplied()).distinct().count());
  }
}
