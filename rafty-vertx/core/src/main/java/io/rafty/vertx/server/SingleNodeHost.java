package io.rafty.vertx.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.node.loop.Hosting;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Optional;

/**
 * The {@link NodeHost} of a server with one node: it has its own port and connections, and one thread each for log and
 * snapshots.
 */
public final class SingleNodeHost implements NodeHost {

  private final Ports ports;
  private Optional<HttpPeers> peers = Optional.empty();

  public SingleNodeHost(RaftOptions options) {
    this.ports = new Ports(options);
  }

  @Override
  public Future<NodeResources> open(Vertx vertx) {
    return ports.open(vertx).map(bound -> new NodeResources(bound, ports.routers(), ports::guard,
      RepairableFolder.of(vertx, bound.getDataFolder(),
        () -> FileLog.create(vertx, bound.getDataFolder(), bound.getSegmentBytes())),
      () -> peers(vertx, bound), Hosting.alone(), node -> { }));
  }

  private PeersProvider peers(Vertx vertx, RaftOptions bound) {
    HttpPeers made = HttpPeers.create(vertx, bound, ports.security());
    peers = Optional.of(made);
    return made;
  }

  @Override
  public Ports ports() {
    return ports;
  }

  @Override
  public Future<Void> close() {
    return Future.join(ports.close(), peers.map(HttpPeers::close).orElse(Future.succeededFuture())).mapEmpty();
  }
}
