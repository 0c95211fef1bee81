package io.rafty.vertx.sim;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.snapshots.BackupReader;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Function;

/** The only server of a cluster that is restored from a backup, in a world of its own. */
public final class RestoredServer {

  /** The numbers continue above this floor. */
  public static final long FLOOR = 7_000_000;

  /** The id of the new cluster. */
  public static final String CLUSTER_ID = "new";

  private static final String ID = "restored";
  private static final long PATIENCE_MICROS = 60_000_000;

  private final World world;
  private SimEnv env;
  private SimDisk logDisk;
  private SimDisk snapshotDisk;

  /** A server with empty disks. */
  public RestoredServer(long seed) {
    world = new World(seed);
    logDisk = new SimDisk(world.split(), world);
    snapshotDisk = new SimDisk(world.split(), world);
    env = newProcess();
  }

  private SimEnv newProcess() {
    return new SimEnv(world, world.split(), new SimClock(world, 1), () -> { });
  }

  /** Describes the backup as the first snapshot of this server. */
  public static SnapshotMeta inNewCluster(SnapshotMeta backup) {
    return BackupReader.inNewCluster(backup, CLUSTER_ID, new Member(ID, ID, MemberRole.VOTER).in(1));
  }

  /** The entries that follow the backup. */
  public static List<LogEntry> entriesAfter(SnapshotMeta backup) {
    return List.of(new NumberFloor(FLOOR, FLOOR).toEntry(backup.lastIncludedIndex() + 1, backup.lastIncludedTerm()));
  }

  /** Writes the data of a backup to the disks. */
  void restore(SnapshotMeta backup, Buffer data) {
    Log log = FileLog.create(logDisk, 1 << 14);
    SnapshotStore store = FileSnapshots.create(snapshotDisk);
    SnapshotMeta meta = inNewCluster(backup);
    finish(log.open().compose(empty -> store.open()).compose(empty -> store.create(meta))
      .compose(writer -> writer.write(data).compose(written -> writer.commit()))
      .compose(stored -> BackupReader.writeLog(meta, entriesAfter(backup), log))).await();
    end(false);
  }

  /** Creates the node of a new process, without starting it. */
  public RaftNode newNode(Function<SimEnv, StateMachines> machines) {
    return LocalNode.create(env, new RaftOptions().setNodeId(ID).setAddress(ID), FileLog.create(logDisk, 1 << 14),
      FileSnapshots.create(snapshotDisk), machines.apply(env), InProcessPeers.create());
  }

  /** Ends the process, whether it is a server or the tool. */
  public void end(boolean isPowerCut) {
    env.die();
    env = newProcess();
    logDisk = isPowerCut ? logDisk.crash() : logDisk.kill();
    snapshotDisk = isPowerCut ? snapshotDisk.crash() : snapshotDisk.kill();
  }

  /** The disk of the log, until the process ends. */
  public SimDisk logDisk() {
    return logDisk;
  }

  /** The disk of the snapshots, until the process ends. */
  public SimDisk snapshotDisk() {
    return snapshotDisk;
  }

  /** Runs the next event. */
  public void step() {
    world.step(Long.MAX_VALUE);
  }

  /** Runs until the Future is complete, and returns it. */
  public <T> Future<T> finish(Future<T> future) {
    long end = world.micros() + PATIENCE_MICROS;
    while (!future.isComplete()) {
      if (!world.step(end)) {
        throw new Violation("liveness", "a restored server does not respond");
      }
    }
    return future;
  }
}
