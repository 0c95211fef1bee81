package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** Tests the cluster time in a cluster that gets no commands while its leader changes. */
@Simulated
class IdleTimeTest {

  /** Answers each command with its cluster time. */
  private static final class Clock implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.failedFuture("the node passes the time");
    }

    @Override
    public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
      return Future.succeededFuture(Buffer.buffer(Long.toString(clusterMillis)));
    }
  }

  private final SimCluster cluster = SimCluster.of(1).machines(Clock::new).start("1", "2", "3");

  private SimServer leader() {
    cluster.runUntil("a leader", 10_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  private long time() {
    return Long.parseLong(cluster.await(cluster.request(leader().id(), "time")).toString());
  }

  @Test
  void timePassesUnderTheOldAndTheNewLeaderButNeverTooFast() {
    long began = cluster.world().millis();
    long before = time();
    cluster.run(20_000);
    leader().kill();
    cluster.run(20_000);

    long counted = time() - before;
    long passed = cluster.world().millis() - began;
    assertTrue(counted <= passed && counted >= passed - 2_000, counted + " of " + passed + " ms");
  }
}
