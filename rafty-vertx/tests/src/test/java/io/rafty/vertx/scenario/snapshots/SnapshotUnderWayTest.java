package io.rafty.vertx.scenario.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower needs a snapshot because its leader has compacted the log, and something interferes. */
@Simulated
class SnapshotUnderWayTest {

  private static final int SLOW = 2_000;

  /** A state machine that waits for its gate before each command. */
  private record Gated(StateMachine machine, Supplier<Future<Void>> gate) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return gate.get().compose(open -> machine.apply(index, command));
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return machine.query(query);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return machine.snapshot();
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return machine.restore(index, chunks);
    }
  }

  private final Map<String, Future<Void>> gates = new TreeMap<>();
  private final SimCluster cluster = SimCluster.of(4).machines(KeyValueStateMachine::create)
    .plant(new Plant() {
      @Override
      public StateMachine machine(String server, StateMachine machine) {
        return new Gated(machine, () -> gates.getOrDefault(server, Future.succeededFuture()));
      }
    })
    .limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(0).setChunkBytes(100)
      .setMaxBytesPerSecond(SLOW)));
  private SimServer leader;
  private SimServer follower;

  @BeforeEach
  void start() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(300);
    leader = cluster.leader().orElseThrow();
    follower = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
  }

  private void put(SimServer at, int commands) {
    for (int i = 0; i < commands; i++) {
      cluster.await(at.node().typed(KvCommand.CODEC, KvResult.CODEC)
        .request(KvCommand.put("k" + i, Buffer.buffer("v".repeat(50)), KvCommand.ANY)));
    }
  }

  /** The log keeps the entries after the last snapshot but one. */
  private void shortenLog(SimServer server) {
    for (int snapshots = 0; snapshots < 2; snapshots++) {
      put(server, 20);
      cluster.await(server.node().snapshot()).close();
    }
  }

  private void leaveBehind() {
    cluster.isolate(follower.id());
    cluster.run(1_000);
    shortenLog(leader);
    assertTrue(leader.durableBaseIndex() > follower.state().lastIndex(), "the missing entries should be compacted");
  }

  private boolean upToDate() {
    return cluster.leader().isPresent() && cluster.servers().stream().allMatch(server -> server.running()
      && server.state().lastApplied() == cluster.leader().get().state().lastIndex());
  }

  private void awaitUpToDate() {
    cluster.runUntil("all are up to date", 60_000, this::upToDate);
  }

  private void oneSnapshotWasEnough() {
    assertEquals(1, cluster.coverage().of("snapshots restored"), () -> "snapshots restored\n" + cluster.describe());
  }

  @Test
  void aRestoredStateCanBeReadBeforeTheNextCommand() {
    leaveBehind();
    cluster.heal();
    awaitUpToDate();
    oneSnapshotWasEnough();
    Future<Buffer> read = follower.node().readLocal(KvCommand.CODEC.encode(KvCommand.get("k1")));
    cluster.run(10);
    assertTrue(read.succeeded(), () -> "the follower does not answer\n" + cluster.describe());
  }

  /** Otherwise the follower would need the next snapshot at once, and so on. */
  @Test
  void entriesAfterASnapshotInTransferStayInTheLog() {
    leaveBehind();
    cluster.heal();
    cluster.run(300);
    shortenLog(leader);
    shortenLog(leader);
    assertFalse(upToDate(), "the snapshot should still be on its way");
    awaitUpToDate();
    oneSnapshotWasEnough();
  }

  @Test
  void anInterruptedSnapshotDoesNotPreventTheNextOne() {
    leaveBehind();
    cluster.heal();
    cluster.run(300);
    cluster.isolate(follower.id());
    cluster.run(11L * follower.options().getMaxElectionTimeout());
    assertEquals(0, cluster.coverage().of("snapshots restored"), "half of it should have arrived");
    cluster.heal();
    awaitUpToDate();
    put(leader, 1);
    cluster.await(follower.node().snapshot()).close();
  }

  @Test
  void aBackupCompletesDespiteASnapshotFromTheLeader() {
    put(leader, 1);
    follower.snapshotDisk().stall(true);
    Future<SnapshotStore.Reader> backup = follower.node().snapshot();
    cluster.run(100);
    leaveBehind();
    cluster.heal();
    cluster.run(1_000);
    assertFalse(backup.isComplete());
    follower.snapshotDisk().stall(false);
    cluster.await(backup).close();
    awaitUpToDate();
  }

  /** The entries that are being read are gone: the snapshot must be restored nevertheless. */
  @Test
  void aSnapshotMayReplaceEntriesThatAreAboutToBeApplied() {
    Promise<Void> gate = Promise.promise();
    gates.put(follower.id(), gate.future());
    put(leader, 5);
    cluster.run(200);
    assertTrue(follower.state().lastApplied() < follower.state().commitIndex(), "it should have something to apply");
    leaveBehind();
    cluster.heal();
    cluster.runUntil("its log begins after the snapshot", 20_000, () -> follower.durableBaseIndex() > 0);
    follower.disk().stall(true);
    gate.complete();
    cluster.run(10);
    follower.disk().stall(false);
    awaitUpToDate();
  }

  /** A transfer that never begins must not keep the log of a former leader forever. */
  @Test
  void aLeaderDeposedBeforeItSendsASnapshotForgetsTheTransfer() {
    leaveBehind();
    leader.snapshotDisk().stall(true);
    cluster.heal();
    cluster.run(200);
    cluster.isolate(leader.id());
    cluster.runUntil("it steps down", 20_000, () -> !leader.state().isLeader());
    leader.snapshotDisk().stall(false);
    cluster.run(100);
    cluster.heal();
    awaitUpToDate();
    long before = leader.state().lastIndex();
    shortenLog(leader);
    shortenLog(leader);
    assertTrue(leader.durableBaseIndex() >= before, () -> "the log still begins after entry "
      + leader.durableBaseIndex() + "\n" + cluster.describe());
  }

  /** At this rate, a whole chunk takes longer than both sides wait for the next one. */
  @Test
  @Tag("full")
  void aSnapshotArrivesHoweverLowTheRate() {
    put(leader, 100);
    leaveBehind();
    cluster.servers().forEach(server -> {
      server.kill();
      server.options().getSnapshots().setChunkBytes(4_000).setMaxBytesPerSecond(200);
      server.start();
    });
    cluster.heal();
    awaitUpToDate();
  }
}
