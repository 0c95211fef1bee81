package io.rafty.vertx.fuzz;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import java.util.List;
import java.util.random.RandomGenerator;

/** The unchanged node, on simulated disks that outlive its processes. */
final class PlayedServer {

  private static final int SEGMENT_BYTES = 1 << 14;

  private final PlayedCluster cluster;
  private final String id;
  private SimDisk log;
  private SimDisk snapshots;
  private Life life;
  private LocalNode node;
  private Journal machine;
  private int lives;

  PlayedServer(PlayedCluster cluster, String id) {
    this.cluster = cluster;
    this.id = id;
    this.log = new SimDisk(cluster.world().split("log " + id), cluster.world());
    this.snapshots = new SimDisk(cluster.world().split("snapshots " + id), cluster.world());
  }

  String id() {
    return id;
  }

  LocalNode node() {
    return node;
  }

  List<String> journal() {
    return machine.commands();
  }

  int lives() {
    return lives;
  }

  Future<Void> start() {
    lives++;
    life = new Life();
    machine = new Journal();
    RaftOptions options = new RaftOptions().setNodeId(id).setAddress(id).setSegmentBytes(SEGMENT_BYTES)
      .setSnapshots(new SnapshotOptions().setLogBytes(4_000).setChunkBytes(300));
    node = LocalNode.create(life, options, FileLog.create(log, SEGMENT_BYTES), FileSnapshots.create(snapshots),
      StateMachines.of(machine), new PeersProvider() {
        @Override
        public Future<List<String>> addresses() {
          return Future.succeededFuture(PlayedCluster.IDS);
        }

        @Override
        public Peer connect(String address) {
          return new PlayedPeer(cluster, PlayedServer.this, address);
        }
      });
    return node.start().onSuccess(started -> node.ended().onFailure(cause -> cluster.stopped(this, cause)));
  }

  /** Kills the process, and starts another one on the same disks. */
  Future<Void> restart() {
    life.over = true;
    log = log.kill();
    snapshots = snapshots.kill();
    return start();
  }

  /** Runs a task on the thread of the current process, unless that has ended by then. */
  void execute(Runnable task) {
    life.execute(task);
  }

  private final class Life implements Env {

    private final RandomGenerator random = cluster.world().split("life " + lives + " of " + id);
    private boolean running;
    private boolean over;

    @Override
    public long now() {
      return cluster.world().millis();
    }

    @Override
    public boolean inContext() {
      return running;
    }

    @Override
    public void execute(Runnable task) {
      cluster.atOnce(() -> run(task));
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
      boolean[] cancelled = {false};
      cluster.world().after(Math.max(1, delayMillis) * 1000, () -> {
        if (!cancelled[0]) {
          run(task);
        }
      });
      return () -> cancelled[0] = true;
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    private void run(Runnable task) {
      if (!over) {
        running = true;
        task.run();
        running = false;
      }
    }
  }
}
