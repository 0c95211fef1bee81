package io.rafty.vertx.tool;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.snapshots.BackupReader;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.tool.internal.folder.NumberFloorOptions;
import io.rafty.vertx.tool.internal.recovery.ClusterRecovery;
import io.rafty.vertx.tool.internal.recovery.RecoveryPlan;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Simulates what {@code rafty backup}, {@code restore} and {@code recover --offline} do to the disks of servers. */
public final class SimulatedTool {

  /** The content of a backup file. */
  public record Saved(SnapshotMeta meta, Buffer state) {
  }

  private final SimCluster cluster;
  private final ToolContext context;

  /** Creates the tool for a cluster. */
  public SimulatedTool(SimCluster cluster) {
    RandomGenerator random = cluster.world().split("tool");
    this.cluster = cluster;
    this.context = Program.surroundings(new StringWriter(), new StringWriter(), false, random.nextLong());
  }

  /** Takes a backup at a running server. */
  public Saved backup(SimServer server) {
    return read(cluster.await(server.node().snapshot()));
  }

  private Saved read(SnapshotStore.Reader reader) {
    Buffer state = Buffer.buffer();
    while (state.length() < reader.size()) {
      state.appendBuffer(cluster.await(reader.read(state.length(), 1 << 20)));
    }
    cluster.await(reader.close());
    return new Saved(reader.meta(), state);
  }

  private void write(SnapshotStore store, SnapshotMeta meta, Buffer state) {
    SnapshotStore.Writer writer = cluster.await(store.create(meta));
    cluster.await(writer.write(state));
    cluster.await(writer.commit());
  }

  /** Gives the server a new folder from the backup. Returns the id of its cluster. */
  public String restore(Saved backup, SimServer server) {
    server.wipe();
    Member first = new Member(server.name(), server.address(), MemberRole.VOTER).in(context.newIncarnation());
    String clusterId = context.newClusterId(backup.meta().configuration().clusterId());
    SnapshotMeta meta = BackupReader.inNewCluster(backup.meta(), clusterId, first);
    Log log = FileLog.create(server.disk(), server.options().getSegmentBytes());
    SnapshotStore store = FileSnapshots.create(server.snapshotDisk());
    cluster.await(log.open());
    cluster.await(store.open());
    write(store, meta, backup.state());
    cluster.await(BackupReader.writeLog(meta,
      List.of(floor().toEntry(meta.lastIncludedIndex() + 1, meta.lastIncludedTerm())), log));
    server.changedCluster();
    return clusterId;
  }

  /** Stops the server, and recovers it as the only survivor. Returns the id of its cluster. */
  public String recover(SimServer server) {
    server.kill();
    FolderReport report = verify(server);
    String clusterId = context.newClusterId(report.configuration().clusterId());
    RecoveryPlan plan = RecoveryPlan.of(report, List.of(RecoveryPlan.name(report)), false, false, clusterId);
    cluster.await(new ClusterRecovery(context, server.disk(), plan).recover("a fire", floor()));
    SnapshotStore store = FileSnapshots.create(server.snapshotDisk());
    if (cluster.await(store.open()).isPresent()) {
      Saved newest = read(cluster.await(store.newest()).orElseThrow());
      SnapshotMeta meta = newest.meta();
      write(store, new SnapshotMeta(meta.lastIncludedIndex(), meta.lastIncludedTerm(),
        meta.configuration().of(clusterId), meta.configurationIndex()), newest.state());
    }
    server.changedCluster();
    return clusterId;
  }

  /** The tool's clock advances with the simulated time. */
  private NumberFloor floor() {
    return new NumberFloorOptions().choose(Clock.offset(context.clock(), Duration.ofMillis(cluster.world().millis())));
  }

  private static FolderReport verify(SimServer server) {
    try {
      return Verifier.verify(server.disk(), Optional.of(server.snapshotDisk()), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
