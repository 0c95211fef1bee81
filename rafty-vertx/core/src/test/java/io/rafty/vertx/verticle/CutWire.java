package io.rafty.vertx.verticle;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** A proxy for a server on the loopback, whose connections can be broken. */
public final class CutWire {

  private static final String HOST = "127.0.0.1";

  private final NetServer server;
  private final NetClient client;
  private final IntSupplier to;
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger cuts = new AtomicInteger();
  private final Queue<NetSocket> sockets = new ConcurrentLinkedQueue<>();
  private volatile boolean frozen;

  CutWire(Vertx vertx, int to) {
    this(vertx, () -> to);
  }

  /** The port of the server may still be unknown. */
  public CutWire(Vertx vertx, IntSupplier to) {
    this.server = vertx.createNetServer();
    this.client = vertx.createNetClient();
    this.to = to;
  }

  /** Returns the address of the proxy. */
  public Future<String> open() {
    return server.connectHandler(this::join).listen(0, HOST).map(open -> HOST + ":" + open.actualPort());
  }

  private void join(NetSocket one) {
    connections.incrementAndGet();
    one.closeHandler(closed -> connections.decrementAndGet());
    int before = cuts.get();
    one.pause();
    one.exceptionHandler(broken -> { });
    if (frozen) {
      return;
    }
    client.connect(to.getAsInt(), HOST).onFailure(refused -> one.close()).onSuccess(other -> {
      other.exceptionHandler(broken -> { });
      sockets.add(one);
      sockets.add(other);
      one.pipeTo(other);
      other.pipeTo(one);
      if (cuts.get() != before) {
        one.close();
        other.close();
      }
    });
  }

  /** Passes nothing on any more, but closes no connection. */
  void freeze() {
    frozen = true;
    sockets.forEach(socket -> socket.handler(dropped -> { }));
  }

  /** How many connections are open. */
  int connections() {
    return connections.get();
  }

  /** Breaks every connection, also those being opened; new ones can be opened at once. */
  public void cut() {
    cuts.incrementAndGet();
    for (NetSocket socket = sockets.poll(); socket != null; socket = sockets.poll()) {
      socket.close();
    }
  }
}
