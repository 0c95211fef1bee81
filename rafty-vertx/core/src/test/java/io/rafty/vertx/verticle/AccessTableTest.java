package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.TestTokens;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.internal.transport.security.OpenAccessException;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.verticle.AccessSetup.Caller;
import io.rafty.vertx.verticle.AccessSetup.Entrance;
import io.rafty.vertx.verticle.AccessSetup.Hosting;
import io.rafty.vertx.verticle.AccessSetup.Right;
import io.rafty.vertx.verticle.AccessSetup.Tls;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts a server with each combination of hosting and security options, and calls each route with each credential.
 * {@link AccessSetup} says what must happen.
 */
@ExpectSevere("a route has failed with status 401")
class AccessTableTest {

  private static final String LOOPBACK = "127.0.0.1";
  private static final String GROUP = "orders";
  private static final StateMachine ECHO = (index, command) -> Future.succeededFuture(command);

  private record Route(HttpMethod method, String path, Right right) { }

  /** The content types of the requests are wrong or their bodies are empty, so no request changes the cluster. */
  private static final List<Route> ROUTES = Stream.of(
    routes(Right.SERVER, HttpMethod.POST, "/appendentries", "/requestvote", "/installsnapshot", "/join", "/command",
      "/batch", "/exchange"),
    routes(Right.CLIENT, HttpMethod.POST, "/command", "/query"),
    routes(Right.CLIENT, HttpMethod.GET, "/status", "/status/cluster", "/members", "/periodic-jobs", "/own"),
    routes(Right.OPERATOR, HttpMethod.POST, "/members", "/leader", "/skip", "/repair", "/snapshot",
      "/periodic-jobs/pause", "/periodic-jobs/resume", "/periodic-jobs/run"),
    routes(Right.OPERATOR, HttpMethod.GET, "/backup"),
    routes(Right.OPERATOR, HttpMethod.DELETE, "/members/absent")).flatMap(List::stream).toList();

  private static Vertx vertx;
  private static TestKeys keys;
  private static TestLogins logins;
  private static Path secrets;
  private static HttpClient plain;
  private static HttpClient withoutCertificate;
  private static HttpClient withCertificate;

  private final List<String> deployments = new ArrayList<>();
  private final List<HttpServer> servers = new ArrayList<>();
  private IntSupplier peerPort;
  private IntSupplier clientPort;
  private String prefix = "";

  @TempDir
  private Path folder;

  private static List<Route> routes(Right right, HttpMethod method, String... paths) {
    return Stream.of(paths).map(path -> new Route(method, path, right)).toList();
  }

  @BeforeAll
  static void createCredentials(@TempDir Path files) throws Exception {
    vertx = Vertx.vertx();
    keys = TestKeys.in(files);
    secrets = files;
    for (Caller caller : Caller.values()) {
      Files.writeString(files.resolve(caller.name()), secretOf(caller));
    }
    Files.writeString(files.resolve("roles"),
      TestTokens.line("USER", "writer machine " + GROUP + "/machine") + TestTokens.line("ADMIN", "operator"));
    logins = new TestLogins(vertx);
    plain = client(new HttpClientOptions());
    withoutCertificate = client(new HttpClientOptions().setSsl(true).setTrustOptions(trust()));
    withCertificate = client(new HttpClientOptions().setSsl(true).setTrustOptions(trust()).setKeyCertOptions(key()));
  }

  private static String secretOf(Caller caller) {
    return caller.name().repeat(10);
  }

  private static HttpClient client(HttpClientOptions options) {
    return vertx.httpClientBuilder().with(options).with(new PoolOptions().setHttp1MaxSize(1))
      .withConnectHandler(connection -> connection.exceptionHandler(refused -> { })).build();
  }

  private static PemTrustOptions trust() {
    return new PemTrustOptions().addCertPath(keys.path("ca.pem").toString());
  }

  private static PemKeyCertOptions key() {
    return new PemKeyCertOptions().setKeyPath(keys.path("server.key.pem").toString())
      .setCertPath(keys.path("server.cert.pem").toString());
  }

