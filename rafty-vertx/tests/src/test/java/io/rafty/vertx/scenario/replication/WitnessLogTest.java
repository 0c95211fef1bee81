package io.rafty.vertx.scenario.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two servers with a state, and '3', a witness: it runs no state machine, but its log must not grow forever. */
@Simulated
class WitnessLogTest {

  private static final int LOG_BYTES = 2_000;
  private static final int VALUE_BYTES = 100;

  private final SimCluster cluster = SimCluster.of(7).machines(KeyValueStateMachine::create)
    .limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(LOG_BYTES).setChunkBytes(500)));

  @BeforeEach
  void begin() {
    List.of("1", "2", "3").forEach(id -> cluster.add(id, List.of("1", "2", "3")));
    cluster.server("3").options(options -> options.setWitness(true));
    List.of("1", "2", "3").forEach(id -> cluster.server(id).start());
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(5_000);
  }

  private SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  /** Writes each of some keys again and again. */
  private void put(int commands, int keys) {
    for (int i = 0; i < commands; i++) {
      cluster.await(leader().node().typed(KvCommand.CODEC, KvResult.CODEC)
        .request(KvCommand.put("k" + i % keys, Buffer.buffer("v".repeat(VALUE_BYTES)), KvCommand.ANY)));
    }
    cluster.run(1_000);
  }

  private long held(String id) {
    SimServer server = cluster.server(id);
    return server.state().lastIndex() - server.durableBaseIndex();
  }

  @Test
  void aWitnessCompactsItsLogLikeTheOthers() {
    put(500, 5);
    assertTrue(held("3") <= 2 * held(leader().id()), () -> "the witness holds " + held("3") + " entries, the leader "
      + held(leader().id()) + "\n" + cluster.describe());
  }

  /** Otherwise a few entries would cost the transfer of a large state each time. */
  @Test
  @Tag("full")
  void aLargeStateIsSentAgainOnlyAfterAsMuchWasWritten() {
    int keys = 200;
    put(keys, keys);
    long before = cluster.coverage().of("logs of a witness shortened");
    put(2 * keys, keys);
    long copies = cluster.coverage().of("logs of a witness shortened") - before;
    assertTrue(copies >= 1 && copies <= 3, () -> copies + " copies while twice the state was written");
  }

  /** The witness has the entries already: the leader need not keep them. */
  @Test
  @Tag("full")
  void aSlowSnapshotKeepsNoEntriesInTheLeadersLog() {
    cluster.servers().forEach(server -> {
      server.kill();
      server.options(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(LOG_BYTES).setChunkBytes(500)
        .setMaxBytesPerSecond(1_000)));
      server.start();
    });
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    put(2_000, 200);
    assertTrue(held(leader().id()) < 100, () -> "the leader holds " + held(leader().id()) + " entries");
  }

  /** Only the witness has the entries committed with the dead leader. It sends them to the other server. */
  @Test
  void aWitnessSendsASnapshotInPlaceOfCompactedEntries() {
    SimServer first = leader();
    SimServer away = cluster.server(first.id().equals("1") ? "2" : "1");
    away.kill();
    put(500, 5);
    cluster.await(first.node().typed(KvCommand.CODEC, KvResult.CODEC)
      .request(KvCommand.put("last", Buffer.buffer("precious"), KvCommand.ANY)));
    assertTrue(cluster.server("3").durableBaseIndex() > 0, cluster::describe);
    first.kill();
    away.start();
    cluster.runUntil("it leads", 60_000, () -> away.state().isLeader());
    Buffer last = cluster.await(away.node().typed(KvCommand.CODEC, KvResult.CODEC).read(KvCommand.get("last"))).value();
    assertEquals("precious", last.toString());
  }
}
