package io.rafty.vertx.examples.custom;

import io.rafty.vertx.peer.PeerConformance;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.RaftEndpoint;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

// tag::test[]
class WebClientPeersTest extends PeerConformance {

  private final Vertx vertx = Vertx.vertx();
  private final WebClientPeers peers = new WebClientPeers(vertx, List.of());

  @Override
  protected Peer connect(RaftEndpoint endpoint) {
    Router router = Router.router(vertx);
    WebClientPeers.mount(router, endpoint);
    int port = vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1").await().actualPort();
    return peers.connect("127.0.0.1:" + port);
  }

  @Override
  protected Peer connectToStoppedServer() {
    // Waits for the request, because a WebClient may never report a connection that closes right after it has opened.
    // A node would then close the silent peer.
    int port = vertx.createNetServer().connectHandler(socket -> socket.handler(request -> socket.close()))
      .listen(0, "127.0.0.1").await().actualPort();
    return peers.connect("127.0.0.1:" + port);
  }

  @AfterEach
  void closeVertx() {
    vertx.close().await();
  }
}
// end::test[]
