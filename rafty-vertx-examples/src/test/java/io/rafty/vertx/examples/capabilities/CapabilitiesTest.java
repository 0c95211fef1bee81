package io.rafty.vertx.examples.capabilities;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.TypedClient;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples in the manual work, on clusters of one. */
class CapabilitiesTest {

  private static final String HOST = "127.0.0.1";
  private static final Buffer ANN = Buffer.buffer("ann");

  private final Vertx vertx = Vertx.vertx();
  /** A field, since Vert.x closes an unreferenced client. */
  private final HttpClient http = vertx.createHttpClient();
  private int port;

  @TempDir
  private Path folder;

  @BeforeEach
  void takePort() throws IOException {
    port = FreePorts.take(1).get(0);
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private RaftOptions server() {
    return new RaftOptions().setNodeId("1").setHost(HOST).setPort(port)
      .setDataFolder(folder.resolve("data").toString());
  }

  private RaftVerticle deployed(RaftVerticle server) {
    vertx.deployVerticle(server).await();
    awaitLeader(server.node());
    return server;
  }

  private static void awaitLeader(RaftNode node) {
    Promise<Void> led = Promise.promise();
    node.onChange(state -> {
      if (state.isLeader()) {
        led.tryComplete();
      }
    });
    if (node.state().isLeader()) {
      led.tryComplete();
    }
    led.future().await();
  }

  private int status(HttpMethod method, String path) {
    return http.request(method, port, HOST, path)
      .compose(request -> request.send(method == HttpMethod.POST ? ANN : Buffer.buffer()))
      .map(HttpClientResponse::statusCode).await();
  }

  @Test
  void severalStateMachinesShareOneLog() {
    deployed(StatesInUse.verticle(vertx, server(), new GuestBook()));
    assertEquals(200, status(HttpMethod.POST, "/visits"));
    RaftClient client = ClientCalls.create(vertx, HOST + ":" + port);
    TypedClient<KvCommand, KvResult> settings = client.machine("settings").typed(KvCommand.CODEC, KvResult.CODEC);
    settings.request(KvCommand.put("colour", ANN, KvCommand.ANY)).await();
    assertEquals(200, status(HttpMethod.GET, "/kv/colour"));
    assertEquals("1", client.request(ANN).await().toString(), "nobody else is in the guest book");
    RaftClient misspelt = client.machine("setings").within(2_000);
    until("the server reports in time that it has no such state machine", () -> assertThrows(RejectedException.class,
      misspelt.read(ANN)::await).reason() == RejectedException.Reason.NO_SUCH_MACHINE);
  }

  @Test
  @Tag("full")
  void aClientMakesItsCalls() throws IOException {
    deployed(RaftVerticle.create(server(), new GuestBook()));
    RaftClient client = ClientCalls.create(vertx, HOST + ":" + port);
    // the last call has only half a second, which may be too short on a busy machine
    List<Future<Buffer>> answers = Waiting.found("a round in which the last call succeeds", () -> {
      List<Future<Buffer>> round = ClientCalls.calls(client, ANN, Buffer.buffer());
      round.subList(0, 4).forEach(Waiting::await);
      return Optional.of(round).filter(calls -> calls.get(4).map(true).otherwise(false).await());
    });
    assertEquals(5, answers.size());
    int guests = Math.max(Integer.parseInt(answers.get(0).result().toString()),
      Integer.parseInt(answers.get(4).result().toString()));
    assertEquals(String.valueOf(guests + 1), ClientCalls.typed(client).await());
    for (int i = 0; i < 2; i++) {
      assertEquals(String.valueOf(guests + 2),
        ClientCalls.afterCrash(client, "key", ANN, since -> Future.succeededFuture()).await().toString());
    }
    Files.writeString(folder.resolve("token"), "another");
    String renewed = ClientCalls.renew(vertx, client, folder.toString())
      .transform(end -> Future.succeededFuture(String.valueOf(end.cause()))).await();
    assertTrue(renewed.contains("'http' has no TLS"), renewed);
    client.close().await();
  }

  @Test
  @Tag("full")
  void optionsComeFromCodeFilesAndDeployments() throws IOException {
    assertEquals(8081, OptionsInUse.fluent().validate().getPort());
    assertEquals((64L << 20) / 4, OptionsInUse.bounded().validate().getMaxPendingBytes());
    Path file = Files.writeString(folder.resolve("rafty.yaml"), "nodeId: \"1\"\nport: 8081\nrequestTimeout: 3s\n");
    assertEquals(3000, OptionsInUse.read(vertx, file.toString()).await().getRequestTimeout());
    JsonObject config = server().toJson();
    vertx.undeploy(OptionsInUse.deployed(vertx, new GuestBook(), config).await()).await();
  }

  @Test
  @Tag("full")
  void yamlHasNoNumbersToTheBaseOfEightOrSixty() throws IOException {
    for (Map.Entry<String, String> row : Map.of("600", "600", "0600", "600", "10:00", "'10:00'").entrySet()) {
      Path file = Files.writeString(folder.resolve("rafty.yaml"), "requestTimeout: " + row.getKey());
      String read = OptionsInUse.read(vertx, file.toString()).map(options -> "" + options.getRequestTimeout())
        .otherwise(Throwable::getMessage).await();
      assertTrue(read.contains(row.getValue()), read);
    }
  }

  @Test
  @Tag("full")
  void yamlWithABlockTwiceOrInAnotherCharsetIsRefused() throws IOException {
    Path twice = Files.writeString(folder.resolve("twice.yaml"),
      "security:\n  secretPath: a\nsecurity:\n  verifyHosts: false\n");
    Path latin = Files.writeString(folder.resolve("latin.yaml"), "dataFolder: données\n", StandardCharsets.ISO_8859_1);

    Map.of(twice, "duplicate key security", latin, "not in UTF-8").forEach((file, cause) -> {
      String refusal = OptionsInUse.read(vertx, file.toString()).map("taken").otherwise(Throwable::getMessage).await();
      assertTrue(refusal.contains(cause), refusal);
    });
  }

  @Test
  void theServerWithGroupsHasTheSecretThatItsHostRequires() {
    assertEquals("secret", GroupsInUse.server().validate().getSecurity().getSecretPath());
  }

  @Test
  @Tag("full")
  void eachGroupHasItsOwnLog() {
    RaftGroups groups = GroupsInUse.start(vertx, server()).await();
    groups.nodes().values().forEach(CapabilitiesTest::awaitLeader);
    assertEquals("1", GroupsInUse.order(groups, ANN).await().toString());
    assertEquals("2", GroupsInUse.order(groups, ANN).await().toString());
    assertEquals("1", groups.nodes().get("users").request(ANN).await().toString());
  }

  @Test
  @Tag("full")
  void aCommandWithAKeyIsAppliedOnce() {
    RaftVerticle raft = deployed(RaftVerticle.create(server(), new GuestBook()));
    final long since = raft.node().state().lastApplied();
    assertEquals("1", raft.node().request("order-17", ANN).await().toString());
    assertEquals("1", raft.node().request("order-17", ANN).await().toString());
    assertEquals("1", raft.node().request("order-17", since, ANN).await().toString());
  }

  @Test
  @Tag("full")
  void aWatchedServerPublishesEventsAndServesThePage() throws InterruptedException {
    BlockingQueue<JsonObject> told = new LinkedBlockingQueue<>();
    vertx.undeploy(WatchedServer.telling(vertx, server(), new GuestBook(), told::add).await()).await();
    JsonObject event = told.take();
    assertTrue(event != null && event.getString("node").equals("1") && event.containsKey("event"), () -> "" + event);
    String id = vertx.deployVerticle(WatchedServer.showing(vertx, server(), new GuestBook())).await();
    assertEquals(200, status(HttpMethod.GET, "/cluster/"));
    vertx.undeploy(id).await();
    deployed(WatchedServer.showingElsewhere(vertx, server(), new GuestBook()));
    assertEquals(200, status(HttpMethod.GET, "/cluster/"));
  }

  @Test
  @Tag("full")
  void aGuardedServerDistinguishesUsersFromOperators() throws IOException {
    Path secret = Files.writeString(folder.resolve("servers"), "thirty-two-printable-characters-of-it\n");
    RaftOptions options = server();
    options.getSecurity().setSecretPath(secret.toString());
    AtomicReference<String> user = new AtomicReference<>("ann");
    deployed(GuardedServer.create(options, new GuestBook(), SimpleAuthenticationHandler.create()
      .authenticate(http -> Future.succeededFuture(User.create(JsonObject.of("username", "admin", "sub", user.get())))),
      Set.of("id-1")));
    assertEquals(200, status(HttpMethod.POST, "/command"));
    assertEquals(200, status(HttpMethod.GET, "/status"));
    for (String path : List.of("/members", "/leader", "/skip", "/snapshot", "/command/../skip")) {
      assertEquals(403, status(HttpMethod.POST, path), path);
    }
    assertEquals(403, status(HttpMethod.GET, "/backup"));
    user.set("id-1");
    assertEquals(501, status(HttpMethod.GET, "/backup"), "admitted, but a guest book has no snapshots");
  }
}
