package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.message.ScopedCommand;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceCall;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idempotency key belongs to the authenticated user, on each way by which a command can arrive. */
class UserKeysTest {

  private static final String HOST = "127.0.0.1";

  record Payments(Map<Long, Long> all) {
  }

  record Pay(long amount) implements Command<Long> {
  }

  private record Response(int status, String body) {
  }

  private static final Service<Payments, Void> SERVICE = Service.create("payments", Payments.class, Void.class)
    .command(Pay.class, (payments, pay, step) -> step.newId());
  private static final Buffer PAY = SERVICE.commands().encode(new Pay(1));

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private final AtomicInteger streams = new AtomicInteger();
  private volatile boolean allowsStreams = true;
  private RaftVerticle server;

  /** The bearer token is the user's name. As with real tokens, the principal differs in each request. */
  private Future<User> logIn(RoutingContext context) {
    String name = context.request().getHeader("Authorization").substring("Bearer ".length());
    if (RaftRouter.isExchange(context.request())) {
      if (!allowsStreams) {
        return Future.failedFuture(new HttpException(415));
      }
      streams.incrementAndGet();
    }
    JsonObject principal = new JsonObject().put("access_token", UUID.randomUUID().toString());
    if (name.startsWith("team")) {
      IdempotencyKey.scope(context, "the team");
    }
    return Future.succeededFuture(User.create(switch (name) {
      case "nameless", "team-nameless" -> principal;
      case "numeric" -> principal.put("sub", 17);
      case "empty" -> principal.put("sub", "");
      case "only-a-name" -> principal.put("username", "ann");
      case "id-token" -> principal.put("username", "robert");
      default -> name.contains("/") ? principal.put("sub", name.split("/")[0]).put("username", name.split("/")[1])
        : principal.put("sub", name);
    }, name.equals("id-token") ? JsonObject.of("idToken", JsonObject.of("sub", "bob")) : new JsonObject()));
  }

