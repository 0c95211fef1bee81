package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.GroupRouter;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.page.ClusterManagerPage;
import io.rafty.vertx.page.ClusterPage;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Behind an asynchronous handler, a route gets the whole body, or fails without acting on a part of it. */
class DelayedBodyTest {

  private static final String HOST = "127.0.0.1";
  private static final String SECRET = "s".repeat(40);
  private static final String JSON = "application/json";
  private static final String DELAY = "X-Delay";
  private static final String GROUP = "orders";
  private static final String LOST = "500 {\"error\":\"FAILED\",\"reason\":\"the server has lost a part of the"
    + " request's body, and nothing was changed\"}";

  private enum Host { VERTICLE, MOUNTED, GROUP, EMBEDDED, EMBEDDED_GROUP }

  private enum Framing { LENGTH, CHUNKS, HTTP_2 }

  /**
   * What the handler before the route does with the request. The authentication handlers of Vert.x resume the request.
   */
  private enum Delay { NONE, WAIT, RESUME_AND_WAIT, PAUSE, PAUSE_AND_WAIT, OTHER_THREAD, RESUME_ON_OTHER_THREAD,
    REJECT, REJECT_WITH_END_HANDLER, REROUTE, WAIT_FOR_BYTES }

  /** A request whose response depends on all of its body. */
  private record Call(HttpMethod method, String path, String type, Buffer body, int status) {

    static Call post(String path, String json, int status) {
      return new Call(HttpMethod.POST, path, JSON, Buffer.buffer(json.replace('\'', '"')), status);
    }

    Call below(String prefix) {
      return new Call(method, prefix + path, type, body, status);
    }
  }

  record Unused(List<String> lines) {
  }

  record Say(String text) implements Command<String> {
  }

  private static final Service<Unused, Void> SPEAKER = Service.create("speaker", Unused.class)
    .command(Say.class, (state, say, step) -> say.text());

  private static final class Echo implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(query);
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final Map<Framing, HttpClient> clients = new EnumMap<>(Framing.class);
  private final Router application = Router.router(vertx);
  private int port;
  private RaftOptions options;
  private TestKeys keys;
  private RaftNode node;

