package io.rafty.vertx.mutation;

import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.buffer.Buffer;
import java.util.function.UnaryOperator;

/**
 * Sends late snapshots of a leader by hand: the follower was restarted and does not know what is committed, though its
 * log has it. Each is sent twice, since a follower keeps nothing of the message that announces a snapshot.
 */
final class LateSnapshots {

  private static final int COMMANDS = 40;

  private final SimCluster cluster;
  private final SimServer leader;
  private final SimServer follower;

  private LateSnapshots(long seed, Plant plant) {
    cluster = SimCluster.scripted(seed).plant(plant).limits(options -> options
      .setSnapshots(new SnapshotOptions().setLogBytes(0)));
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    leader = cluster.leader().orElseThrow();
    follower = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    for (int i = 0; i < COMMANDS; i++) {
      cluster.await(cluster.request(leader.id(), "command " + i));
    }
    cluster.run(500);
    cluster.isolate(follower.id());
    for (int i = 0; i < COMMANDS; i++) {
      cluster.await(cluster.request(leader.id(), "missed " + i));
    }
    follower.kill();
    follower.options(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(100)));
    follower.start();
    cluster.runUntil("the follower runs", 5_000, () -> follower.state().running());
  }

  /** The follower already has all entries of the snapshot. Its own next snapshot covers the same ones. */
  static void known(long seed, Plant plant) {
    LateSnapshots script = new LateSnapshots(seed, plant);
    long known = script.follower.state().lastIndex();
    script.send(newest -> new SnapshotMeta(known, script.leader.durableTermAt(known), newest.configuration(), 1));
    script.cluster.run(1_000);
    script.awaitCatchUp();
  }

  /** Two snapshots in a row: the second is complete when the log has only been replaced up to the first. */
  static void inARow(long seed, Plant plant) {
    LateSnapshots script = new LateSnapshots(seed, plant);
    SimServer follower = script.follower;
    follower.disk().stall(true);
    SnapshotMeta first = script.send(newest -> newest);
    script.cluster.run(100);
    script.cluster.await(script.cluster.request(script.leader.id(), "one more"));
    script.send(newest -> newest);
    script.cluster.run(100);
    follower.disk().stall(false);
    script.cluster.runUntil("the log begins after the first", 1_000,
      () -> follower.durableBaseIndex() == first.lastIncludedIndex() && !follower.disk().busy());
    follower.disk().stall(true);
    script.cluster.run(100);
    follower.disk().stall(false);
    script.cluster.run(1_000);
    script.awaitCatchUp();
  }

  /** Sends the leader's newest snapshot with changed metadata. */
  private SnapshotMeta send(UnaryOperator<SnapshotMeta> change) {
    SnapshotStore.Reader reader = cluster.await(leader.node().snapshot());
    SnapshotMeta meta = change.apply(reader.meta());
    Buffer state = Buffer.buffer();
    while (state.length() < reader.size()) {
      state.appendBuffer(cluster.await(reader.read(state.length(), 1_000)));
    }
    reader.close();
    InstallSnapshot all = new InstallSnapshot(meta.configuration().clusterId(), follower.serverId(),
      leader.state().term(), leader.serverId(), meta, 0, state, true);
    cluster.await(follower.node().endpoint().installSnapshot(all));
    follower.node().endpoint().installSnapshot(all);
    return meta;
  }

  private void awaitCatchUp() {
    cluster.heal();
    cluster.runUntil("all caught up", 60_000, () -> cluster.leader().isPresent() && cluster.servers().stream().allMatch(
      server -> server.running() && server.state().lastApplied() == cluster.leader().get().state().lastIndex()));
  }
}
