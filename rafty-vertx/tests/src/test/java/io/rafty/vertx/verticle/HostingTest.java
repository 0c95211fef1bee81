package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.TestTokens;
import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.status.Diagnosis;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.handler.BodyHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each option that involves the host takes effect, or is reported as ineffective, in each way of hosting a node. */
class HostingTest {

  private static final String HOST = "127.0.0.1";
  private static final String CLIENT = "c".repeat(40);

  private enum Way { VERTICLE, MOUNTED, EMBEDDED, GROUP, CLUSTER_MANAGER }

  private interface Probe {
    boolean hasEffect(Server server) throws Exception;
  }

  private record Row(String option, BiConsumer<Server, RaftOptions> set, Probe probe) {
  }

  private static final List<Row> ROWS = List.of(
    new Row("security.secretPath", (server, options) -> { },
      server -> server.status(server.peers("/exchange").putHeader("Content-Type", WireCodec.CONTENT_TYPE)) == 401),
    new Row("security.insecure", (server, options) -> options.getSecurity().setInsecure(true),
      server -> server.status(server.peers("/batch").putHeader("Content-Type", WireCodec.CONTENT_TYPE)) == 200),
    new Row("security.clientSecretPath", (server, options) -> { },
      server -> server.status(server.get("/status").putHeader("Authorization", "")) == 401),
    new Row("security.operatorSecretPath",
      (server, options) -> options.getSecurity().setOperatorSecretPath(server.write("operator", "o".repeat(40))),
      server -> server.status(server.get("/backup")) == 401),
    new Row("security.rolesPath", (server, options) -> options.getSecurity()
      .setRolesPath(server.write("roles", TestTokens.line("admin", "operator"))),
      server -> server.status(server.get("/status")
        .putHeader("Authorization", "Bearer " + TestTokens.token("admin"))) == 200),
    new Row("security.reloadInterval", (server, options) -> options.getSecurity().setReloadInterval(10), server -> {
      server.write("client", "n".repeat(40));
      return server.eventually(() -> server.status(server.get("/status")) == 401);
    }),
    new Row("security.hostNames", (server, options) -> options.getSecurity().setHostNames(List.of("a.example")),
      server -> server.status(server.get("/status").virtualHost("a.example")) == 200
        && server.status(server.get("/status").virtualHost("b.example")) == 403),
    new Row("security.clientPort", (server, options) -> options.getSecurity().setClientPort(server.otherPort),
      server -> server.status(server.get("/status").port(server.otherPort)) == 200),
    new Row("security.clientHost",
      (server, options) -> options.getSecurity().setClientPort(server.otherPort).setClientHost("localhost"),
      server -> server.status(server.get("/status").port(server.otherPort).host("localhost")) == 200),
    new Row("security.maxHeaderBytes", (server, options) -> options.getSecurity().setMaxHeaderBytes(1000),
      server -> server.status(server.get("/status").putHeader("X-Long", "x".repeat(2000))) == 431),
    new Row("security.idleTimeout", (server, options) -> options.getSecurity().setIdleTimeout(100),
      server -> server.connect().await()),
    new Row("security.maxConnections", (server, options) -> options.getSecurity().setMaxConnections(2),
      server -> Future.any(IntStream.range(0, 200).mapToObj(each -> server.connect()).toList()).await().succeeded()),
    new Row("dataFolder", (server, options) -> { },
      server -> Files.exists(server.data().resolve("hard-state"))),
    new Row("segmentBytes", (server, options) -> options.setSegmentBytes(4096),
      server -> server.eventually(() -> server.node.state().commitIndex() > 0)
        && Files.size(server.data().resolve("0000000000000000001.log")) <= 4096));

  @TempDir
  private Path folder;

  /** A server with a secret for servers and for clients. */
  private static final class Server implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx();
    private final WebClient client = WebClient.create(vertx);
    private final NetClient sockets = vertx.createNetClient();
    private final Way way;
    private final Path folder;
    private final int port;
    private final int otherPort;
    private final RaftOptions options;
    private Optional<Vertx> clustered = Optional.empty();
    private RaftNode node;

    private Server(Way way, Path folder) throws IOException {
      List<Integer> ports = FreePorts.take(2);
      this.way = way;
      this.folder = Files.createDirectories(folder);
      this.port = ports.get(0);
      this.otherPort = ports.get(1);
      this.options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(port).setRequestTimeout(600_000)
        .setDataFolder(folder.resolve("data").toString()).setSecurity(new SecurityOptions()
          .setSecretPath(write("server", "s".repeat(40))).setClientSecretPath(write("client", CLIENT)));
      if (way == Way.MOUNTED) {
        options.setAddress(HOST + ":" + port + "/raft");
      }
    }