  @BeforeEach
  void prepare(@TempDir Path folder) throws Exception {
    port = FreePorts.take(1).get(0);
    keys = TestKeys.in(folder);
    options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(port).setRequestTimeout(Waiting.HANGS)
      .setDataFolder(folder.resolve("data").toString()).setSecurity(keys.options("server")
        .setRequireCertificates(false).setSecretPath(Files.writeString(folder.resolve("secret"), SECRET).toString()));
    for (Framing framing : Framing.values()) {
      // use a single connection, so that the test notices a request that blocks the connection
      clients.put(framing, vertx.httpClientBuilder().with(new TlsCallers(vertx, keys).options().setUseAlpn(true)
          .setProtocolVersion(framing == Framing.HTTP_2 ? HttpVersion.HTTP_2 : HttpVersion.HTTP_1_1))
        .with(new PoolOptions().setHttp1MaxSize(1))
        .withConnectHandler(connection -> connection.exceptionHandler(closed -> { })).build());
    }
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @ParameterizedTest
  @EnumSource(names = "EMBEDDED")
  void everyRouteGetsItsWholeBody(Host host) {
    start(host, router -> { });
    String prefix = switch (host) {
      case MOUNTED -> "/raft";
      case GROUP, EMBEDDED_GROUP -> "/groups/" + GROUP;
      default -> "";
    };
    calls().forEach(call -> assertWhole(call.below(prefix)));
    if (prefix.startsWith("/groups")) {
      Stream.of("/exchange", "/batch").forEach(path -> assertWhole(stream(path, WireCodec.CONTENT_TYPE)));
    }
    for (Framing framing : Framing.values()) {
      Call put = new Call(HttpMethod.PUT, prefix + "/kv/orders%2F" + framing, JSON,
        Buffer.buffer("do not ship the order"), 201);
      assertEquals("201 ", send(put, framing, Delay.RESUME_AND_WAIT));
      assertEquals("200 do not ship the order",
        send(new Call(HttpMethod.GET, put.path, JSON, Buffer.buffer(), 200), Framing.LENGTH, Delay.WAIT));
    }
  }

  @Tag("full")
  @ParameterizedTest
  @EnumSource(names = "EMBEDDED", mode = EnumSource.Mode.EXCLUDE)
  void everyRouteGetsItsWholeBodyOnEveryOtherHost(Host host) {
    everyRouteGetsItsWholeBody(host);
  }

  @Test
  @Tag("full")
  void thePageOfTheClusterManagerGetsItsWholeBody() throws IOException {
    Vertx clustered = await(Vertx.builder().withClusterManager(RaftClusterManager.create(new RaftClusterOptions()
      .setPort(FreePorts.take(1).get(0)).setLoopbackPorts(1))).buildClustered());
    try {
      application.route().handler(this::delay);
      ClusterManagerPage.create(clustered).operators(context -> true).mount(application, "/cluster");
      await(listen());
      assertWhole(Call.post("/cluster/dead", "{'addresses':[],'unknown':1}", 400));
    } finally {
      await(clustered.close());
    }
  }

  @Test
  @Tag("full")
  void theseTestsKnowEveryRouteThatTakesABody() {
    start(Host.EMBEDDED, router -> { });
    Set<String> known = calls().stream().map(Call::path).collect(Collectors.toSet());
    assertEquals(List.of("/kv/:key"), pathsWithBodies(application, "").filter(path -> !known.contains(path))
      .distinct().toList());
  }

  private static Stream<String> pathsWithBodies(Router router, String prefix) {
    return router.getRoutes().stream().flatMap(route -> route.getSubRouter() != null
      ? pathsWithBodies(route.getSubRouter(), prefix + route.getPath().replaceAll("/$", ""))
      : takesBody(route) ? Stream.of(prefix + route.getPath()) : Stream.empty());
  }

  private static boolean takesBody(Route route) {
    return route.isExactPath() && route.methods() != null
      && Stream.of(HttpMethod.POST, HttpMethod.PUT, HttpMethod.PATCH).anyMatch(route.methods()::contains);
  }

  @Test
  @Tag("full")
  void aRouteThatHasMissedBytesChangesNothingAndLogsTheRemedy() {
    Router outer = Router.router(vertx);
    start(Host.EMBEDDED, router -> {
      router.post("/late").handler(context -> SPEAKER.on(node.machine("speaker")).serveBody(context, Say.class));
      router.route("/parent/*").subRouter(outer);
    });
    outer.route("/*").subRouter(RaftRouter.create(vertx, node, options,
      await(Security.load(vertx, options.getSecurity()))).router());
    long applied = node.state().lastApplied();
    List<Call> calls = List.of(Call.post("/late", "{'text':'do not ship'}", 500),
      Call.post("/parent/command", "do not ship", 500), Call.post("/parent/leader", "{'to':'b'}", 500),
      stream("/parent/batch", WireCodec.CONTENT_TYPE), stream("/parent/exchange", WireCodec.CONTENT_TYPE),
      stream("/parent/command", Frames.OF_CLIENTS));
    try (WrittenLog log = WrittenLog.open()) {
      for (Framing framing : Framing.values()) {
        for (Call call : calls) {
          assertEquals(LOST, send(call, framing, Delay.WAIT_FOR_BYTES), framing + " " + call.path);
          assertEquals(LOST, send(call, framing, Delay.WAIT_FOR_BYTES, call.body.length()), framing + " " + call.path);
        }
      }
      assertEquals(2 * Framing.values().length * calls.size(), log.with("request().pause()").size());
    }
    assertEquals(applied, node.state().lastApplied());
    for (Framing framing : Framing.values()) {
      calls.forEach(call -> assertEquals(send(call, framing, Delay.NONE), send(call, framing, Delay.PAUSE_AND_WAIT)));
      assertEquals("200 ", send(Call.post("/parent/query", "", 200), framing, Delay.WAIT), "nothing was missed");
    }
  }

  @Test
  @Tag("full")
  void whatABodyHandlerHasDroppedIsNotTakenForAnEmptyBody() {
    application.route().handler(BodyHandler.create(false));
    start(Host.EMBEDDED, router -> { });
    Buffer form = Buffer.buffer("--b\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n1\r\n--b--\r\n");
    for (Framing framing : Framing.values()) {
      assertEquals("200 whole", send(Call.post("/command", "whole", 200), framing, Delay.WAIT));
      assertEquals(LOST,
        send(new Call(HttpMethod.POST, "/command", "multipart/form-data; boundary=b", form, 500), framing, Delay.NONE));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"VERTICLE", "GROUP"})
  @Tag("full")
  void theRoutesOfAnApplicationWorkBehindItsAuthentication(Host host) {
    Handler<RoutingContext> echo = context -> Bodies.read(context, 100, body -> Bodies.answer(context, body));
    start(host, router -> {
      Routes.withBody(router, HttpMethod.POST, "/now").handler(echo);
      router.post("/later").handler(context -> later(context::next)).handler(echo);
      Routes.withBody(router, HttpMethod.POST, "/vertx").handler(BodyHandler.create(false)).handler(echo);
      router.post("/cached").handler(context -> later(context::next));
      router.post("/cached").handler(BodyHandler.create(false)).handler(echo);
      router.post("/raw").handler(context -> context.request().body().onSuccess(context::end));
    });
    String prefix = host == Host.GROUP ? "/groups/" + GROUP : "";
    Map.of("/now", Delay.WAIT, "/vertx", Delay.OTHER_THREAD, "/later", Delay.PAUSE_AND_WAIT, "/raw", Delay.NONE,
      "/cached", Delay.PAUSE).forEach((path, delay) -> Stream.of(Framing.values()).forEach(framing ->
        assertEquals("200 whole", send(Call.post(prefix + path, "whole", 200), framing, delay), framing + path)));
  }

  @Test
  @Tag("full")
  void aRejectedBodyDoesNotBlockItsConnection() {
    start(Host.VERTICLE, router -> { });
    for (Framing framing : Framing.values()) {
      for (String path : List.of("/command", "/unknown")) {
        assertEquals("401 ", send(Call.post(path, "x".repeat(4 << 20), 401), framing, Delay.REJECT));
        assertEquals("200 next", send(Call.post("/command", "next", 200), framing, Delay.WAIT));
      }
    }
  }

  @Test
  @Tag("full")
  void anUnreadBodyIsDiscardedAfterARerouteOrWithAnotherEndHandler() {
    start(Host.VERTICLE, router -> router.post("/login").handler(login -> login.response().setStatusCode(401).end()));
    for (Framing framing : Framing.values()) {
      for (Delay delay : List.of(Delay.REROUTE, Delay.REJECT_WITH_END_HANDLER)) {
        assertEquals("401 ", send(Call.post("/command", "x".repeat(4 << 20), 401), framing, delay));
        assertEquals("200 next", send(Call.post("/command", "next", 200), framing, Delay.WAIT));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"VERTICLE", "GROUP"})
  @Tag("full")
  void aHandlerMayResumeTheRequestAndContinueOnAnotherThread(Host host) {
    start(host, router -> router.post("/raw").handler(context -> context.request().body().onSuccess(context::end)));
    String prefix = host == Host.GROUP ? "/groups/" + GROUP : "";
    for (Framing framing : Framing.values()) {
      for (String path : List.of("/raw", "/command")) {
        assertEquals("200 whole", send(Call.post(prefix + path, "whole", 200), framing, Delay.RESUME_ON_OTHER_THREAD));
      }
    }
  }

  @Test
  @Tag("full")
  void aBodyIsReadOnTheEventLoopAfterABlockingHandler() {
    application.route().blockingHandler(RoutingContext::next);
    Routes.withBody(application, HttpMethod.POST, "/thread")
      .handler(context -> context.end("event loop: " + Context.isOnEventLoopThread()));
    await(listen());
    for (Framing framing : Framing.values()) {
      assertEquals("200 event loop: true", send(Call.post("/thread", "whole", 200), framing, Delay.NONE));
    }
  }

  @Test
  @Tag("full")
  void anApplicationKeepsItsOwnRoutesThatCreateGroups() {
    List<String> paths = List.of("/groups", "/groups/new");
    paths.forEach(path -> application.post(path).handler(context -> context.request().body().onSuccess(context::end)));
    start(Host.EMBEDDED_GROUP, router -> { });
    paths.forEach(path -> assertEquals("200 whole", send(Call.post(path, "whole", 200), Framing.LENGTH, Delay.NONE)));
  }

  @Test
  @Tag("full")
  void aClientThatLeavesDuringTheDelayHoldsNoMemory() {
    Promise<Long> grown = Promise.promise();
    Promise<Void> arrived = Promise.promise();
    Routes.withBody(application, HttpMethod.POST, "/gone").handler(context -> {
      context.response().closeHandler(closed -> later(() -> {
        long before = MemoryLimit.SHARED.held();
        Bodies.read(context, 100, body -> { });
        grown.complete(MemoryLimit.SHARED.held() - before);
      }));
      arrived.complete();
    });
    await(listen());
    HttpClientRequest request = await(clients.get(Framing.LENGTH).request(HttpMethod.POST, port, HOST, "/gone"));
    request.exceptionHandler(closed -> { }).end("whole");
    await(arrived.future());
    request.connection().close();
    assertTrue(await(grown.future()) <= 0);
  }

  private static List<Call> calls() {
    List<Call> calls = new ArrayList<>(List.of(Call.post("/command", "do not ship", 200),
      Call.post("/query", "do not ship", 200), Call.post("/say", "{'text':'do not ship'}", 200),
      Call.post("/skip", "{'index':99999}", 409), stream("/exchange", WireCodec.CONTENT_TYPE),
      stream("/batch", WireCodec.CONTENT_TYPE), stream("/command", Frames.OF_CLIENTS),
      stream("/query", Frames.OF_CLIENTS)));
    for (String page : List.of("", "/cluster")) {
      calls.addAll(List.of(Call.post(page + "/leader", "{'to':'nobody'}", 409),
        Call.post(page + "/members", "{'unknown':1}", 400), Call.post(page + "/repair", "{'id':'nobody'}", 409),
        Call.post(page + "/snapshot", "{}", 501)));
    }
    Stream.of("pause", "resume", "run")
      .forEach(action -> calls.add(Call.post("/periodic-jobs/" + action, "{'name':'report'}", 501)));
    Buffer vote = WireMessageType.REQUEST_VOTE.encode(vote());
    Stream.of("/requestvote", "/appendentries", "/appendEntries", "/installsnapshot", "/join", "/command")
      .forEach(path -> calls.add(new Call(HttpMethod.POST, path, WireCodec.CONTENT_TYPE, vote,
        path.equals("/requestvote") ? 403 : 400)));
    return calls;
  }

  private static RequestVote vote() {
    return new RequestVote("foreign", new ServerId("b", 1), 1, new ServerId("a", 1), 1, 1, false);
  }

  private static Call stream(String path, String type) {
    Buffer frames = Buffer.buffer();
    Frames.append(frames, WireVersion.NEWEST, 1, WireMessageType.GREETING, 1000L);
    return new Call(HttpMethod.POST, path, type, frames, 200);
  }

  private void assertWhole(Call call) {
    String expected = send(call, Framing.LENGTH, Delay.NONE, call.body.length());
    assertTrue(expected.startsWith(call.status + " "), call.path + ": " + expected);
    assertFalse(expected.endsWith(" "), call.path + " has no response to compare");
    for (Framing framing : Framing.values()) {
      for (Delay delay : List.of(Delay.WAIT, Delay.RESUME_AND_WAIT, Delay.OTHER_THREAD)) {
        assertEquals(expected, send(call, framing, delay), call.path + " " + framing + " " + delay);
      }
    }
  }

  private String send(Call call, Framing framing, Delay delay) {
    return send(call, framing, delay, (call.body.length() + 1) / 2);
  }

  /** Sends a request. The first part of its body travels with the headers, so it arrives while the handler waits. */
  private String send(Call call, Framing framing, Delay delay, int firstPart) {
    return await(Future.<String>future(response -> vertx.runOnContext(start -> clients.get(framing)
      .request(call.method, port, HOST, call.path).compose(request -> {
        request.exceptionHandler(early -> { }).putHeader(DELAY, delay.name()).putHeader("Content-Type", call.type)
          // the secret would skip the login
          .putHeader("Authorization", "Bearer " + (call.type.equals(WireCodec.CONTENT_TYPE) ? SECRET : "of-a-user"))
          .putHeader("X-Rafty", "cluster-page")
          .putHeader(WireVersion.HEADER, Integer.toString(WireVersion.NEWEST));
        if (framing == Framing.LENGTH) {
          request.putHeader("Content-Length", Integer.toString(call.body.length()));
        } else {
          request.setChunked(true);
        }
        if (firstPart == call.body.length()) {
          request.end(call.body);
        } else {
          request.write(call.body.slice(0, firstPart))
            .onSuccess(sent -> request.end(call.body.slice(firstPart, call.body.length())));
        }
        return request.response().compose(head -> head.body().map(body -> head.statusCode() + " " + body));
      }).onComplete(response))));
  }

  private void delay(RoutingContext context) {
    Delay delay = Delay.valueOf(context.request().getHeader(DELAY));
    if (delay == Delay.RESUME_AND_WAIT && !context.request().isEnded()) {
      context.request().resume();
    } else if (Set.of(Delay.PAUSE, Delay.PAUSE_AND_WAIT, Delay.RESUME_ON_OTHER_THREAD).contains(delay)
      && !context.request().isEnded()) {
      context.request().pause();
    }
    switch (delay) {
      case NONE, PAUSE -> context.next();
      case WAIT_FOR_BYTES -> later(context.request().bytesRead() > 0 ? context::next : () -> delay(context));
      case REJECT -> later(() -> context.response().setStatusCode(401).end());
      case REJECT_WITH_END_HANDLER -> context.response().bodyEndHandler(own -> { }).setStatusCode(401).end();
      case REROUTE -> later(() -> {
        context.request().headers().set(DELAY, Delay.NONE.name());
        context.reroute("/login");
      });
      // holds the event loop, so that it cannot deliver the body between the two calls
      case RESUME_ON_OTHER_THREAD -> later(() -> CompletableFuture.runAsync(() -> {
        context.request().resume();
        context.next();
      }).join());
      case OTHER_THREAD -> vertx.executeBlocking(() -> {
        context.next();
        return true;
      });
      default -> later(context::next);
    }
  }

  /** Runs a task after the event loop has delivered what it has read. */
  private void later(Runnable task) {
    vertx.timer(1).onComplete(due -> task.run());
  }

  private Handler<RoutingContext> login() {
    return Authentication.login(context -> {
      Authentication.admit(context);
      delay(context);
    }, operator -> true);
  }

  private void start(Host host, Consumer<Router> more) {
    switch (host) {
      case VERTICLE -> deploy(RaftVerticle.create(options, new Echo()).authenticate(login()), more);
      case MOUNTED -> {
        await(listen());
        deploy(RaftVerticle.create(options.setAddress(HOST + ":" + port + "/raft"), new Echo()).mountOn(application)
          .authenticate(login()), more);
      }
      case GROUP -> {
        RaftGroups groups = RaftGroups.create(options).authenticate(login());
        await(vertx.deployVerticle(groups));
        deploy(groups.verticle(GROUP, new Echo()), more);
      }
      default -> await(vertx.deployVerticle(context -> Security.load(vertx, options.getSecurity().setInsecure(true))
        .compose(security -> embed(host, security, more))));
    }
    await(node.request(Buffer.buffer("first")));
  }

  private void deploy(RaftVerticle verticle, Consumer<Router> more) {
    await(vertx.deployVerticle(verticle.machine("kv", KeyValueStateMachine.create())
      .machine("speaker", SPEAKER.newMachine()).log(InMemoryLog.create()).routes((router, own) -> {
        node = own;
        addRoutes(router, more);
      })));
  }

  private Future<Void> embed(Host host, Security security, Consumer<Router> more) {
    node = RaftNode.create(vertx, options, InMemoryLog.create(), SnapshotStore.none(), StateMachines.of(new Echo())
      .with("kv", KeyValueStateMachine.create()).with("speaker", SPEAKER.newMachine()),
      HttpPeers.create(vertx, options, security));
    application.route().handler(this::delay);
    Router own = host == Host.EMBEDDED ? application : Router.router(vertx);
    RaftRouter routes = RaftRouter.create(vertx, node, options, security);
    routes.mountPeers(own);
    routes.mountClients(own);
    addRoutes(own, more);
    if (host == Host.EMBEDDED_GROUP) {
      GroupRouter groups = GroupRouter.create(vertx, options, security);
      groups.mountPeers(application);
      groups.mountClients(application);
      groups.mount(GROUP, node, own, own);
    }
    return listen().compose(listening -> node.start());
  }

  private void addRoutes(Router router, Consumer<Router> more) {
    KvRoutes.mount(router, node.machine("kv"), 1000);
    ClusterPage.create(vertx, node).operators(context -> true).mount(router, "/cluster");
    Routes.withBody(router, HttpMethod.POST, "/say")
      .handler(context -> SPEAKER.on(node.machine("speaker")).serveBody(context, Say.class));
    more.accept(router);
  }

  private Future<?> listen() {
    return vertx.createHttpServer(new HttpServerOptions().setSsl(true).setUseAlpn(true).setKeyCertOptions(
        new PemKeyCertOptions().setKeyPath(options.getSecurity().getKeyPath())
          .setCertPath(options.getSecurity().getCertPath())))
      .requestHandler(application).listen(port, HOST);
  }
}
