package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Sharing;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimRun;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group whose servers have many other busy groups gathers its commands. */
@Simulated
class CrowdedServerTest {

  private static final int CROWD = 100;

  private record Among(AtomicInteger busyLeaders) implements Nodes, Plant {

    @Override
    public Nodes nodes() {
      return this;
    }

    @Override
    public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                         PeersProvider peers) {
      return LocalNode.create(env, options, log, snapshots, StateMachines.of(machine), peers,
        HostSettings.forGroup(busyLeaders, () -> true));
    }

    @Override
    public Log log(Disk disk, int segmentBytes) {
      return PLAIN.log(disk, segmentBytes);
    }

    @Override
    public StateMachine shared() {
      return PLAIN.shared();
    }

    @Override
    public Sharing sharing(Env env, RaftNode node, SharedDataOptions options) {
      return PLAIN.sharing(env, node, options);
    }

    @Override
    public SnapshotStore snapshots(Disk disk) {
      return PLAIN.snapshots(disk);
    }
  }

  private final AtomicInteger busyLeaders = new AtomicInteger(CROWD);
  private final SimCluster cluster = SimCluster.of(3).plant(new Among(busyLeaders));
  private final List<Future<Buffer>> answers = new ArrayList<>();
  private SimServer leader;

  @BeforeEach
  void aLeaderWaitsForACommit() {
    cluster.start("1", "2", "3").run(5000);
    leader = cluster.leader().orElseThrow();
    cluster.servers().forEach(server -> server.disk().stall(server != leader));
    assertEquals(1, appendedOf(1, ""));
  }

  private long appendedOf(int commands, String padding) {
    long before = leader.state().lastIndex();
    for (int i = 0; i < commands; i++) {
      answers.add(cluster.request(leader.id(), answers.size() + padding));
    }
    cluster.run(2);
    return leader.state().lastIndex() - before;
  }

  @Test
  void commandsWaitForTheCommitAndKeepTheirOrderWhenTheCrowdLeaves() {
    assertEquals(0, appendedOf(2, ""));
    busyLeaders.addAndGet(-CROWD);
    assertEquals(3, appendedOf(1, ""));
    cluster.servers().forEach(server -> server.disk().stall(false));
    cluster.runUntil("all are answered", 50, () -> answers.stream().allMatch(Future::succeeded));
    assertEquals(List.of("0", "1", "2", "3"), cluster.journal(leader.id()));
    assertEquals(0, busyLeaders.get());
  }

  @Test
  void withoutACrowdNoCommandWaits() {
    busyLeaders.addAndGet(-CROWD);
    assertEquals(2, appendedOf(2, ""));
  }

  @Test
  void manyOrLargeCommandsDoNotWait() {
    assertEquals(0, appendedOf(63, ""));
    assertEquals(64, appendedOf(1, ""));
    assertEquals(0, appendedOf(1, ""));
    assertEquals(2, appendedOf(1, "x".repeat(64 << 10)));
  }

  @Test
  void aCommandWaitsForTwoHeartbeatsAtMost() {
    long before = leader.state().lastIndex();
    assertEquals(0, appendedOf(1, ""));
    cluster.run(2 * leader.options().getHeartbeatInterval());
    assertEquals(before + 1, leader.state().lastIndex());
  }

  @Test
  void aLeaderThatStopsEndsItsCommandsAndLeavesTheCrowd() {
    assertEquals(0, appendedOf(1, ""));
    leader.stop();
    cluster.runUntil("all have ended", 2000, () -> answers.stream().allMatch(Future::isComplete));
    assertEquals(CROWD, busyLeaders.get());
  }

  @Test
  @Tag("full")
  void allInvariantsHoldUnderRandomFaults() {
    for (long seed : Depth.seeds(Depth.seedCount(1, 3)).toArray()) {
      new SimRun(seed, new Among(new AtomicInteger(CROWD))).run();
    }
  }
}
