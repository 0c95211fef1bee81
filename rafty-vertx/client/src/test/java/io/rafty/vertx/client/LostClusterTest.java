package io.rafty.vertx.client;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.Codec;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.transport.wire.CommandNumber;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of real servers that lose an answer, their cluster, or their own event loop. */
@Tag("full")
class LostClusterTest {

  private static final String HOST = "127.0.0.1";
  private static final int CLIENTS = 20;

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** A cluster of one server, and the commands that it has applied. */
  private record Alone(RaftVerticle server, String address, List<String> applied, String deployment) {

    private int port() {
      return server.actualPort();
    }
  }

  private Alone alone(String name) throws IOException {
    return alone(name, FreePorts.take(1).get(0), RaftOptions.DEFAULT_SESSION_TIMEOUT);
  }

  private Alone alone(String name, int port, long sessionTimeout) {
    List<String> applied = new CopyOnWriteArrayList<>();
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("same").setHost(HOST).setPort(port)
      .setPeers(List.of()).setSessionTimeout(sessionTimeout).setDataFolder(folder.resolve(name).toString()),
      TypedStateMachine.create(Codec.text(), Codec.text(), command -> {
        applied.add(command);
        return name + " " + command;
      }));
    String deployment = await(vertx.deployVerticle(server));
    until("it leads", () -> server.node().state().isLeader());
    return new Alone(server, HOST + ":" + port, applied, deployment);
  }

  private RaftClientOptions of(String... servers) {
    return new RaftClientOptions().setServers(List.of(servers)).setRequestTimeout(Waiting.HANGS);
  }

  private static Throwable failure(Future<?> call) {
    return await(call.transform(end -> Future.succeededFuture(end.cause())));
  }

  /** The address of a proxy that passes commands on, but loses the answers. */
  private String lossy(Alone behind) {
    return HOST + ":" + await(vertx.createHttpServer().requestHandler((HttpServerRequest request) ->
      request.body().onSuccess(body -> {
        if (request.path().equals("/command")) {
          behind.server.node().endpoint().request("",
            CommandNumber.parse(request.getHeader(CommandNumber.HEADER), body));
        }
      })).listen(0, HOST)).actualPort();
  }

  @Test
  void theFirstCommandOfEachClientIsRetriedWhenItsAnswerIsLost() throws IOException {
    Alone cluster = forgetful();
    String lossy = lossy(cluster);
    List<Future<Buffer>> firsts = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      RaftClient client = RaftClient.create(vertx, of(lossy, cluster.address).setDiscovery(false)
        .setAttemptTimeout(300));
      firsts.add(client.request(Buffer.buffer("first of " + i)));
    }
    for (int i = 0; i < CLIENTS; i++) {
      String command = "first of " + i;
      assertEquals("a " + command, await(firsts.get(i)).toString());
      assertEquals(1, cluster.applied.stream().filter(command::equals).count(), "how often it was applied");
    }
  }

  /** Has forgotten a key, like every cluster after ten minutes, and refuses all keys that it may have forgotten. */
  private Alone forgetful() throws IOException {
    int port = FreePorts.take(1).get(0);
    Alone hasty = alone("a", port, 1);
    AtomicInteger keys = new AtomicInteger();
    until("a key is forgotten", () -> failure(hasty.server.node().request("key-" + keys.incrementAndGet(), 0,
      Buffer.buffer())) instanceof RejectedException expired && expired.reason() == Reason.KEY_EXPIRED);
    await(vertx.undeploy(hasty.deployment));
    return alone("a", port, RaftOptions.DEFAULT_SESSION_TIMEOUT);
  }

  @Test
  @Tag("full")
  void aClientWhoseClusterIsGoneDoesNotUseAnother() throws IOException {
    List<Alone> clusters = List.of(alone("a"), alone("b"));
    RaftClient client = RaftClient.create(vertx, of(clusters.get(0).address, clusters.get(1).address));
    String first = await(client.request(Buffer.buffer("first"))).toString();
    int own = first.startsWith("a") ? 0 : 1;
    Alone other = clusters.get(1 - own);
    await(vertx.undeploy(clusters.get(own).deployment));
    String foreign = "belongs to cluster '" + other.server.node().state().configuration().clusterId();
    until("the other cluster answers within the timeout", () -> assertInstanceOf(RejectedException.class,
      failure(client.within(1000).read(Buffer.buffer("?")))).getMessage().contains(foreign));
    assertInstanceOf(RaftException.class, failure(client.within(1000).request(Buffer.buffer("second"))));
    assertEquals(List.of(), other.applied, "commands that the other cluster has applied");
  }

  @Test
  void requestsForAnotherClusterAreRefusedAndNotApplied() throws IOException {
    Alone cluster = alone("a");
    String own = cluster.server.node().state().configuration().clusterId();
    assertEquals(200, status(cluster, "/command", own));
    for (String path : List.of("/command", "/query", "/leader")) {
      assertEquals(403, status(cluster, path, "another"), path);
    }
    assertEquals(List.of("x"), cluster.applied);
  }

  @Test
  void aBackupOfAnotherClusterIsRefused() throws IOException {
    assertEquals(403, status(alone("a"), HttpMethod.GET, "/backup", "another"));
  }

  private int status(Alone cluster, String path, String clusterId) {
    return status(cluster, HttpMethod.POST, path, clusterId);
  }

  private int status(Alone cluster, HttpMethod method, String path, String clusterId) {
    HttpClient http = vertx.createHttpClient();
    return await(http.request(method, cluster.port(), HOST, path)
      .compose(request -> request.putHeader("X-Raft-Cluster", clusterId).send("x")
        .map(HttpClientResponse::statusCode)).eventually(http::close));
  }

  /** Creates a client on its own context. */
  private static final class Holder extends VerticleBase {

    private final AtomicReference<RaftClient> client = new AtomicReference<>();
    private final RaftClientOptions options;

    Holder(RaftClientOptions options) {
      this.options = options;
    }

    @Override
    public Future<?> start() {
      client.set(RaftClient.create(vertx, options));
      return Future.succeededFuture();
    }
  }

  @Test
  void openCallsEndWhenTheVerticleOfTheirClientIsUndeployed() {
    AtomicInteger refused = new AtomicInteger();
    String busy = HOST + ":" + await(vertx.createHttpServer().requestHandler(request -> {
      request.response().setStatusCode(503).end();
      refused.incrementAndGet();
    }).listen(0, HOST)).actualPort();
    Holder holder = new Holder(of(busy).setRequestTimeout(3000).setInitialBackoff(1000));
    String deployment = await(vertx.deployVerticle(holder));
    List<Future<Buffer>> calls = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      calls.add(holder.client.get().request(Buffer.buffer("before")));
    }
    until("one call was refused, and the others wait", () -> refused.get() > 0);
    await(vertx.undeploy(deployment));
    calls.add(holder.client.get().request(Buffer.buffer("after")));
    calls.forEach(call -> assertInstanceOf(RejectedException.class, failure(call)));
  }

  @Test
  void openCallsEndWhenVertxIsClosed() throws IOException {
    Vertx own = Vertx.vertx();
    RaftClient client = RaftClient.create(own, of(HOST + ":" + FreePorts.take(1).get(0)).setInitialBackoff(500));
    List<Future<Buffer>> calls = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      calls.add(client.request(Buffer.buffer("before")));
    }
    await(own.close());
    calls.add(client.request(Buffer.buffer("after")));
    until("all calls have ended", () -> calls.stream().allMatch(Future::isComplete));
    assertEquals(Reason.STOPPED, assertInstanceOf(RejectedException.class, calls.get(CLIENTS).cause()).reason());
  }
}
