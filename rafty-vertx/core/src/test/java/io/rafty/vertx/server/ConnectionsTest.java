package io.rafty.vertx.server;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.options.FixedLimits;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BodyHandler;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the connections of a port keep in memory, and whom they let in. */
class ConnectionsTest {

  private final Vertx vertx = Vertx.vertx();
  private final NetClient sockets = vertx.createNetClient();
  private final Router router = Router.router(vertx);

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private int listen(int limit) {
    Connections connections = new Connections(limit, 0, 0, Optional.empty());
    return await(vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false))
      .connectionHandler(connections::opened).requestHandler(request -> {
        if (connections.admit(request)) {
          router.handle(request);
        }
      }).listen(0, "127.0.0.1")).actualPort();
  }

  /** Sends a request on a new connection, which stays open. */
  private int status(int port, String path, String agent) {
    NetSocket socket = await(sockets.connect(port, "127.0.0.1"));
    Promise<Buffer> answer = Promise.promise();
    socket.handler(answer::tryComplete).closeHandler(closed -> answer.tryFail("closed"));
    await(socket.write("POST " + path + " HTTP/1.1\r\nHost: h\r\nUser-Agent: " + agent
      + "\r\nContent-Length: 4\r\n\r\nbody"));
    return Integer.parseInt(await(answer.future()).toString().split(" ", 3)[1]);
  }

  @Test
  void anOperatorGetsInWhenClientsHaveTakenAllConnections() {
    router.route().handler(context -> context.request().end().onComplete(read -> context.end()));
    int port = listen(1);
    assertEquals(200, status(port, "/command", "curl"));
    assertEquals(503, status(port, "/status", "curl"));
    assertEquals(200, status(port, "/status", FixedLimits.TOOL_AGENT));
    for (String path : List.of("/leader", "/members/2", "/status/cluster", "/groups/a/skip", "/snapshot")) {
      assertEquals(200, status(port, path, "curl"), path);
    }
  }

  @Test
  void anOpenConnectionDoesNotKeepTheBodyOfItsLastRequest() {
    Promise<Reference<Buffer>> body = Promise.promise();
    router.route().handler(BodyHandler.create(false)).handler(context -> {
      body.complete(new WeakReference<>(context.body().buffer()));
      context.end();
    });
    assertEquals(200, status(listen(10), "/", "curl"));
    until("the body is collected", () -> {
      System.gc();
      return await(body.future()).get() == null;
    });
  }
}
