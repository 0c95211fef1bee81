package io.rafty.vertx.internal.server;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.internal.options.FixedLimits;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how much memory the connections of a port retain, and which callers a full port admits. */
class ConnectionsTest {

  private final Vertx vertx = Vertx.vertx();
  private final NetClient sockets = vertx.createNetClient();
  private final Router router = Router.router(vertx);
  private final List<String> told = new CopyOnWriteArrayList<>();
  private final List<NetSocket> open = new ArrayList<>();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private int listen(int limit) {
    return listen(new ProcessLimits.Port(limit, Long.MAX_VALUE));
  }

  private int listen(ProcessLimits.Port most) {
    Connections connections = new Connections(most, 0, 0, Optional.empty());
    connections.onFull(told::add);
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
    open.add(socket);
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
    for (String path : List.of("/leader", "/members/2", "/status/cluster", "/groups/a/skip", "/snapshot",
      "/health/live", "/metrics")) {
      assertEquals(200, status(port, path, "curl"), path);
    }
    assertEquals(200, status(port, "/backup", FixedLimits.TOOL_AGENT));
  }

  /** Opens connections until one is refused. */
  private long admitted(int port, String agent) {
    return IntStream.range(0, 100).takeWhile(each -> status(port, "/command", agent) == 200).count();
  }

  @Test
  @Tag("full")
  void connectionsKeepWithinTheirShareOfTheHeapWhateverTheirHeaders() {
    router.route().handler(context -> context.request().end().onComplete(read -> context.end()));
    ProcessLimits.Port most = new ProcessLimits.Port(10_000, 100 << 10);
    assertEquals(20, admitted(listen(most), "curl"));
    assertEquals(5, admitted(listen(most), "c".repeat(7_500)));
  }

  @Test
  void aFullPortSaysSoOnceAndThenThatItHasRoom() {
    router.route().handler(context -> context.request().end().onComplete(read -> context.end()));
    int port = listen(4);
    assertEquals(4, admitted(port, "curl"));
    assertEquals(0, admitted(port, "curl"));
    open.forEach(NetSocket::close);
    until("the port has room", () -> told.size() > 1);
    assertEquals(List.of("port " + port + " is rejecting clients at its limit of 4 connections: let them share"
      + " connections, or raise option 'security.maxConnections' and the limit of open files", ""), told);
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
