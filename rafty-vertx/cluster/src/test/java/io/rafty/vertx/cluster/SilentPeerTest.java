package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.FreePorts;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real manager beside an address that neither accepts nor refuses connections, like that of a deleted pod. */
@Tag("full")
class SilentPeerTest {

  private final List<AutoCloseable> sockets = new ArrayList<>();

  @AfterEach
  void closeSockets() throws Exception {
    for (AutoCloseable socket : sockets) {
      socket.close();
    }
  }

  /** Linux ignores attempts to connect while the backlog of a port is full. */
  private int silentPort() throws IOException {
    ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    sockets.add(server);
    try {
      for (int i = 0; i < 10; i++) {
        Socket filler = new Socket();
        sockets.add(filler);
        filler.connect(server.getLocalSocketAddress(), 200);
      }
    } catch (SocketTimeoutException full) {
      // the backlog is now full, as intended
    }
    return server.getLocalPort();
  }

  @Test
  void vertxClosesWhileItIsStillConnecting() throws IOException {
    int port = FreePorts.take(1).get(0);
    RaftClusterOptions options = new RaftClusterOptions().setHost("127.0.0.1").setPort(port).setNodeTimeout(1000)
      .setOnLostMajority(OnLostMajority.CONTINUE).setPeers(List.of("127.0.0.1:" + port, "127.0.0.1:" + silentPort()));
    Vertx vertx = await(Vertx.builder().withClusterManager(RaftClusterManager.create(options)).buildClustered());

    await(vertx.close());
  }
}
