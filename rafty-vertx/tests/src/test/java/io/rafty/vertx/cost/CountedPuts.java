package io.rafty.vertx.cost;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.log.InMemoryLog;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Counts what a put over plain HTTP costs a single server. The simulator has no router, so this server runs in real
 * time, on one event loop and with a log in memory.
 */
final class CountedPuts {

  static final List<String> NAMES = List.of("bytes", "routes", "handlers");

  private static final String HOST = "127.0.0.1";
  private static final int VALUE_BYTES = 100;
  private static final int KEYS = 100;
  private static final int PATIENCE_MILLIS = 120_000;

  private final Router router;
  private final Socket socket;
  private final BufferedReader responses;

  private CountedPuts(Router router, Socket socket) throws IOException {
    this.router = router;
    this.socket = socket;
    this.responses = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
  }

  static Cost count(String what, int port) throws IOException {
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    try {
      CompletableFuture<Router> mounted = new CompletableFuture<>();
      RaftOptions options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(port)
        .setRequestTimeout(PATIENCE_MILLIS);
      vertx.deployVerticle(RaftVerticle.create(options, KeyValueStateMachine.create()).log(InMemoryLog.create())
        .routes((router, node) -> {
          KvRoutes.mount(router, node, VALUE_BYTES);
          mounted.complete(router);
        })).await();
      try (Socket socket = new Socket(HOST, port)) {
        socket.setSoTimeout(PATIENCE_MILLIS);
        return new CountedPuts(mounted.join(), socket).cost(what);
      }
    } finally {
      vertx.close().await();
    }
  }

  private Cost cost(String what) throws IOException {
    for (int key = 0; key < KEYS; key++) {
      put(key, VALUE_BYTES, 201);
    }
    double bytes = Allocations.median(number -> put(number % KEYS, VALUE_BYTES, 204));
    CompletableFuture<List<Double>> routing = probeRouting();
    put(0, VALUE_BYTES + 1, 413);
    return new Cost(what, NAMES, List.of(bytes, routing.join().get(0), routing.join().get(1)));
  }

  /**
   * Counts the routes that the next request is compared with, and the handlers that run. The last handler must respond
   * immediately, as it does to a value that is too large, so that all handlers are still on the stack.
   */
  private CompletableFuture<List<Double>> probeRouting() {
    CompletableFuture<List<Double>> counts = new CompletableFuture<>();
    List<Route> routes = router.getRoutes();
    router.route().order(Integer.MIN_VALUE).handler(context -> {
      long ahead = handlersOnStack();
      context.addHeadersEndHandler(responded -> counts.complete(
        List.of(routes.indexOf(context.currentRoute()) + 1.0, (double) (handlersOnStack() - ahead))));
      context.next();
    });
    return counts;
  }

  private static long handlersOnStack() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).walk(frames -> frames.filter(frame ->
      RoutingContext.class.isAssignableFrom(frame.getDeclaringClass()) && frame.getMethodName().equals("next"))
      .count());
  }

  /** Sends the request in one write, so that the server gets it in one read. */
  private void put(int key, int valueBytes, int status) throws IOException {
    socket.getOutputStream().write(("PUT /kv/key-" + key + " HTTP/1.1\r\nHost: " + HOST + "\r\nContent-Length: "
      + valueBytes + "\r\n\r\n" + "v".repeat(valueBytes)).getBytes(StandardCharsets.US_ASCII));
    String line = responses.readLine();
    if (line == null || !line.startsWith("HTTP/1.1 " + status)) {
      throw new IllegalStateException("a put should have got status " + status + ", but got: " + line);
    }
    while (!line.isEmpty()) {
      line = responses.readLine();
    }
  }
}