    private String write(String name, String secret) {
      try {
        return Files.move(Files.writeString(folder.resolve("next"), secret), folder.resolve(name),
          StandardCopyOption.ATOMIC_MOVE).toString();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void start(UnaryOperator<RaftVerticle> change) {
      StateMachine machine = KeyValueStateMachine.create();
      Router router = Router.router(vertx);
      switch (way) {
        case VERTICLE -> deploy(change.apply(RaftVerticle.create(options, machine)));
        case MOUNTED -> {
          router.route().handler(BodyHandler.create(false));
          vertx.createHttpServer().requestHandler(router).listen(port, HOST).await();
          deploy(change.apply(RaftVerticle.create(options, machine).mountOn(router)));
        }
        case EMBEDDED -> vertx.deployVerticle(context -> Security.load(vertx, options.getSecurity()).compose(keys -> {
          node = RaftNode.create(vertx, options, FileLog.create(vertx, options.getDataFolder(), 1 << 20),
            FileSnapshots.create(vertx, folder.resolve("snapshots").toString()), machine,
            HttpPeers.create(vertx, options, keys));
          return vertx.createHttpServer().requestHandler(RaftRouter.create(vertx, node, options, keys).router())
            .listen(port, HOST).compose(listening -> node.start());
        })).await();
        case GROUP -> {
          RaftGroups groups = RaftGroups.create(options);
          vertx.deployVerticle(groups).await();
          deploy(change.apply(groups.verticle("orders", machine)));
        }
        default -> clustered = Optional.of(Vertx.builder().withClusterManager(RaftClusterManager.create(
          new RaftClusterOptions().setPort(port).setLoopbackPorts(1).setSecurity(options.getSecurity())
            .setDataFolder(options.getDataFolder()))).buildClustered().await());
      }
    }

    private void deploy(RaftVerticle verticle) {
      vertx.deployVerticle(verticle).await();
      node = verticle.node();
    }

    private Path data() {
      return Path.of(options.getDataFolder(), way == Way.GROUP ? "groups/orders" : "");
    }

    private HttpRequest<Buffer> peers(String route) {
      return client.post(port, HOST, (way == Way.MOUNTED ? "/raft" : "") + route);
    }

    private HttpRequest<Buffer> get(String route) {
      return client.get(port, HOST, switch (way) {
        case MOUNTED -> "/raft";
        case GROUP -> "/groups/orders";
        case CLUSTER_MANAGER -> "/groups/" + Directory.GROUP;
        default -> "";
      } + route).putHeader("Authorization", "Bearer " + CLIENT);
    }

    private int status(HttpRequest<Buffer> request) {
      return request.send().map(HttpResponse::statusCode).await();
    }

    /** Completes when the server closes a new connection. */
    private Future<Boolean> connect() {
      return sockets.connect(port, HOST).transform(socket -> socket.failed() ? Future.succeededFuture(true)
        : Future.future(closed -> socket.result().exceptionHandler(reset -> { })
          .closeHandler(end -> closed.complete(true))));
    }

    private boolean eventually(BooleanSupplier condition) {
      while (!condition.getAsBoolean()) {
        vertx.timer(10).await();
      }
      return true;
    }

    @Override
    public void close() {
      // closing Vert.x would interrupt a write of a node that no verticle stops
      Optional.ofNullable(node).filter(started -> way == Way.EMBEDDED).ifPresent(own -> own.stop().await());
      clustered.ifPresent(other -> other.close().await());
      vertx.close().await();
    }
  }

  @TestFactory
  @Tag("full")
  Stream<DynamicTest> anOptionTakesEffectOrIsReported() {
    return Stream.of(Way.values()).flatMap(way -> ROWS.stream()
      // the cluster manager has no such option
      .filter(row -> way != Way.CLUSTER_MANAGER || !row.option.equals("segmentBytes"))
      .map(row -> DynamicTest.dynamicTest(way + " " + row.option, () -> {
        try (WrittenLog log = WrittenLog.open(); Server server = new Server(way, folder.resolve(way + row.option))) {
          row.set.accept(server, server.options);
          server.start(verticle -> verticle);
          boolean reported = !log.with("option '" + row.option + "' has no effect").isEmpty();
          assertFalse(reported && way != Way.MOUNTED && way != Way.EMBEDDED, "the library's own port lacks nothing");
          assertTrue(reported || row.probe.hasEffect(server), way + " " + row.option);
        }
      })));
  }

  @Test
  void everySecurityOptionHasARowOrConcernsTls() {
    Set<String> covered = new TreeSet<>(List.of("ssl", "keyPath", "certPath", "trustPath", "storePasswordPath",
      "verifyHosts", "requireCertificates", "requireClientCertificates"));
    ROWS.forEach(row -> covered.add(row.option.replace("security.", "")));
    assertTrue(covered.containsAll(new SecurityOptions().toJson().fieldNames()), covered::toString);
  }

  @Test
  @Tag("full")
  void anExpiringCertificateIsAConditionAndTheRoutesDemandCertificates() throws Exception {
    TestKeys keys = TestKeys.in(folder);
    for (Way way : List.of(Way.VERTICLE, Way.MOUNTED, Way.EMBEDDED, Way.GROUP)) {
      try (Server server = new Server(way, folder.resolve(way.name()))) {
        server.options.setSecurity(keys.options("ending"));
        server.start(verticle -> verticle);
        server.eventually(() -> server.node.conditions().stream()
          .anyMatch(HealthConditionKind.CERTIFICATE_EXPIRING::is));
        if (way == Way.MOUNTED || way == Way.EMBEDDED) {
          assertEquals(403, server.status(server.peers("/requestvote")));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("full")
  void aMountedNodeWithoutASecretServesOnlyServersWithACertificate(boolean oneRouter) throws Exception {
    TestKeys keys = TestKeys.in(folder);
    try (Server server = new Server(Way.MOUNTED, folder.resolve("a"))) {
      Router peers = Router.router(server.vertx);
      await(server.vertx.createHttpServer(new HttpServerOptions().setSsl(true).setClientAuth(ClientAuth.REQUEST)
        .setKeyCertOptions(new PemKeyCertOptions().setKeyPath(keys.options("server").getKeyPath())
          .setCertPath(keys.options("server").getCertPath()))
        .setTrustOptions(new PemTrustOptions().addCertPath(keys.options("server").getTrustPath())))
        .requestHandler(peers).listen(server.port, HOST));
      server.deploy(RaftVerticle.create(server.options.setSecurity(keys.options("server")), new Journal())
        .log(InMemoryLog.create()).mountOn(peers, oneRouter ? peers : Router.router(server.vertx)));

      TlsCallers callers = new TlsCallers(server.vertx, keys);
      for (String route : List.of("exchange", "batch", "appendentries", "appendEntries", "requestvote",
        "installsnapshot", "join", "command")) {
        assertEquals(403,
          await(callers.ask(callers.client(), server.port, HttpMethod.POST, "/raft/" + route, WireCodec.CONTENT_TYPE)));
      }
      assertEquals(200, await(callers.ask(callers.client("server"), server.port, HttpMethod.POST, "/raft/batch",
        WireCodec.CONTENT_TYPE)));
    }
  }

  @Test
  void aMountedNodeWithASecretLeavesCertificatesToAProxy() throws Exception {
    try (Server server = new Server(Way.MOUNTED, folder.resolve("a"))) {
      server.options.setSecurity(TestKeys.in(folder).options("server")
        .setSecretPath(server.options.getSecurity().getSecretPath()));
      server.start(verticle -> verticle.log(InMemoryLog.create()));
      assertEquals(200, server.status(server.peers("/batch").putHeader("Content-Type", WireCodec.CONTENT_TYPE)
        .putHeader("Authorization", "Bearer " + "s".repeat(40))));
    }
  }

  @Test
  void optionsThatTheApplicationOverridesAreReported() throws IOException {
    try (WrittenLog log = WrittenLog.open(); Server server = new Server(Way.GROUP, folder)) {
      RaftGroups groups = RaftGroups.create(server.options);
      server.vertx.deployVerticle(groups).await();
      server.deploy(groups.verticle("orders", new RaftOptions(server.options).setZone("west"),
        KeyValueStateMachine.create()).log(InMemoryLog.create()));
      RaftNode unrouted = RaftNode.create(server.vertx, new RaftOptions().setNodeId("b")
          .setSecurity(server.options.getSecurity()), InMemoryLog.create(), SnapshotStore.none(),
        KeyValueStateMachine.create(), HttpPeers.create(server.vertx, new RaftOptions().setNodeId("b")));
      unrouted.start().await();
      server.eventually(() -> log.with("has no effect").size() >= 4);
      assertEquals(List.of("dataFolder", "security.clientSecretPath", "security.secretPath", "zone"),
        log.with("has no effect").stream().map(line -> line.split("'", -1)[1]).sorted().toList());
    }
  }

  @Test
  void aGroupCannotHaveItsOwnSecurity() {
    RaftOptions server = new RaftOptions().setNodeId("a").setSecurity(new SecurityOptions().setSecretPath("secret"));
    RaftGroups groups = RaftGroups.create(server);
    RaftOptions stricter = new RaftOptions(server);
    stricter.getSecurity().setClientSecretPath("orders-secret");

    assertTrue(assertThrows(IllegalArgumentException.class, () -> groups.verticle("orders", stricter, new Journal()))
      .getMessage().contains("cannot have its own option 'security'"));
    assertDoesNotThrow(() -> groups.verticle("copied", new RaftOptions(server).setPriority(2), new Journal()));
    assertDoesNotThrow(() -> groups.verticle("plain", new RaftOptions().setNodeId("a"), new Journal()));
  }

  @Test
  void aMountedNodeExposesNoOpenRoutesAndLeavesNoneBehind() throws IOException {
    try (Server server = new Server(Way.MOUNTED, folder)) {
      server.options.setSecurity(new SecurityOptions().setInsecure(true));
      AtomicReference<RaftVerticle> deployed = new AtomicReference<>();
      server.start(verticle -> deployed.updateAndGet(none -> verticle));
      assertEquals(404, server.status(server.get("/backup")));
      server.eventually(() -> server.node.conditions().stream().anyMatch(HealthConditionKind.INSECURE::is));
      assertEquals(400, server.status(server.peers("/exchange")));
      server.vertx.undeploy(deployed.get().deploymentID()).await();
      assertEquals(404, server.status(server.peers("/exchange")));

      Router router = Router.router(server.vertx);
      Stream.of(RaftVerticle.create(new RaftOptions(server.options).setAddress(HOST + ":1"), new Journal()),
          RaftVerticle.create(new RaftOptions(server.options).setSecurity(new SecurityOptions()), new Journal()),
          RaftVerticle.create(new RaftOptions(server.options)
            .setSecurity(new SecurityOptions().setClientPort(1).setInsecure(true)), new Journal())
            .authenticate(Authentication.login(RoutingContext::next)))
        .forEach(wrong -> assertThrows(IllegalArgumentException.class,
          () -> server.vertx.deployVerticle(wrong.mountOn(router)).await()));
      assertEquals(List.of(), router.getRoutes());

      List<String> two = Stream.of("/one", "/two").map(path -> server.vertx.deployVerticle(RaftVerticle
        .create(new RaftOptions(server.options).setAddress(HOST + ":1" + path), new Journal())
        .log(InMemoryLog.create()).mountOn(router)).await()).toList();
      two.forEach(id -> server.vertx.undeploy(id).await());
      assertEquals(List.of(), router.getRoutes());
    }
  }

  @Test
  @Tag("full")
  void anEmbeddedNodeWithItsSnapshotsElsewhereIsRepaired() {
    Vertx vertx = Vertx.vertx();
    try {
      List<String> ids = List.of("a", "b", "c");
      InProcessPeers peers = InProcessPeers.create();
      List<RaftNode> nodes = ids.stream().map(id -> RaftNode.create(vertx,
        new RaftOptions().setNodeId(id).setAddress(id).setRequestTimeout(600_000),
        FileLog.create(vertx, folder.resolve(id).toString(), 1 << 20),
        FileSnapshots.create(vertx, folder.resolve(id + "-snapshots").toString()), new Journal(), peers)).toList();
      nodes.forEach(node -> peers.register(node.state().id(), node));
      Future.all(nodes.stream().map(RaftNode::start).toList()).await();
      nodes.get(0).request(Buffer.buffer("first")).await();
      while (nodes.get(0).repair("c").transform(end -> Future.succeededFuture(end.failed())).await()) {
        vertx.timer(50).await();
      }
      while (nodes.get(2).conditions().stream().noneMatch(HealthConditionKind.REPAIRED::is)
        || !Diagnosis.of(nodes.get(0)).await().isSettled()) {
        vertx.timer(50).await();
      }
      assertEquals("first", nodes.get(2).read(Buffer.buffer()).await().toString());
      assertTrue(Files.exists(folder.resolve("c/aside-1/hard-state")));
      assertTrue(Files.isDirectory(folder.resolve("c-snapshots/aside-1")));
      nodes.forEach(node -> node.stop().await());
    } finally {
      vertx.close().await();
    }
  }
}
