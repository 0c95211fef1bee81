package io.rafty.vertx.internal.server;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations;
import io.rafty.vertx.internal.storage.StorageLocation;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Vertx;
import java.util.Optional;

/**
 * Creates a node for every way of hosting it. Enables repairs if the log and the snapshots are the library's files, and
 * reports options that have no effect.
 */
public final class NodeFactory {

  /** A log or a snapshot store, with the origin of its files if it has any. */
  public record Part<T>(T instance, Optional<StorageLocation<T>> origin) {

    /** Creates a new instance at that location. */
    public static <T> Part<T> from(StorageLocation<T> origin) {
      return new Part<>(origin.newInstance(), Optional.of(origin));
    }

    /** Wraps a log that the application has created. */
    public static Part<Log> of(Log log) {
      return new Part<>(log, log instanceof FileLog files ? files.origin() : Optional.empty());
    }

    /** Wraps a snapshot store that the application has created. */
    public static Part<SnapshotStore> of(SnapshotStore store) {
      return new Part<>(store, store instanceof FileSnapshots files ? files.origin() : Optional.empty());
    }
  }

  private NodeFactory() {
  }

  /** Creates a node on the current context. */
  public static LocalNode create(Vertx vertx, RaftOptions options, Part<Log> log, Part<SnapshotStore> snapshots,
                                 StateMachines machines, PeersProvider peers, HostSettings hostContext,
                                 RepairSpaceReservations space) {
    Optional<DataFolderRepairOperations> folder = log.origin.flatMap(files -> snapshots.origin
      .or(() -> Optional.of(snapshots.instance).filter(SnapshotStore.none()::equals)
        .map(none -> new StorageLocation<>(files.folder() + "/" + RepairableFolder.SNAPSHOTS,
          path -> none, 0)))
      .map(stores -> RepairableFolder.of(vertx, files, stores, space)));
    LocalNode node = LocalNode.create(Env.of(vertx), options, log.instance, snapshots.instance, machines, peers,
      LoneBootstrapRule.withProvider(folder.map(hostContext::in).orElse(hostContext), peers));
    IneffectiveOptionDetector.ofLog(options, log).forEach(node::advise);
    IneffectiveOptionDetector.ofSnapshots(options, snapshots.instance).forEach(node::advise);
    return node;
  }

  /** The settings for the only node of a server. */
  static HostSettings standalone(RaftOptions options) {
    String objection = LoneBootstrapRule.objection(options);
    return HostSettings.standalone().withLoneObjection(() -> objection);
  }

  /** Creates a node that the application serves itself. */
  public static RaftNode createEmbedded(Vertx vertx, RaftOptions options, Log log, SnapshotStore snapshots,
                                        StateMachines machines, PeersProvider peers) {
    LocalNode node = create(vertx, options, Part.of(log), Part.of(snapshots), machines, peers,
      standalone(options), RepairSpaceReservations.UNSHARED);
    IneffectiveOptionDetector.ofEmbeddedNode(options).forEach(node::advise);
    node.adviseUnlessRouted(IneffectiveOptionDetector.withoutRoutes(options));
    return node;
  }
}
