package io.rafty.vertx.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.node.loop.Hosting;
import io.rafty.vertx.node.loop.LocalNode;
import io.rafty.vertx.node.repair.DataFolder;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The server on which the node of a {@link RaftVerticle} runs: its own, or one that it shares with other groups. */
public interface NodeHost {

  /**
   * What the server provides for a node.
   *
   * @param options   the node's options, with the actual port
   * @param routers   the routers for the node's routes
   * @param guard     mounts the check of client secrets, if there are any
   * @param folder    has the log and the snapshots, unless the application has set its own
   * @param peers     connects to other servers, unless the application has set a provider
   * @param serve     called after the routes are mounted: the node then receives requests
   */
  record NodeResources(RaftOptions options, Routers routers, Consumer<Router> guard, DataFolder folder,
                       Supplier<PeersProvider> peers, Hosting hosting, Consumer<LocalNode> serve) {
  }

  /** Prepares the server for one node, on the current context. */
  Future<NodeResources> open(Vertx vertx);

  /** The ports of the server, with their keys. */
  Ports ports();

  /** Called when the node has stopped, or could not be created. */
  Future<Void> close();
}
