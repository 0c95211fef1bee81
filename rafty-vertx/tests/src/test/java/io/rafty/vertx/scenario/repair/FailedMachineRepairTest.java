package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The state machine of one follower fails at a command, and an operator has that server take the leader's state. */
@Simulated
class FailedMachineRepairTest extends Story {

  private final Set<StateMachine> failing = new HashSet<>();
  private boolean throwing;

  private final class FailsOnce implements StateMachine {

    private final Journal journal = new Journal();

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      if (!failing.remove(this)) {
        return journal.apply(index, command);
      } else if (throwing) {
        throw new IllegalStateException("a fault of this server");
      }
      return Future.failedFuture(new IllegalStateException("a fault of this server"));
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

  @ParameterizedTest
  @CsvSource({"true, 600000", "false, 600000", "false, 0"})
  void theRepairSucceedsHoweverTheStateMachineHasFailed(boolean byThrowing, long sessionTimeout) {
    throwing = byThrowing;
    SimCluster cluster = newCluster().repairing().machines(FailsOnce::new)
      .limits(options -> options.setSessionTimeout(sessionTimeout)).start("a", "b", "c");
    write(cluster, "first");
    cluster.run(300);
    SimServer follower = followers(cluster).get(0);
    failing.add(follower.machine());
    write(cluster, "second");
    cluster.runUntil("it fails", 5_000, failing::isEmpty);

    cluster.await(leader(cluster).node().repair(follower.id()));
    cluster.run(10_000);
    assertFalse(follower.node().ended().isComplete(), () -> String.valueOf(follower.node().ended().cause()));
    assertEquals("first second", cluster.await(follower.node().read(Buffer.buffer())).toString());
  }
}
