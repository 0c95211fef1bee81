package io.rafty.vertx.internal.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.storage.StorageLocation;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The server of a {@link RaftVerticle}: its own, that of the application, or a server that has several groups. */
public interface NodeHost {

  /**
   * What the server provides for a node.
   *
   * @param options   the node's options, with the actual port
   * @param routers   the routers for the node's routes
   * @param log       creates the log, unless the application has set its own
   * @param snapshots the same for the snapshots
   * @param peers     connects to other servers, unless the application has set a provider
   * @param serve     called after the routes are mounted: the node then receives requests
   */
  record NodeResources(RaftOptions options, Security security, Routers routers,
                       StorageLocation<Log> log, StorageLocation<SnapshotStore> snapshots,
                       Supplier<PeersProvider> peers, HostSettings hosting,
                       RepairSpaceReservations repairSpace, Consumer<LocalNode> serve) {

    /** For the only node of a server, whose log and snapshots each have a thread. */
    static NodeResources alone(Vertx vertx, RaftOptions options, Security security, Routers routers,
                               Supplier<PeersProvider> peers, Consumer<LocalNode> serve) {
      String folder = options.getDataFolder();
      int segmentBytes = options.getSegmentBytes();
      return new NodeResources(options, security, routers,
        new StorageLocation<>(folder, path -> FileLog.create(vertx, path, segmentBytes), segmentBytes),
        new StorageLocation<>(folder + "/" + RepairableFolder.SNAPSHOTS,
          path -> FileSnapshots.create(vertx, path), 0),
        peers, NodeFactory.standalone(options), RepairSpaceReservations.UNSHARED, serve);
    }
  }

  /**
   * Prepares the server for one node, on the current context. Fails if strangers could use the node's routes.
   *
   * @param authenticates true if a login protects the routes for clients
   */
  Future<NodeResources> open(Vertx vertx, boolean authenticates);

  /**
   * Whether the routes for clients and operators are mounted. Throws if that would be unsafe.
   *
   * @param authenticates true if a login or a filter is in front of these routes
   */
  default boolean servesClients(boolean authenticates) {
    return true;
  }

  /** The port for other servers. */
  int port();

  int clientPort();

  /** As {@link Security#reload()}. */
  Future<Boolean> reload();

  /** Called when the node has stopped, or could not be created. */
  Future<Void> close();
}
