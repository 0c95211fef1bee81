package io.rafty.vertx.examples.rocks;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Servers of the example on folders that exist. They keep the addresses that the data has, but these are only names:
 * servers reach each other within the process, and serve clients at any free port.
 */
final class StoredServers implements AutoCloseable {

  private static final String HOST = "127.0.0.1";
  private static final long HANGS = 600_000;

  private final Vertx vertx = Vertx.vertx();
  private final WebClient web = WebClient.create(vertx);
  private final InProcessPeers network = InProcessPeers.create();
  private final List<RaftVerticle> servers = new ArrayList<>();
  private final List<RaftEvent> events = new CopyOnWriteArrayList<>();

  /** Starts a server for each port, on the folders {@code store-1}, {@code store-2} and so on. */
  void start(Path data, List<Integer> ports) {
    ports.forEach(port -> startNext(data, port, new RaftOptions()));
  }

  void startNext(Path data, int port, RaftOptions base) {
    String id = String.valueOf(servers.size() + 1);
    // Timeouts are short because every start waits for an election. Requests that a slow machine rejects are retried.
    RaftOptions options = new RaftOptions(base).setNodeId(id).setHost(HOST).setPort(0).setAddress("localhost:" + port)
      .setHeartbeatInterval(30).setMinElectionTimeout(200).setMaxElectionTimeout(400).setRequestTimeout(HANGS);
    RaftVerticle server = StoreServer.create(vertx, options, data.resolve("store-" + id)).peers(network)
      .routes((router, node) -> node.onEvent(events::add));
    vertx.deployVerticle(server).await();
    network.register(options.getAddress(), server.node());
    servers.add(server);
  }

  void stopLast() {
    vertx.undeploy(servers.remove(servers.size() - 1).deploymentID()).await();
  }

  void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      vertx.timer(20).await();
    }
  }

  List<RaftVerticle> all() {
    return List.copyOf(servers);
  }

  List<RaftEvent> divergences() {
    return events.stream().filter(RaftEvent.Diverged.class::isInstance).toList();
  }

  boolean hasReceivedASnapshot(String id) {
    return events.stream().anyMatch(event ->
      event instanceof RaftEvent.SnapshotStored stored && stored.fromLeader() && stored.nodeId().equals(id));
  }

  /** Reads a key. Like all requests of this class, it returns the status and the body of the response as one string. */
  Future<String> get(RaftVerticle server, String key) {
    return answer(request(server, HttpMethod.GET, key), "");
  }

  /** With a {@code ttl} of 0, the value never expires. */
  Future<String> put(RaftVerticle server, String key, String value, long ttl) {
    return answer(request(server, HttpMethod.PUT, key).addQueryParam("ttl", String.valueOf(ttl)), value);
  }

  Future<String> delete(RaftVerticle server, String key) {
    return answer(request(server, HttpMethod.DELETE, key), "");
  }

  Future<String> add(RaftVerticle server, String key, int amount, String idempotencyKey) {
    return answer(request(server, HttpMethod.POST, key).addQueryParam("add", String.valueOf(amount))
      .putHeader("Idempotency-Key", idempotencyKey), "");
  }

  private HttpRequest<?> request(RaftVerticle server, HttpMethod method, String key) {
    return web.request(method, server.actualPort(), HOST,
      "/values/" + URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20"));
  }

  /** Sends a request, and retries it while it is rejected temporarily. */
  private Future<String> answer(HttpRequest<?> request, String body) {
    for (RaftVerticle server : servers) {
      if (server.node().ended().failed()) {
        return Future.failedFuture(server.node().ended().cause());
      }
    }
    return request.sendBuffer(Buffer.buffer(body)).compose((HttpResponse<?> answer) -> answer.statusCode() == 503
      ? vertx.timer(20).compose(later -> answer(request, body))
      : Future.succeededFuture(answer.statusCode() + " " + answer.bodyAsString()));
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
