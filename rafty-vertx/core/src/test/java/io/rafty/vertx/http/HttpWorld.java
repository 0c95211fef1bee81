package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.http.link.Link;
import io.rafty.vertx.http.link.PeerLimits;
import io.rafty.vertx.http.wire.Frames;
import io.rafty.vertx.http.wire.WireLimits;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.verticle.CutWire;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** A Vert.x instance with servers on the loopback, which end when it is closed. */
final class HttpWorld implements AutoCloseable {

  static final String LOOPBACK = "127.0.0.1";

  final Vertx vertx = Vertx.vertx();
  final RaftOptions options = new RaftOptions().setNodeId("a").setMaxCommandBytes(1000).setMaxBytesPerAppend(2000)
    .setSnapshots(new SnapshotOptions().setChunkBytes(1000));
  final HttpClient client = vertx.createHttpClient();

  /** An HTTP response. */
  record Answer(int status, Map<String, String> headers, Buffer body) {
  }

  static Throwable awaitFailure(Future<?> future) {
    return await(future.transform(end -> end.failed()
      ? Future.succeededFuture(end.cause())
      : Future.failedFuture(new AssertionError("succeeded with " + end.result()))));
  }

  HttpServer serve(Handler<HttpServerRequest> handler) {
    return await(vertx.createHttpServer().requestHandler(handler).listen(0, LOOPBACK));
  }

  HttpServer serve(StubNode node) {
    return serve(router(node));
  }

  Handler<HttpServerRequest> router(StubNode node) {
    return RaftRouter.create(vertx, node, options).router();
  }

  NetServer serveRaw(Handler<NetSocket> handler) {
    return await(vertx.createNetServer().connectHandler(handler).listen(0, LOOPBACK));
  }

  static String address(int port) {
    return LOOPBACK + ":" + port;
  }

  HttpPeer peer(int port) {
    return peer(client, address(port));
  }

  /** The server to which the wire leads. */
  HttpPeer peer(CutWire wire) {
    return peer(client, await(wire.open()));
  }

  HttpPeer peer(HttpClient by, String address) {
    Link link = HttpPeer.link(vertx.getOrCreateContext(), by, address,
      PeerLimits.of(options, WireLimits.of(options)), Security.open(vertx, options.getSecurity()));
    return new HttpPeer(link, Frames.NO_GROUP, link::close);
  }

  Answer send(HttpServer server, HttpMethod method, String path, String contentType, Buffer body) {
    return request(server, method, path, request -> {
      if (!contentType.isEmpty()) {
        request.putHeader("content-type", contentType);
      }
      request.end(body);
    });
  }

  /** Runs on one context: otherwise the response could arrive before the handler of its body is set. */
  Answer request(HttpServer server, HttpMethod method, String path, Handler<HttpClientRequest> send) {
    Promise<Answer> answer = Promise.promise();
    vertx.runOnContext(start -> client.request(method, server.actualPort(), LOOPBACK, path)
      .compose(request -> {
        request.exceptionHandler(lost -> { });
        send.handle(request);
        return request.response();
      })
      .compose(response -> response.body().map(bytes -> new Answer(response.statusCode(),
        response.headers().entries().stream().collect(Collectors.toMap(
          header -> header.getKey().toLowerCase(Locale.ROOT), Map.Entry::getValue)), bytes)))
      .onComplete(answer));
    return await(answer.future());
  }

  Answer post(HttpServer server, String path, String contentType, Buffer body) {
    return send(server, HttpMethod.POST, path, contentType, body);
  }

  Answer postUnderKey(HttpServer server, String path, String key, String body) {
    return request(server, HttpMethod.POST, path, request -> request.putHeader("Idempotency-Key", key).end(body));
  }

  Answer postBinary(HttpServer server, String path, Buffer body) {
    return post(server, path, WireCodec.CONTENT_TYPE, body);
  }

  static RequestVote vote(long term) {
    return new RequestVote("c1", new ServerId("b", 1), term, new ServerId("a", 1), 1, 1, false);
  }

  static CommandRequest command(String body) {
    return new CommandRequest("c1", CommandRequest.Kind.COMMAND, Buffer.buffer(body), 0);
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
