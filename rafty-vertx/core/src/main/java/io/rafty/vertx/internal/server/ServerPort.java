package io.rafty.vertx.internal.server;

import io.rafty.vertx.SecurityOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerConfig;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.shareddata.LocalMap;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** One port of a server, with a clear message if it cannot be opened. */
final class ServerPort {

  private static final String PORTS = "io.rafty.vertx.ports";
  private static final int ATTEMPTS = 4;
  private static final long PAUSE = 50;
  /** As much as Netty reads at once: smaller pieces of a message would have to be joined again. */
  private static final int CHUNK_BYTES = 64 << 10;

  private static final Pattern BROKEN_ESCAPE = Pattern.compile("^[^?]*%(?![0-9a-fA-F]{2})");

  private final String nodeId;
  private final String host;
  private final int port;
  private final SecurityOptions options;
  private final Connections connections;
  private final SSLEngineOptions engine;
  private Vertx vertx;
  private Optional<HttpServer> server = Optional.empty();
  private boolean claimed;

  ServerPort(String nodeId, String host, int port, SecurityOptions options, Connections connections,
             SSLEngineOptions engine) {
    this.nodeId = nodeId;
    this.host = host;
    this.port = port;
    this.options = options;
    this.connections = connections;
    this.engine = engine;
  }

  String host() {
    return host;
  }

  /** The port that the server listens on; the actual one if the option is 0. */
  int actual() {
    return server.map(HttpServer::actualPort).orElse(port);
  }

  /** Listens, on the current context. */
  Future<Void> listen(Vertx onVertx, Handler<HttpServerRequest> handler, Optional<ServerSSLOptions> tls) {
    vertx = onVertx;
    claimed = port != 0 && claims().putIfAbsent(port, nodeId) == null;
    if (port != 0 && !claimed) {
      return Future.failedFuture(named(new BindException("another server of this Vertx instance uses it")));
    }
    // with clear-text HTTP/2, Vert.x would report a connection only after its first bytes have arrived
    HttpServerOptions complete = new HttpServerOptions().setHttp2ClearTextEnabled(false)
      .setMaxChunkSize(CHUNK_BYTES).setMaxHeaderSize(options.getMaxHeaderBytes());
    if (connections.longestSilence() > 0) {
      // closes a connection even if its client never reads what was sent, which HttpConnection.close() waits for
      complete.setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
        .setIdleTimeout((int) Math.min(Integer.MAX_VALUE, connections.longestSilence()));
    }
    complete.getInitialSettings().setMaxHeaderListSize(options.getMaxHeaderBytes());
    return bind(() -> tls.map(ssl -> vertx.httpServerBuilder().with(new HttpServerConfig(complete).setVersions(
      HttpVersion.HTTP_1_1, HttpVersion.HTTP_2)).with(ssl).with(engine).build())
      .orElseGet(() -> vertx.createHttpServer(complete)), request -> {
        if (!connections.admit(request)) {
          return;
        }
        if (readable(request)) {
          connections.afterEarlierAnswers(request, () -> handler.handle(request));
        } else {
          request.response().setStatusCode(400).end("no Host header, or a malformed % escape");
        }
      }, ATTEMPTS).map(listening -> {
      server = Optional.of(listening);
      connections.begin(vertx);
      return null;
    });
  }

  /** False for a request that a router would log as an error of its own, with a stack trace. */
  private static boolean readable(HttpServerRequest request) {
    return (request.version() == HttpVersion.HTTP_1_0 || request.authority() != null)
      && (request.uri().indexOf('%') < 0 || !BROKEN_ESCAPE.matcher(request.uri()).find());
  }

  /** Retries, because a port that this process has just closed is free only after another turn of its event loop. */
  private Future<HttpServer> bind(Supplier<HttpServer> made, Handler<HttpServerRequest> handler, int attempts) {
    return (port == 0 ? Future.<Void>succeededFuture() : vertx.executeBlocking(this::checkFree, false))
      .compose(free -> made.get().connectionHandler(connections::opened).requestHandler(handler).listen(port, host))
      .recover(failure -> attempts > 1 && failure instanceof BindException
        ? vertx.timer(PAUSE, TimeUnit.MILLISECONDS).compose(again -> bind(made, handler, attempts - 1))
        : Future.failedFuture(named(failure)));
  }

  /** Asks the operating system, because Vert.x would silently share the port with a server of the application. */
  private Void checkFree() throws IOException {
    InetSocketAddress address = new InetSocketAddress(host, port);
    // Vert.x has its own resolver, which may know more names
    if (!address.isUnresolved()) {
      PortProbe.bind(address);
    }
    return null;
  }

  /** Replaces keys and certificates for new connections, if the port uses TLS. */
  Future<?> update(Optional<ServerSSLOptions> tls) {
    return server.isPresent() && tls.isPresent() ? server.get().updateSSLOptions(tls.get(), true)
      : Future.succeededFuture();
  }

  /** The ports in use. Two HTTP servers of one Vertx instance would share a port, and get each other's messages. */
  private LocalMap<Integer, String> claims() {
    return vertx.sharedData().getLocalMap(PORTS);
  }

  /** Adds the address, which the message of the operating system does not contain. */
  private Throwable named(Throwable failure) {
    if (!(failure instanceof BindException)) {
      return failure;
    }
    BindException named = new BindException("server '" + nodeId + "' cannot listen on " + host + ":" + port + ": "
      + failure.getMessage());
    named.initCause(failure);
    return named;
  }

  Future<Void> close() {
    return server.map(HttpServer::close).orElse(Future.succeededFuture()).onComplete(closed -> {
      server.ifPresent(listened -> connections.end(vertx));
      if (claimed) {
        claimed = false;
        claims().remove(port);
      }
    });
  }
}
