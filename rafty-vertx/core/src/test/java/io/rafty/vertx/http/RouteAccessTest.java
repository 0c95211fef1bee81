package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.TestTokens;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.internal.transport.security.OpenAccessException;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.verticle.TestKeys;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BasicAuthHandler;
import io.vertx.ext.web.handler.CorsHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each route enforces its own access rule on an application's router. The tests call every route that the routers
 * list, so they also cover a route that is added later.
 */
class RouteAccessTest {

  private static final String SERVER_SECRET = "s".repeat(32);
  private static final String CLIENT_SECRET = "c".repeat(32);
  private static final String OPERATOR_SECRET = "o".repeat(32);
  private static final String GROUP = "orders";
  private static final List<HttpMethod> METHODS = List.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.POST,
    HttpMethod.PUT, HttpMethod.PATCH, HttpMethod.DELETE);
  private static final List<String> CONTENT_TYPES =
    List.of("application/json", WireCodec.CONTENT_TYPE, RouteExchange.CONTENT_TYPE);
  private static final Set<String> FOR_CLIENTS = Set.of("GET /members", "GET /status", "GET /status/cluster",
    "HEAD /members", "HEAD /status", "HEAD /status/cluster", "GET /periodic-jobs", "HEAD /periodic-jobs",
    "POST /command", "POST /query");

  private final HttpWorld world = new HttpWorld();
  private final StubNode node = new StubNode();
  private final Router application = Router.router(world.vertx);
  private final Set<String> paths = new TreeSet<>();
  private HttpServer server;
  private HttpPeers peers;

  @TempDir
  private Path folder;

  private enum Mounting { SERVERS_FIRST, CLIENTS_FIRST, CLIENTS_ONLY, TWO_OBJECTS, SUB_ROUTER, GROUPS }

  @AfterEach
  void close() {
    world.close();
  }

  @ParameterizedTest
  @EnumSource
  void noRouteServesACallerWithoutAValidSecret(Mounting mounting) throws IOException {
    serve(mounting, allSecrets());

    assertEquals(Set.of(), served(""));
    assertEquals(Set.of(), served("x".repeat(32)));
    assertEquals(0, node.calls.get() + node.backups.get());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void operatorsNeedTheClientSecretIfTheyHaveNoneOfTheirOwn(Mounting mounting) throws IOException {
    serve(mounting, allSecrets().setOperatorSecretPath(""));

    assertEquals(Set.of(), served(""));
    assertEquals(0, node.calls.get() + node.backups.get());
  }

  @ParameterizedTest
  @EnumSource(names = {"CLIENTS_FIRST", "CLIENTS_ONLY"})
  void aCallerWithoutASecretDoesNotLearnTheClusterId(Mounting mounting) throws IOException {
    serve(mounting, allSecrets());

    for (String path : paths) {
      for (String contentType : CONTENT_TYPES) {
        String body = world.request(server, HttpMethod.POST, path, request -> request
          .putHeader(FixedLimits.CLUSTER_HEADER, "foreign").putHeader("content-type", contentType).end())
          .body().toString();
        assertFalse(body.contains(StubNode.CONFIGURATION.clusterId()), path + ": " + body);
      }
    }
  }

  @Test
  void theClientSecretOpensOnlyTheRoutesForClients() throws IOException {
    serve(Mounting.SERVERS_FIRST, allSecrets());

    assertEquals(FOR_CLIENTS, routes(served(CLIENT_SECRET)));
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVERS_FIRST", "CLIENTS_FIRST"})
  void eachCallerCanSendACommandWithItsSecret(Mounting mounting) throws IOException {
    serve(mounting, allSecrets());

    for (String secret : List.of(CLIENT_SECRET, OPERATOR_SECRET)) {
      assertEquals(200, world.request(server, HttpMethod.POST, "/command",
        request -> request.putHeader("Authorization", "Bearer " + secret).end("one")).status());
    }
    assertEquals(200, world.request(server, HttpMethod.POST, "/command", request -> request
      .putHeader("Authorization", "Bearer " + SERVER_SECRET).putHeader("content-type", WireCodec.CONTENT_TYPE)
      .end(WireMessageType.COMMAND_REQUEST.encode(HttpWorld.command("one")))).status());
  }

  @ParameterizedTest
  @EnumSource
  void theRoutesOfTheApplicationNeedNoSecret(Mounting mounting) throws IOException {
    serve(mounting, allSecrets());
    application.get().handler(context -> context.end("of the application"));

    for (String path : List.of("/", "/shop", "/members/7", "/command", "/status/shop")) {
      assertEquals("of the application",
        world.request(server, HttpMethod.GET, path, request -> request.end()).body().toString(), path);
    }
  }

  @Test
  void aMissingGroupIsReportedOnlyToCallersWithASecret() throws IOException {
    serve(Mounting.GROUPS, allSecrets());

    for (String path : List.of("/groups/missing", "/groups/missing/status")) {
      assertEquals(401, call(HttpMethod.GET, path, "application/json", "").status(), path);
      assertEquals(404, call(HttpMethod.GET, path, "application/json", CLIENT_SECRET).status(), path);
    }
    assertEquals(404, call(HttpMethod.POST, "/groups/missing/join", WireCodec.CONTENT_TYPE, SERVER_SECRET).status());
  }

  @ParameterizedTest
  @EnumSource
  void noRouteIsMountedWithoutACredential(Mounting mounting) {
    assertThrows(OpenAccessException.class, () -> mount(mounting, new SecurityOptions()));

    assertEquals(List.of(), application.getRoutes());
  }

  @ParameterizedTest
  @EnumSource(names = "CLIENTS_ONLY", mode = EnumSource.Mode.EXCLUDE)
  void aClientPortDoesNotProtectTheRoutesForServers(Mounting mounting) throws IOException {
    SecurityOptions onlyForClients = allSecrets().setSecretPath("").setClientPort(8081);

    assertThrows(OpenAccessException.class, () -> mount(mounting, onlyForClients));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void theSecretOfTheServersAloneClosesEveryRoute(Mounting mounting) throws IOException {
    serve(mounting, allSecrets().setClientSecretPath("").setOperatorSecretPath(""));

    assertEquals(Set.of(), served(""));
    assertTrue(paths.stream().filter(path -> path.endsWith("/status"))
      .anyMatch(path -> call(HttpMethod.GET, path, "application/json", SERVER_SECRET).status() == 200));
  }

  @Test
  void aGuardWithAHandlerReplacesTheSecretOnlyForClients() throws IOException {
    RaftOptions options = new RaftOptions(world.options)
      .setSecurity(new SecurityOptions().setSecretPath(file("servers", SERVER_SECRET)));
    Security security = await(Security.load(world.vertx, options.getSecurity()));
    RaftRouter routes = RaftRouter.create(world.vertx, node, options, security);
    routes.mountPeers(application);
    SecretGate.guard(application, security, Authentication.login(RouteAccessTest::logIn));
    routes.mountClients(application);
    server = world.serve(application);

    assertEquals(200, call(HttpMethod.GET, "/status", "application/json", "token").status());
    assertEquals(401, call(HttpMethod.GET, "/status", "application/json", "").status());
    assertEquals(401, call(HttpMethod.POST, "/join", WireCodec.CONTENT_TYPE, "token").status());
    collectPaths(application, "");
    assertEquals(FOR_CLIENTS, routes(served("token")));
  }

  private static void logIn(RoutingContext context) {
    if ("Bearer token".equals(context.request().getHeader("Authorization"))) {
      Authentication.admit(context);
      context.next();
    } else {
      context.response().setStatusCode(401).end();
    }
  }

  /** Fails for a new route that {@link Target} does not know. */
  @Test
  void theOperatorSecretSkipsALoginOnEveryRouteOfTheLibrary() throws IOException {
    Security security = serve(Mounting.CLIENTS_ONLY, allSecrets());
    paths.remove("/backup"); // the stub never answers
    Set<String> withoutLogin = routes(served(OPERATOR_SECRET));
    application.clear();
    SecretGate.guard(application, security, Authentication.login(RouteAccessTest::logIn));
    RaftRouter.create(world.vertx, node, world.options, security).mountClients(application);

    assertEquals(withoutLogin, routes(served(OPERATOR_SECRET)));
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVERS_FIRST", "SUB_ROUTER", "GROUPS"})
  void aReaderGetsOnlyTheStatusAndQueries(Mounting mounting) throws IOException {
    serve(mounting, allSecrets()
      .setRolesPath(file("roles", TestTokens.line("reports", "reader machine " + GROUP + "/machine"))));

    assertEquals(Set.of("GET /status", "HEAD /status", "POST /query"), routes(served(TestTokens.token("reports")))
      .stream().map(route -> route.replaceFirst("/raft|/groups/" + GROUP, "")).collect(Collectors.toSet()));
  }

  @Test
  void theRouterOfANodeGuardsItsLaterRoutesButNotThoseOfItsParent() throws IOException {
    Router own = RaftRouter.create(world.vertx, node, world.options, await(Security.load(world.vertx, allSecrets())))
      .router();
    application.route("/*").subRouter(own);
    application.get("/shop").handler(RoutingContext::end);
    server = world.serve(application);
    assertEquals(200, call(HttpMethod.GET, "/shop", "text/plain", "").status());

    own.get("/later").handler(RoutingContext::end);

    assertEquals(401, call(HttpMethod.GET, "/later", "text/plain", "").status());
    assertEquals(200, call(HttpMethod.GET, "/later", "text/plain", CLIENT_SECRET).status());
  }

  private static Set<String> routes(Set<String> calls) {
    return calls.stream().map(call -> call.substring(0, call.indexOf(" as "))).collect(Collectors.toSet());
  }

  @Test
  void aPreflightDoesNotPassAnAuthenticationHandlerOfVertx() throws IOException {
    Security security = await(Security.load(world.vertx,
      new SecurityOptions().setSecretPath(file("servers", SERVER_SECRET))));
    SecretGate.guard(application, security, BasicAuthHandler.create(login -> Future.failedFuture("unknown user")));
    application.route("/orders").handler(context -> context.end("all orders"));
    application.route("/shop").order(-1).handler(CorsHandler.create().addOrigin("https://shop.example"));
    server = world.serve(application);

    assertEquals(401, preflight("/orders"));
    assertEquals(204, preflight("/shop"));
  }

  private int preflight(String path) {
    return world.request(server, HttpMethod.OPTIONS, path, request -> request
      .putHeader("Origin", "https://shop.example").putHeader("Access-Control-Request-Method", "GET")
      .putHeader("Access-Control-Request-Headers", "authorization").end()).status();
  }

  @Test
  @Tag("full")
  void certificatesAreNoProtectionIfTheServerDoesNotAskForThem() throws Exception {
    SecurityOptions options = TestKeys.in(folder).options("server").setClientSecretPath(file("clients", CLIENT_SECRET));
    Security security = serve(Mounting.SERVERS_FIRST, options);
    peers = HttpPeers.create(world.vertx, new RaftOptions(world.options).setSecurity(options), security);

    assertEquals(Set.of(), served(""));
    HttpWorld.awaitFailure(overTls(security.server(false).orElseThrow()).requestVote(HttpWorld.vote(3)));
    assertEquals(0, node.calls.get());
    assertTrue(await(overTls(security.server(true).orElseThrow()).requestVote(HttpWorld.vote(3))).voteGranted());
  }

  private Peer overTls(ServerSSLOptions tls) {
    HttpServerOptions options = new HttpServerOptions().setSsl(true).setKeyCertOptions(tls.getKeyCertOptions())
      .setTrustOptions(tls.getTrustOptions()).setClientAuth(tls.getClientAuth());
    return peers.connect(HttpWorld.address(await(world.vertx.createHttpServer(options).requestHandler(application)
      .listen(0, HttpWorld.LOOPBACK)).actualPort()));
  }

  private SecurityOptions allSecrets() throws IOException {
    return new SecurityOptions().setSecretPath(file("servers", SERVER_SECRET))
      .setClientSecretPath(file("clients", CLIENT_SECRET)).setOperatorSecretPath(file("operators", OPERATOR_SECRET));
  }

  private String file(String name, String secret) throws IOException {
    return Files.writeString(folder.resolve(name), secret).toString();
  }

  private Security serve(Mounting mounting, SecurityOptions options) {
    Security security = mount(mounting, options);
    collectPaths(application, "");
    assertTrue(paths.stream().anyMatch(path -> path.endsWith("/backup")), paths::toString);
    server = world.serve(application);
    return security;
  }

  private Security mount(Mounting mounting, SecurityOptions securityOptions) {
    RaftOptions options = new RaftOptions(world.options).setSecurity(securityOptions);
    Security security = await(Security.load(world.vertx, securityOptions));
    RaftRouter routes = RaftRouter.create(world.vertx, node, options, security);
    switch (mounting) {
      case SERVERS_FIRST -> {
        routes.mountPeers(application);
        routes.mountClients(application);
      }
      case CLIENTS_FIRST -> {
        routes.mountClients(application);
        routes.mountPeers(application);
      }
      case CLIENTS_ONLY -> routes.mountClients(application);
      case TWO_OBJECTS -> {
        routes.mountPeers(application);
        RaftRouter.create(world.vertx, node, options, security).mountClients(application);
      }
      case SUB_ROUTER -> application.route("/raft/*").subRouter(routes.router());
      case GROUPS -> {
        GroupRouter groups = GroupRouter.create(world.vertx, options, security);
        groups.mountPeers(application);
        groups.mountClients(application);
        Router ofServers = Router.router(world.vertx);
        Router ofClients = Router.router(world.vertx);
        routes.mountPeers(ofServers);
        routes.mountClients(ofClients);
        groups.mount(GROUP, node, ofServers, ofClients);
        collectPaths(ofServers, GroupName.path(GROUP));
        collectPaths(ofClients, GroupName.path(GROUP));
      }
    }
    return security;
  }

  private void collectPaths(Router router, String prefix) {
    for (Route route : router.getRoutes()) {
      assertFalse(route.getPath() == null && route.isRegexPath(), "this test cannot call " + route);
      String path = prefix + Objects.requireNonNullElse(route.getPath(), "/").replaceAll(":\\w+", GROUP);
      if (route.getSubRouter() != null) {
        collectPaths(route.getSubRouter(), path.replaceAll("/$", ""));
      } else {
        paths.add(route.isExactPath() ? path : path + "anything");
      }
    }
  }

  /**
   * Calls each path with every method and content type. Returns the calls that a route has served, instead of rejecting
   * or ignoring them.
   */
  private Set<String> served(String secret) {
    Set<String> served = new TreeSet<>();
    for (String path : paths) {
      for (HttpMethod method : METHODS) {
        for (String contentType : CONTENT_TYPES) {
          HttpWorld.Answer response = call(method, path, contentType, secret);
          if (!isRefusal(response, path, contentType)) {
            served.add(method + " " + path + " as " + contentType + ": " + response.status());
          }
        }
      }
    }
    return served;
  }

  private static boolean isRefusal(HttpWorld.Answer response, String path, String contentType) {
    boolean wrongContentType = path.matches(".*/(exchange|batch)") && !contentType.equals(WireCodec.CONTENT_TYPE);
    return Set.of(401, 403, 404, 405).contains(response.status()) || wrongContentType && response.status() == 400;
  }

  private HttpWorld.Answer call(HttpMethod method, String path, String contentType, String secret) {
    return world.request(server, method, path, request -> {
      if (!secret.isEmpty()) {
        request.putHeader("Authorization", "Bearer " + secret);
      }
      request.putHeader("content-type", contentType).end();
    });
  }
}
