package io.rafty.vertx.benchmarks.contenders;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;

/**
 * Simulates distant servers: a TCP proxy on the loopback interface that delays the bytes of one direction. It uses
 * nothing of the library, so it treats a baseline in the same way. It ends with the process.
 */
final class DelayingProxy {

  private final Vertx vertx = Vertx.vertx();
  private final NetClient client = vertx.createNetClient();
  private final int roundTripMillis;

  DelayingProxy(int roundTripMillis) {
    this.roundTripMillis = roundTripMillis;
  }

  /** Returns an address that leads to this port. */
  String addressOf(int port) {
    return Setup.HOST + ":" + RaftyContender.await(vertx.createNetServer().connectHandler(caller -> {
      caller.pause();
      client.connect(port, Setup.HOST).onComplete(server -> connect(caller, server), refused -> caller.close());
    }).listen(0, Setup.HOST)).actualPort();
  }

  /** The timers of an event loop fire in order, so the bytes keep their order. */
  private void connect(NetSocket caller, NetSocket server) {
    server.pipeTo(caller);
    caller.handler(bytes -> vertx.setTimer(roundTripMillis, due -> server.write(bytes)))
      .closeHandler(closed -> vertx.setTimer(roundTripMillis, due -> server.close())).resume();
  }
}
