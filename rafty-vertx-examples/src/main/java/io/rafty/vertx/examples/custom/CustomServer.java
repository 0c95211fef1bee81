package io.rafty.vertx.examples.custom;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.log.FileSnapshots;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;

/** Starts a node with {@link SqlLog} and {@link WebClientPeers}. */
final class CustomServer {

  private CustomServer() {
  }

  static Future<RaftNode> start(Vertx vertx, RaftOptions options, StateMachine machine) {
    // tag::start[]
    String folder = options.getDataFolder();
    RaftNode node = RaftNode.create(vertx, options, new SqlLog(vertx, folder + "/log.db"),
      FileSnapshots.create(vertx, folder + "/snapshots"), machine, new WebClientPeers(vertx, options.getPeers()));
    Router router = Router.router(vertx);
    WebClientPeers.mount(router, node.endpoint());
    return vertx.fileSystem().mkdirs(folder)
      .compose(created -> vertx.createHttpServer().requestHandler(router).listen(options.getPort(), options.getHost()))
      .compose(listening -> node.start()).map(node);
    // end::start[]
  }
}
