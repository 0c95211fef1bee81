package io.rafty.vertx.kill;

import io.rafty.vertx.Waiting;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Calls the servers over HTTP. Each request is sent once. */
final class Access {

  /** The answer of a server. */
  record Answer(int status, Buffer body) {
  }

  private static final long CONNECT_MILLIS = 2_000;
  private static final long IDLE_MILLIS = 10_000;

  private final Vertx vertx;
  private final HttpClient client;
  private final String prefix;
  private volatile Optional<String> secret = Optional.empty();

  Access(Vertx vertx) {
    this(vertx, "");
  }

  /** Calls the routes below a path, such as that of a group. */
  Access(Vertx vertx, String prefix) {
    this.vertx = vertx;
    this.prefix = prefix;
    this.client = vertx.httpClientBuilder()
      .with(new PoolOptions().setHttp1MaxSize(32))
      .withConnectHandler(connection -> connection.exceptionHandler(this::broken))
      .build();
  }

  /** Sends this secret with all later requests. */
  void sendSecret(String text) {
    secret = Optional.of(text);
  }

  /** Connections to killed servers break all the time; the requests on them fail and are counted. */
  private void broken(Throwable failure) {
  }

  Future<Answer> command(ServerProcess server, String command) {
    return call(server, HttpMethod.POST, "/command", Buffer.buffer(command));
  }

  Future<Answer> command(ServerProcess server, Buffer command) {
    return call(server, HttpMethod.POST, "/command", command);
  }

  /** Queries the state of this server alone. */
  Future<Buffer> queryLocal(ServerProcess server, Buffer query) {
    return call(server, HttpMethod.POST, "/query?consistency=local", query).map(Answer::body);
  }

  Future<Answer> members(ServerProcess server, JsonObject change) {
    return call(options(server, HttpMethod.POST, "/members").putHeader("Content-Type", "application/json"),
      change.toBuffer());
  }

  /** Completes when the snapshot is durable, however long that takes. */
  Future<Answer> snapshot(ServerProcess server) {
    return call(options(server, HttpMethod.POST, "/snapshot").setIdleTimeout(0), Buffer.buffer());
  }

  Future<JsonObject> status(ServerProcess server) {
    return get(server, "/status").onSuccess(server::keepStatus);
  }

  Future<JsonObject> get(ServerProcess server, String path) {
    return call(server, HttpMethod.GET, path, Buffer.buffer()).map(answer -> answer.body().toJsonObject());
  }

  Future<List<String>> journal(ServerProcess server) {
    return call(server, HttpMethod.GET, "/journal", Buffer.buffer())
      .map(answer -> answer.body().toString().lines().toList());
  }

  private Future<Answer> call(ServerProcess server, HttpMethod method, String path, Buffer body) {
    return call(options(server, method, path), body);
  }

  private RequestOptions options(ServerProcess server, HttpMethod method, String path) {
    return new RequestOptions().setMethod(method).setHost("127.0.0.1").setPort(server.port())
      .setURI(prefix + path).setConnectTimeout(CONNECT_MILLIS).setIdleTimeout(IDLE_MILLIS);
  }

  private Future<Answer> call(RequestOptions options, Buffer body) {
    secret.ifPresent(text -> options.putHeader("Authorization", "Bearer " + text));
    Promise<Answer> answer = Promise.promise();
    // All on one context: on the thread of the test, an answer could arrive before its body has a handler.
    vertx.getOrCreateContext().runOnContext(begin -> client.request(options)
      .compose(request -> request.send(body))
      .compose(response -> response.body().map(received -> new Answer(response.statusCode(), received)))
      .onComplete(answer));
    return answer.future();
  }

  /** Repeats a question until there is an answer. A failure counts as none. */
  <T> T await(String what, Supplier<Future<Optional<T>>> question) {
    AtomicReference<Optional<T>> answer = new AtomicReference<>(Optional.empty());
    Waiting.until(what, () -> {
      answer.set(question.get().otherwise(Optional.empty()).await());
      return answer.get().isPresent();
    });
    return answer.get().orElseThrow();
  }
}