  @AfterEach
  void stop() {
    for (int i = deployments.size() - 1; i >= 0; i--) {
      await(vertx.undeploy(deployments.get(i)));
    }
    servers.forEach(server -> await(server.close()));
  }

  @AfterAll
  static void close() {
    await(vertx.close());
  }

  static List<AccessSetup> usual() {
    return AccessSetup.all().stream().filter(AccessSetup::isUsual).toList();
  }

  static List<AccessSetup> others() {
    return AccessSetup.all().stream().filter(setup -> !setup.isUsual()).toList();
  }

  @ParameterizedTest
  @MethodSource("usual")
  void aUsualServerAdmitsExactlyItsCallersOrDoesNotStart(AccessSetup setup) {
    check(setup);
  }

  @ParameterizedTest
  @MethodSource("others")
  @Tag("full")
  void anyOtherServerAdmitsExactlyItsCallersOrDoesNotStart(AccessSetup setup) {
    check(setup);
  }

  private void check(AccessSetup setup) {
    RuntimeException refusal = null;
    try {
      start(setup);
    } catch (IllegalArgumentException e) {
      refusal = e;
    }
    if (setup.isContradictory() || setup.wouldBeOpen()) {
      Class<?> expected = setup.isContradictory() ? IllegalArgumentException.class : OpenAccessException.class;
      assertInstanceOf(expected, refusal);
      assertFalse(Files.exists(folder.resolve("data")), "a refused server has created its data folder");
      return;
    }
    assertNull(refusal);
    Map<String, Future<Boolean>> admitted = new TreeMap<>();
    Map<String, Boolean> expected = new TreeMap<>();
    for (Route route : ROUTES) {
      for (Caller caller : setup.callers()) {
        if (setup.failsHandshake(caller, route.right) && !List.of("/join", "/status").contains(route.path)) {
          continue; // one handshake for each port is enough
        }
        String call = route + " by " + caller;
        admitted.put(call, isAdmitted(setup, route, caller));
        expected.put(call, setup.admits(caller, route.right, route.path));
      }
    }
    admitted.forEach((call, result) -> assertEquals(expected.get(call), await(result), call));
    assertTrue(expected.containsValue(true));
  }

  private Future<Boolean> isAdmitted(AccessSetup setup, Route route, Caller caller) {
    HttpClient client = setup.tls() == Tls.NONE ? plain : caller.hasCertificate ? withCertificate : withoutCertificate;
    int port = (route.right == Right.SERVER ? peerPort : clientPort).getAsInt();
    return client.request(route.method, port, LOOPBACK, prefix + route.path).compose(request -> {
      if (caller.sendsSecret) {
        request.putHeader("Authorization", "Bearer " + secretOf(caller));
      }
      if (caller.isUser()) {
        request.putHeader("X-User", caller.name());
        authorization(setup, caller.name()).ifPresent(value -> request.putHeader("Authorization", value));
      }
      return request.putHeader("Content-Type", route.right == Right.SERVER ? WireCodec.CONTENT_TYPE : "text/plain")
        .exceptionHandler(lost -> { }).send("?")
        // on the event loop, because a response that has ended accepts no handler
        .map(response -> response.exceptionHandler(lost -> { }).statusCode());
    }).map(status -> !List.of(401, 403, 404, 405).contains(status))
      .recover(failure -> setup.tls() == Tls.NONE ? Future.failedFuture(failure) : Future.succeededFuture(false));
  }

  private static Optional<String> authorization(AccessSetup setup, String user) {
    return switch (setup.entrance()) {
      case NONE, OPTIONAL_LOGIN, FILTER -> Optional.empty();
      case JWT, OAUTH2 -> Optional.of(logins.bearer(user));
      case BASIC -> Optional.of(logins.password(user));
      case ROLES -> Optional.of("Bearer " + TestTokens.token(user));
    };
  }