  private void mount(Router router, ServiceNode<Void> payments) {
    router.post("/pay").handler(context -> payments.serve(context, () -> payments.request(context, new Pay(1))));
    router.post("/pay/:amounts").handler(context -> payments.serve(context, () ->
      Future.all(Stream.of(context.pathParam("amounts").split(","))
        .map(amount -> payments.request(context, new Pay(Long.parseLong(amount)))).toList())
        .map(all -> all.<Long>list())));
  }

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), UUID.randomUUID().toString());
    RaftOptions options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(0).setRequestTimeout(240_000)
      .setSecurity(new SecurityOptions().setSecretPath(secret.toString()));
    server = RaftVerticle.create(options, SERVICE.newMachine()).machine("kv", KeyValueStateMachine.create())
      .log(InMemoryLog.create()).snapshots(InMemorySnapshots.create())
      .authenticate(SimpleAuthenticationHandler.create().authenticate(this::logIn))
      .routes((router, node) -> {
        mount(router, SERVICE.on(node));
        KvRoutes.mount(router, node.machine("kv"), 100);
      });
    vertx.deployVerticle(server).await();
  }

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  private Response send(HttpMethod method, String path, String user, Buffer body) {
    return Future.<Response>future(done -> vertx.runOnContext(start -> http
      .request(method, server.actualPort(), HOST, path)
      .compose(request -> request.putHeader("Authorization", "Bearer " + user).putHeader(IdempotencyKey.HEADER, "k")
        .send(body))
      .compose(response -> response.body().map(text -> new Response(response.statusCode(), text.toString())))
      .onComplete(done))).await();
  }

  private Response pay(String user) {
    return send(HttpMethod.POST, "/pay", user, Buffer.buffer());
  }

  /** A client that has opened its stream for commands with a key, if the server allows that. */
  private RaftClient client(String user) {
    RaftClient client = RaftClient.create(vertx,
      new RaftClientOptions().setServers(List.of(HOST + ":" + server.actualPort())).setBearerToken(user));
    int before = streams.get();
    for (int sent = 0; sent < 100 && allowsStreams && streams.get() == before; sent++) {
      client.request("opens-" + sent, PAY).otherwiseEmpty().await();
    }
    assertEquals(allowsStreams, streams.get() > before);
    return client;
  }

  @Test
  void eachUserHasItsOwnKeysInARoute() {
    Response ann = pay("ann");

    assertEquals(200, ann.status());
    assertNotEquals(ann, pay("bob"));
    assertEquals(ann, pay("ann"));
  }

  @Test
  void eachUserHasItsOwnKeysInTheKeyValueRoutes() {
    assertEquals(201, send(HttpMethod.PUT, "/kv/a", "ann", Buffer.buffer("x")).status());
    assertEquals(204, send(HttpMethod.PUT, "/kv/a", "bob", Buffer.buffer("x")).status());
    assertEquals(201, send(HttpMethod.PUT, "/kv/a", "ann", Buffer.buffer("x")).status());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClientUsesTheSameKeysAsASingleRequest(boolean withStreams) {
    allowsStreams = withStreams;
    Buffer ann = client("ann").request("k", PAY).await();
    Buffer team = client("team-a").request("k", PAY).await();

    assertNotEquals(ann, client("bob").request("k", PAY).await());
    assertEquals(ann.toString(), send(HttpMethod.POST, "/command", "ann", PAY).body());
    assertEquals(team.toString(), send(HttpMethod.POST, "/command", "team-b", PAY).body());
  }

  @Test
  void theScopeOfAUserIsItsSubject() {
    ServiceCall call = ServiceCall.create("ann", Map.of(IdempotencyKey.HEADER, "k")::get);

    assertEquals(pay("ann").body(), SERVICE.on(server.node()).request(call, new Pay(1)).await().toString());
  }

  @Test
  void anExplicitScopeWinsAndKeepsItsDigest() {
    Response first = pay("team-a");

    assertEquals(first, pay("team-nameless"));
    String key = "scoped-370cba91829fc19d74df466bf08cd937a0ec5933a49dddf8b36a940785392a3b";
    assertEquals(first.body(), server.node().endpoint()
      .request("", new ScopedCommand(key, key, key, OptionalLong.empty(), true, PAY)).await().toString());
    assertThrows(IllegalArgumentException.class, () -> server.node().request(key, PAY).await());
  }

  @Test
  void theScopeIsTheClaimSubWhateverTheUserIsCalled() {
    assertNotEquals(pay("north/admin"), pay("south/admin"));
    assertEquals(pay("north/admin"), pay("north/renamed"));
    assertEquals(pay("17"), pay("numeric"));
    assertEquals(pay("ann"), pay("only-a-name"));
    assertEquals(pay("bob"), pay("id-token"));
  }

  @Test
  void eachCommandOfARequestIsAppliedOnceAndAnotherRetryIsRejected() {
    Response first = send(HttpMethod.POST, "/pay/1,1,2", "ann", Buffer.buffer());

    assertEquals(new Response(200, "[1,2,3]"), first);
    assertEquals(first, send(HttpMethod.POST, "/pay/1,1,2", "ann", Buffer.buffer()));
    assertEquals(422, send(HttpMethod.POST, "/pay/1,2,2,2", "ann", Buffer.buffer()).status());
    assertEquals(new Response(200, "4"), pay("bob"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nameless", "empty"})
  void theKeyOfAUserWithoutASubjectIsRejected(String user) {
    for (Response response : List.of(pay(user), send(HttpMethod.POST, "/command", user, PAY),
      send(HttpMethod.PUT, "/kv/a", user, PAY))) {
      assertEquals(400, response.status());
      assertTrue(response.body().contains("IdempotencyKey.scope"), response.body());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClientWithoutASubjectNeedsNoScopeUnlessItHasAKey(boolean withStreams) {
    allowsStreams = withStreams;
    RaftClient client = client("nameless");

    RejectedException rejected = assertThrows(RejectedException.class, () -> client.request("k", PAY).await());

    assertTrue(rejected.getMessage().contains("IdempotencyKey.scope"), rejected.getMessage());
    assertNotEquals(client.request(PAY).await(), client.request(PAY).await());
  }
}
