package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The entry that skips a command comes so long after that command in the log that many messages lie between the two
 * entries. No server may apply the command before it has received the skip.
 */
@Simulated
class LateSkipTest {

  private static final int COMMANDS_BETWEEN = 60;

  private final SimCluster cluster = SimCluster.of(11).machines(PoisonTest.FAILS)
    .limits(options -> options.setSessionTimeout(600_000).setMaxEntriesPerAppend(5)
      .setSnapshots(options.getSnapshots().setLogBytes(0)));
  private boolean applied;

  private SimServer leader() {
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  /** Skips the command, and restarts these servers with a version that could apply it. Returns the command's index. */
  private long skipAndCorrect(Predicate<SimServer> present) {
    cluster.request(leader().id(), PoisonTest.POISON);
    for (int i = 0; i < COMMANDS_BETWEEN; i++) {
      cluster.request(leader().id(), "after" + i);
    }
    cluster.run(20_000);
    long index = cluster.await(leader().node().vitals()).failedAt();
    cluster.await(leader().node().skip(index));
    cluster.runUntil("they stop", 20_000, () -> cluster.servers().stream().noneMatch(SimServer::running));
    cluster.machines(() -> new PoisonTest.Frail(new Journal(), () -> applied = true));
    cluster.servers().stream().filter(present).forEach(SimServer::start);
    cluster.run(5_000);
    assertTrue(leader().state().lastApplied() > index + COMMANDS_BETWEEN);
    return index;
  }

  private void assertCatchesUpWithoutIt(SimServer server) {
    server.start();
    cluster.run(20_000);
    assertFalse(applied, "the skipped command was applied");
    assertEquals(cluster.await(leader().node().read(Buffer.buffer())),
      cluster.await(server.node().read(Buffer.buffer())));
  }

  @Test
  void aNewServerWaitsForTheDecision() {
    cluster.start("1", "2", "3");
    skipAndCorrect(server -> true);
    assertCatchesUpWithoutIt(cluster.add("4", List.of("1", "2", "3")));
  }

  @Test
  @Tag("full")
  void aFollowerThatWasDownWaitsForTheDecision() {
    cluster.start("1", "2", "3");
    cluster.run(3_000);
    SimServer down = cluster.servers().stream().filter(server -> server != leader()).findFirst().orElseThrow();
    down.kill();
    skipAndCorrect(server -> server != down);
    assertCatchesUpWithoutIt(down);
  }

  @Test
  void anOperatorWhoIsInDoubtCanSkipAgain() {
    cluster.start("1", "2", "3");
    long index = skipAndCorrect(server -> true);
    for (SimServer server : cluster.servers()) {
      cluster.await(server.node().skip(index));
    }
    assertEquals(List.of(index), leader().state().configuration().skipped());
  }
}
