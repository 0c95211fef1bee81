package io.rafty.vertx.internal.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.http.HttpPeers;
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
  public Future<NodeResources> open(Vertx vertx, boolean authenticates) {
    return ports.open(vertx, authenticates).map(bound -> NodeResources.alone(vertx, bound, ports.security(),
      ports.routers(), () -> peers(vertx, bound), ports::register));
  }

  private PeersProvider peers(Vertx vertx, RaftOptions bound) {
    HttpPeers made = HttpPeers.create(vertx, bound, ports.security());
    peers = Optional.of(made);
    return made;
  }

  @Override
  public int port() {
    return ports.actual();
  }

  @Override
  public int clientPort() {
    return ports.clientActual();
  }

  @Override
  public Future<Boolean> reload() {
    return ports.reload();
  }

  @Override
  public Future<Void> close() {
    return Future.join(ports.close(), peers.map(HttpPeers::close).orElse(Future.succeededFuture())).mapEmpty();
  }
}
