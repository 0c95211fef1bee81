package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.SecretGate;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.internal.transport.security.OpenAccessException;
import io.rafty.vertx.log.InMemoryLog;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.handler.OAuth2AuthHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules for logins, filters and proxies that do not fit into the table of {@link AccessTableTest}. */
@ExpectSevere("a route has failed with status 401")
class LoginTest {

  private static final String HOST = "127.0.0.1";
  private static final String SECRET = "s".repeat(32);
  private static final String OF_SERVERS = "Bearer " + SECRET;
  private static final StateMachine ECHO = (index, command) -> Future.succeededFuture(command);

  private final Vertx vertx = Vertx.vertx();
  private final WebClient web = WebClient.create(vertx);
  private final TestLogins logins = new TestLogins(vertx);
  private final SecurityOptions security = new SecurityOptions();
  private int port;

  @TempDir
  private Path folder;

  @BeforeEach
  void createSecret() throws IOException {
    security.setSecretPath(Files.writeString(folder.resolve("servers"), SECRET).toString());
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void anUndeclaredHandlerStopsTheStartUnlessClientsHaveASecret() throws IOException {
    for (Deployable server : List.of(RaftVerticle.create(options(), ECHO).authenticate(RoutingContext::next),
      RaftGroups.create(options()).authenticate(RoutingContext::next))) {
      String message = refusal(server);
      assertTrue(List.of("secret", "Authentication.filter", "Authentication.login").stream()
        .allMatch(message::contains), message);
    }

    String clients = "c".repeat(32);
    security.setClientSecretPath(Files.writeString(folder.resolve("clients"), clients).toString());
    start(node().authenticate(context -> context.response().setStatusCode(429).end()));
    assertEquals(List.of(401, 429), List.of(get("/status", OF_SERVERS), get("/status", "Bearer " + clients)));
  }

  @Test
  void aLoginAndRolesExcludeEachOther() throws IOException {
    security.setRolesPath(Files.writeString(folder.resolve("roles"), "").toString());

    assertTrue(refusal(node().authenticate(logins.jwt())).contains("security.rolesPath"));
  }

  @Test
  void noSecretSkipsAFilterAndItsUserReplacesNoSecret() {
    start(node().authenticate(Authentication.filter(logins.basic())));

    assertEquals(List.of(401, 401), List.of(get("/status", OF_SERVERS), get("/status", logins.password("ann"))));
  }

  @Test
  void aBodyOutlastsAFilterOnAnotherThread() {
    start(node().authenticate(Authentication.filter(context -> vertx.executeBlocking(() -> {
      context.next();
      return true;
    }))));

    assertEquals("hello",
      await(request(HttpMethod.POST, "/command", OF_SERVERS).sendBuffer(Buffer.buffer("hello"))).bodyAsString());
  }

  @Test
  void aSecretSkipsTheLoginOnNoRouteOfTheApplicationThatResemblesOneOfTheLibrary() {
    security.setClientPort(0);
    start(node().authenticate(logins.jwt()).routes((router, node) -> router.route().handler(RoutingContext::end)));

    assertEquals(200, get("/status", OF_SERVERS));
    for (String path : List.of("/command", "/members/7", "/status/shop", "/status/../shop", "/groups", "/kv/a",
      "/groups/a/status")) {
      assertEquals(List.of(401, 200), List.of(get(path, OF_SERVERS), get(path, logins.bearer("ann"))), path);
    }
    assertEquals(401, status(request(HttpMethod.POST, "/command", OF_SERVERS)
      .putHeader("Content-Type", WireCodec.CONTENT_TYPE)));
  }

  @Test
  void theButtonsOfAPageNeedADeclaredOperator() {
    start(node().authenticate(Authentication.login(logins.jwt(), http -> "admin".equals(http.user().subject())))
      .routes((router, node) -> router.get("/button")
        .handler(http -> http.response().setStatusCode(SecretGate.lacksOperator(http) ? 403 : 200).end())));

    assertEquals(List.of(403, 200), List.of(get("/button", logins.bearer("ann")),
      get("/button", logins.bearer("admin"))));
  }

  @Test
  void aGroupMayHaveALoginBehindTheFilterOfItsServer() {
    RaftGroups groups = RaftGroups.create(options()).authenticate(Authentication.filter(context -> {
      if (context.request().params().contains("often")) {
        context.response().setStatusCode(429).end();
      } else {
        context.next();
      }
    }));
    await(vertx.deployVerticle(groups));
    start(groups.verticle("a", ECHO).authenticate(logins.jwt()));
    start(groups.verticle("b", ECHO));
    String ann = logins.bearer("ann");

    assertEquals(List.of(200, 429, 403, 401, 401), List.of(get("/groups/a/status", ann),
      get("/groups/a/status?often", ann), get("/groups/a/backup", ann), get("/groups/b/status", ann),
      get("/groups", ann)));
    assertEquals(200, get("/groups/a/status", OF_SERVERS));
  }

  @Test
  @ExpectSevere("a route has failed with status 403")
  void theCallbackOfOauth2ComesBeforeItsLogin() {
    OAuth2AuthHandler login = logins.oauth2("http://" + HOST + "/callback");
    start(node().authenticate(login).routes((router, node) -> login.setupCallback(router.route("/callback"))));

    assertEquals(List.of(302, 403), List.of(get("/status", ""), get("/callback?error=insufficient_scope", "")));
  }

  @Test
  void aServerWithHostNamesNeedsACredential() {
    security.setSecretPath("").setHostNames(List.of("shop.example"));

    for (Deployable server : List.of(node(), RaftGroups.create(options()))) {
      assertEquals("it as shop.example (option 'security.hostNames')",
        assertThrows(OpenAccessException.class, () -> await(vertx.deployVerticle(server))).place());
    }
    security.setInsecure(true);
    start(node());
    assertEquals(200, status(request(HttpMethod.GET, "/status", "").putHeader("X-Forwarded-For", "192.0.2.7")));
  }

  @Test
  void onlyAServerWithACredentialServesForwardedRequests() {
    start(node());
    assertEquals(200, status(request(HttpMethod.GET, "/status", OF_SERVERS).putHeader("Forwarded", "for=192.0.2.7")));

    security.setSecretPath("");
    start(node().routes((router, node) -> router.get("/own").handler(RoutingContext::end)));
    assertEquals(200, get("/own", ""));
    for (String header : List.of("Forwarded", "x-forwarded-for", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP",
      "Via")) {
      for (HttpRequest<Buffer> request : List.of(request(HttpMethod.GET, "/backup", ""),
        request(HttpMethod.GET, "/own", ""),
        request(HttpMethod.POST, "/join", "").putHeader("Content-Type", WireCodec.CONTENT_TYPE))) {
        assertEquals(403, status(request.putHeader(header, "a")), header + " " + request.uri());
      }
    }
  }

  private RaftOptions options() {
    return new RaftOptions().setNodeId("a").setHost(HOST).setPort(0).setRequestTimeout(Waiting.HANGS)
      .setDataFolder(folder.resolve("data").toString()).setSecurity(security);
  }

  private RaftVerticle node() {
    return RaftVerticle.create(options(), ECHO).log(InMemoryLog.create());
  }

  private void start(RaftVerticle server) {
    await(vertx.deployVerticle(server));
    port = server.actualClientPort();
  }

  private String refusal(Deployable server) {
    Throwable refusal = assertThrows(IllegalArgumentException.class, () -> await(vertx.deployVerticle(server)));
    assertFalse(Files.exists(folder.resolve("data")));
    return String.valueOf(refusal.getMessage());
  }

  private HttpRequest<Buffer> request(HttpMethod method, String path, String authorization) {
    HttpRequest<Buffer> request = web.request(method, port, HOST, path).followRedirects(false);
    return authorization.isEmpty() ? request : request.putHeader("Authorization", authorization);
  }

  private int get(String path, String authorization) {
    return status(request(HttpMethod.GET, path, authorization));
  }

  private static int status(HttpRequest<Buffer> request) {
    return await(request.send()).statusCode();
  }
}
