package io.rafty.vertx.scenario.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A state machine whose snapshot begins with a checkpoint of a database, which takes time and may fail. */
@Simulated
class CheckpointTest {

  private Function<Journal, Future<Optional<ChunkSource>>> checkpoint = Journal::snapshot;

  private final class Database implements StateMachine {

    private final Journal journal = new Journal();

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return journal.apply(index, command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return journal.query(query);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return checkpoint.apply(journal);
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return journal.restore(index, chunks);
    }
  }

  private final SimCluster cluster = SimCluster.of(3).machines(Database::new)
    .limits(options -> options.setSnapshots(options.getSnapshots().setLogBytes(0)));
  private SimServer server;

  @BeforeEach
  void start() {
    cluster.start("1");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    server = cluster.server("1");
    cluster.await(cluster.request("1", "a"));
  }

  private String read() {
    return cluster.await(server.node().read(Buffer.buffer())).toString();
  }

  @Test
  void theNextCommandWaitsForTheCheckpointAndIsAppliedOnce() {
    Promise<Void> worker = Promise.promise();
    checkpoint = journal -> worker.future().compose(runs -> journal.snapshot());
    Future<?> backup = server.node().snapshot();
    cluster.run(100);
    assertEquals("a", read());
    Future<Buffer> next = cluster.request("1", "b");
    cluster.run(100);
    assertFalse(next.isComplete());

    worker.complete();
    cluster.await(next);
    cluster.await(backup);
    server.kill();
    server.start();
    cluster.run(5_000);
    assertEquals("a b", read());
  }

  private void assertWarnsAndGoesOn() {
    Future<?> backup = server.node().snapshot();
    cluster.runUntil("an answer", 5_000, backup::isComplete);
    assertTrue(backup.failed() && backup.cause().getMessage().contains("no space"), backup::toString);
    cluster.await(cluster.request("1", "b"));
    assertTrue(server.state().note().contains("a snapshot could not be taken"), server.state()::note);

    checkpoint = Journal::snapshot;
    cluster.await(server.node().snapshot()).close();
    cluster.run(100);
    assertEquals("", server.state().note());
    assertEquals("a b", read());
  }

  @Test
  void aCheckpointThatThrowsIsAWarning() {
    checkpoint = journal -> {
      throw new IllegalStateException("no space");
    };
    assertWarnsAndGoesOn();
  }

  @Test
  void aChunkThatCannotBeReadIsAWarning() {
    checkpoint = journal -> Future.succeededFuture(Optional.of(() -> Future.failedFuture("no space")));
    assertWarnsAndGoesOn();
  }
}
