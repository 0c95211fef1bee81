package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.http.RouteCall.Conduct;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sends the attempts to a {@link RouteCluster}, and records their responses. */
final class RouteCallers implements AutoCloseable {

  static final String ATTEMPT_HEADER = "Attempt";

  /** Flow control keeps a larger response in the server's memory while its caller does not read. */
  private static final int WINDOW_BYTES = 4096;

  private final Context context;
  private final HttpClient plain;
  private final HttpClient multiplexed;
  private final Map<String, RaftClient> clients = new HashMap<>();

  RouteCallers(RouteCluster cluster) {
    context = cluster.newContext();
    plain = cluster.vertx.httpClientBuilder().with(new PoolOptions().setHttp1MaxSize(200))
      .withConnectHandler(connection -> connection.exceptionHandler(reset -> { })).build();
    multiplexed = cluster.vertx.createHttpClient(new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2)
      .setHttp2ClearTextUpgrade(false).setInitialSettings(new Http2Settings().setInitialWindowSize(WINDOW_BYTES)));
    cluster.servers.forEach(server -> clients.put(server.id(), RaftClient.create(cluster.vertx, new RaftClientOptions()
      .setServers(List.of(RouteCluster.HOST + ":" + server.port())).setDiscovery(false)
      .setAttemptTimeout(RouteCluster.REQUEST_TIMEOUT).setRequestTimeout(3 * RouteCluster.REQUEST_TIMEOUT))));
  }

  /** A slow sender waits for {@code maySend}, and a slow reader for {@code mayRead}. */
  void send(RouteAttempt attempt, Future<Void> maySend, Future<Void> mayRead) {
    context.runOnContext(start -> Future.succeededFuture()
      .compose(begin -> attempt.call.kind().usesClient() ? sendWithClient(attempt) : request(attempt)
        .compose(request -> write(attempt, request, maySend).compose(response -> read(attempt, response, mayRead))))
      .onComplete(end -> {
        attempt.body = Optional.ofNullable(end.result());
        attempt.responded.tryComplete();
        attempt.ended.complete();
      }));
  }

  /** Records an exception as the status that makes the same promise. */
  private Future<Buffer> sendWithClient(RouteAttempt attempt) {
    RaftClient client = clients.get(attempt.server.id());
    RouteCall call = attempt.call;
    Buffer bytes = call.command().toJson();
    return (call.kind().isRead() ? client.read(bytes) : call.key().isEmpty() ? client.request(bytes)
      : client.request(call.key(), bytes)).andThen((result, failure) -> attempt.status = failure == null ? 200
        : failure instanceof RejectedException ? 503 : failure instanceof CommandFailedException ? 422
        : RouteAttempt.NO_STATUS);
  }

  private Future<HttpClientRequest> request(RouteAttempt attempt) {
    RouteCall call = attempt.call;
    boolean isShared = attempt.conduct == Conduct.MULTIPLEXED || attempt.conduct == Conduct.SLOW_READER;
    String uri = call.path() + "?id=" + call.id() + "&resultBytes=" + call.resultBytes() + "&handling="
      + call.handling();
    return (isShared ? multiplexed : plain).request(call.method(), attempt.server.port(), RouteCluster.HOST, uri);
  }

  private Future<HttpClientResponse> write(RouteAttempt attempt, HttpClientRequest request, Future<Void> maySend) {
    request.exceptionHandler(lost -> { }).putHeader(ATTEMPT_HEADER, Integer.toString(attempt.number))
      .putHeader("Content-Type", "application/json").headers().addAll(attempt.call.headers());
    if (!attempt.call.kind().hasBody()) {
      request.end();
      return request.response();
    }
    Buffer body = attempt.call.command().toJson();
    Buffer rest = body.slice(body.length() / 2, body.length());
    if (attempt.conduct == Conduct.CHUNKED) {
      request.setChunked(true);
    } else {
      request.putHeader("Content-Length", Integer.toString(body.length()));
    }
    request.write(body.slice(0, body.length() / 2));
    switch (attempt.conduct) {
      case SLOW_SENDER -> after(maySend, () -> request.end(rest));
      case ABORTS -> after(maySend, () -> request.connection().close());
      default -> request.end(rest);
    }
    return request.response();
  }

  private Future<Buffer> read(RouteAttempt attempt, HttpClientResponse response, Future<Void> mayRead) {
    Future<Buffer> body = response.body();
    if (attempt.conduct == Conduct.SLOW_READER) {
      response.pause();
      after(mayRead, response::resume);
    }
    attempt.version = Optional.ofNullable(response.getHeader("ETag"))
      .map(tag -> Long.valueOf(tag.replace("\"", ""))).orElse(0L);
    attempt.status = response.statusCode();
    attempt.responded.complete();
    return body;
  }

  private void after(Future<Void> signal, Runnable step) {
    signal.onComplete(given -> context.runOnContext(hop -> step.run()));
  }

  @Override
  public void close() {
    clients.values().forEach(client -> await(client.close()));
  }
}