  private static Optional<Handler<RoutingContext>> handler(AccessSetup setup) {
    Predicate<RoutingContext> isAdmin = context -> "ADMIN".equals(context.user().subject());
    return switch (setup.entrance()) {
      case NONE, ROLES -> Optional.empty();
      case OPTIONAL_LOGIN -> Optional.of(Authentication.login(AccessTableTest::admitUsers,
        context -> context.request().getHeader("X-User").equals("ADMIN")));
      case JWT -> Optional.of(Authentication.login(logins.jwt(), isAdmin));
      case OAUTH2 -> Optional.of(Authentication.login(logins.oauth2(), isAdmin));
      case BASIC -> Optional.of(Authentication.login(logins.basic(), isAdmin));
      case FILTER -> Optional.of(Authentication.filter(AccessTableTest::admitUsers));
    };
  }

  private static void admitUsers(RoutingContext context) {
    if (context.request().headers().contains("X-User")) {
      Authentication.admit(context);
    }
    context.next();
  }

  private void start(AccessSetup setup) {
    prefix = setup.isMounted() ? "/raft" : "";
    // The only peer is the server itself, so nothing connects to this address. A timeout shows admission too.
    String address = LOOPBACK + ":1" + prefix;
    RaftOptions options = new RaftOptions().setNodeId("a").setHost(setup.host()).setPort(0).setAddress(address)
      .setPeers(List.of(address)).setDataFolder(folder.resolve("data").toString()).setSecurity(security(setup))
      .setHeartbeatInterval(1).setRequestTimeout(1);
    if (setup.hosting() == Hosting.GROUPS) {
      RaftGroups groups = RaftGroups.create(options);
      handler(setup).ifPresent(groups::authenticate);
      deploy(groups);
      deploy(withRoutes(groups.verticle(GROUP, ECHO)));
      prefix = "/groups/" + GROUP;
      peerPort = groups::actualPort;
      clientPort = groups::actualClientPort;
      return;
    }
    RaftVerticle verticle = withRoutes(RaftVerticle.create(options, ECHO));
    peerPort = verticle::actualPort;
    clientPort = verticle::actualClientPort;
    if (setup.isMounted()) {
      Router peers = Router.router(vertx);
      Router clients = setup.clientPort() ? Router.router(vertx) : peers;
      verticle.mountOn(peers, clients);
      peerPort = serve(setup, peers)::actualPort;
      clientPort = setup.clientPort() ? serve(setup, clients)::actualPort : peerPort;
    }
    handler(setup).ifPresent(verticle::authenticate);
    deploy(verticle);
  }

  private static RaftVerticle withRoutes(RaftVerticle verticle) {
    return verticle.log(InMemoryLog.create()).routes((router, node) -> router.get("/own").handler(RoutingContext::end));
  }

  private void deploy(Deployable verticle) {
    deployments.add(await(vertx.deployVerticle(verticle)));
  }

  /** An application's server only asks for certificates, so the routes must check them. */
  private HttpServer serve(AccessSetup setup, Router router) {
    HttpServerOptions options = setup.tls() == Tls.NONE ? new HttpServerOptions() : new HttpServerOptions().setSsl(true)
      .setKeyCertOptions(key()).setTrustOptions(trust()).setClientAuth(ClientAuth.REQUEST);
    HttpServer server = await(vertx.createHttpServer(options).requestHandler(router).listen(0, LOOPBACK));
    servers.add(server);
    return server;
  }

  private static SecurityOptions security(AccessSetup setup) {
    SecurityOptions security = setup.tls() == Tls.NONE ? new SecurityOptions() : keys.options("server");
    return security.setRequireCertificates(setup.tls() != Tls.ENCRYPTION_ONLY)
      .setRequireClientCertificates(setup.tls() == Tls.CERTIFICATES_OF_ALL).setInsecure(setup.insecure())
      .setClientPort(setup.clientPort() ? 0 : SecurityOptions.SAME_PORT).setSecretPath(file(setup, Caller.SERVER))
      .setClientSecretPath(file(setup, Caller.CLIENT)).setOperatorSecretPath(file(setup, Caller.OPERATOR))
      .setRolesPath(setup.entrance() == Entrance.ROLES ? secrets.resolve("roles").toString() : "");
  }

  private static String file(AccessSetup setup, Caller owner) {
    return setup.secrets().contains(owner) ? secrets.resolve(owner.name()).toString() : "";
  }
}
