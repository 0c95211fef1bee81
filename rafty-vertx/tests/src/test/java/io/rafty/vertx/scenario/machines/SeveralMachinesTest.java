package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.shared.SimulatedSharedData;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Sharing;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The application's state machine, a key-value store and shared data, in one log. */
@Simulated
class SeveralMachinesTest {

  /** Creates nodes with all three. */
  private record Several(Nodes nodes) implements Nodes {

    @Override
    public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                         PeersProvider peers) {
      return LocalNode.create(env, options, log, snapshots, StateMachines.of(machine)
        .with("store", KeyValueStateMachine.create()).with("shared", SharedStateMachine.create()), peers);
    }

    @Override
    public Log log(Disk disk, int segmentBytes) {
      return nodes.log(disk, segmentBytes);
    }

    @Override
    public StateMachine shared() {
      return nodes.shared();
    }

    @Override
    public Sharing sharing(Env env, RaftNode node, SharedDataOptions options) {
      return nodes.sharing(env, node, options);
    }

    @Override
    public SnapshotStore snapshots(Disk disk) {
      return nodes.snapshots(disk);
    }
  }

  private final SimCluster cluster = SimCluster.of(11).plant(new Plant() {
    @Override
    public Nodes nodes() {
      return new Several(Nodes.PLAIN);
    }
  }).limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(2_000).setChunkBytes(300)));

  @BeforeEach
  void begin() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
  }

  private Future<KvResult> put(SimServer at, String key, String value) {
    return at.node().machine("store").typed(KvCommand.CODEC, KvResult.CODEC)
      .request(KvCommand.put(key, Buffer.buffer(value), KvCommand.ANY));
  }

  private String get(SimServer at, String key) {
    return cluster.await(at.node().machine("store").typed(KvCommand.CODEC, KvResult.CODEC).read(KvCommand.get(key)))
      .value().toString();
  }

  private static RaftSharedData shared(SimServer at) {
    return SimulatedSharedData.create(at.surroundings(), at.node().machine("shared"), new SharedDataOptions());
  }

  /** Despite snapshots, and the loss of a leader and of a disk. */
  @Test
  void eachMachineKeepsItsOwnStateWhateverHappensToTheServers() {
    SimServer leader = cluster.leader().orElseThrow();
    SimServer follower = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    RaftSharedData shared = shared(follower);
    for (int i = 0; i < 60; i++) {
      cluster.await(put(follower, "k" + i % 7, "v".repeat(80) + i));
      cluster.await(cluster.request(follower.id(), "own " + i));
      cluster.await(shared.getCounter("c").compose(counter -> counter.incrementAndGet()));
    }
    assertTrue(cluster.coverage().of("logs compacted") > 0);
    follower.wipe();
    follower.start();
    leader.kill();
    leader.start();
    cluster.runUntil("the wiped server is a voter again", 60_000, () -> cluster.leader().isPresent()
      && follower.state().lastApplied() == cluster.leader().get().state().lastIndex());
    assertEquals("v".repeat(80) + 59, get(follower, "k" + 59 % 7));
    long count = cluster.await(shared(follower).getCounter("c").compose(counter -> counter.get()));
    assertEquals(60, count);
    assertEquals(60, cluster.journal(follower.id()).size());
  }

  /** It forwards commands as any follower does. While it leads for a moment, they wait for the next leader. */
  @Test
  void aWitnessForwardsCommandsToAServerWithTheState() {
    SimServer witness = cluster.server("3");
    witness.kill();
    witness.options(options -> options.setWitness(true));
    witness.start();
    cluster.runUntil("a leader with a state", 20_000,
      () -> cluster.leader().filter(each -> each != witness).isPresent());
    cluster.run(5_000);
    cluster.await(put(witness, "k", "passed on"));
    SimServer leader = cluster.leader().orElseThrow();
    SimServer away = cluster.server(leader.id().equals("1") ? "2" : "1");
    away.kill();
    cluster.await(put(leader, "k", "only the witness has it, too"));
    leader.kill();
    away.start();
    cluster.runUntil("the witness leads", 60_000, () -> witness.state().isLeader());
    Future<KvResult> meanwhile = put(away, "other", "v");
    Future<KvResult> there = put(witness, "another", "v");
    cluster.await(meanwhile);
    cluster.await(there);
    assertEquals("only the witness has it, too", get(away, "k"));
  }

  /** The command is rejected at the moment when its server hears of the next leader. */
  @Test
  void aCallerMayTurnToAnotherMachineWhenItsCommandIsRejected() {
    for (String id : List.of("1", "2", "3")) {
      cluster.server(id).kill();
      cluster.server(id).options(options -> options.setMaxHops(0));
      cluster.server(id).start();
    }
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    cluster.leader().orElseThrow().crash();
    List<SimServer> left = cluster.servers().stream().filter(SimServer::running).toList();
    cluster.runUntil("no leader", 20_000, () -> left.stream().allMatch(each -> each.state().leaderId().isEmpty()));
    List<SimServer> rejecting = new ArrayList<>();
    left.forEach(each -> each.node().request(Buffer.buffer("x")).onFailure(why -> {
      rejecting.add(each);
      each.node().machine("store").request(Buffer.buffer("y"));
    }));
    cluster.run(5_000);
    assertEquals(1, rejecting.size(), "the follower rejects it");
    assertTrue(rejecting.get(0).running(), () -> rejecting.get(0).state().note());
  }

  @Test
  void requestsForAnUnknownMachineAreRejected() {
    SimServer any = cluster.server("1");
    Future<Buffer> command = any.node().machine("stroe").request(Buffer.buffer("x"));
    Future<Buffer> query = any.node().machine("stroe").read(Buffer.buffer("x"));
    cluster.run(1_000);
    for (Future<Buffer> asked : List.of(command, query)) {
      assertTrue(asked.cause() instanceof RejectedException why && why.reason() == Reason.NO_SUCH_MACHINE
        && why.getMessage().contains("'stroe'"), String.valueOf(asked));
    }
  }
}
