package io.rafty.vertx.client;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.MachineName;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Services with the same records share a node. Each must reach only its own state machine. */
class ServiceChoiceTest {

  private static final String HOST = "127.0.0.1";

  record Names(List<String> all) {
  }

  record Add(String name) implements Command<Integer> {
  }

  record All() implements Query<List<String>> {
  }

  private static final Service<Names, Void> ROUTES = service("routes");
  /** Its name cannot be sent in a header as it is. */
  private static final Service<Names, Void> BACKENDS = service("böse 100% +\nbackends");
  private static final Service<Names, Void> TWIN = service("twin");
  private static final Service<Names, Void> ABSENT = service("absent");

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  /** The paths and services of the streams that clients have opened. */
  private final Set<String> streams = ConcurrentHashMap.newKeySet();

  private static Service<Names, Void> service(String name) {
    return Service.create(name, Names.class).command(Add.class, (names, add, _) -> {
      names.all.add(add.name);
      return names.all.size();
    }).query(All.class, (names, _, _) -> names.all);
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private static RaftOptions options(String id) {
    return new RaftOptions().setNodeId(id).setHost(HOST).setPort(0).setRequestTimeout(Waiting.HANGS);
  }

  private static StateMachines machines() {
    return StateMachines.of(ROUTES.newMachine()).with("backends", BACKENDS.newMachine())
      .with("left", TWIN.newMachine()).with("right", TWIN.newMachine()).with("kv", KeyValueStateMachine.create());
  }

  private static StateMachine placeholder() {
    return TypedStateMachine.create(Codec.text(), Codec.text(), text -> text);
  }

  private RaftNode unstarted(RaftOptions options, StateMachines machines) {
    return RaftNode.create(vertx, options.setPort(1), InMemoryLog.create(), SnapshotStore.none(), machines,
      InProcessPeers.create());
  }

  private RaftVerticle server(RaftOptions options, StateMachines machines) {
    RaftVerticle server = RaftVerticle.create(options, machines.byName().get("")).log(InMemoryLog.create());
    machines.byName().tailMap("0").forEach(server::machine);
    await(vertx.deployVerticle(server.routes((router, _) -> router.route().order(-1).handler(context -> {
      if (RouteExchange.CONTENT_TYPE.equals(context.request().getHeader("Content-Type"))) {
        streams.add(context.request().path() + " " + context.request().getHeader(MachineName.SERVICE_HEADER));
      }
      context.next();
    }))));
    return server;
  }

  private RaftClient client(RaftVerticle server) {
    return RaftClient.create(vertx, new RaftClientOptions().setRequestTimeout(Waiting.HANGS).setDiscovery(false)
      .setServers(List.of(HOST + ":" + server.actualPort())));
  }

  private static void assertContains(Throwable failure, String... parts) {
    List.of(parts).forEach(part -> assertTrue(String.valueOf(failure.getMessage()).contains(part), failure::toString));
  }

  private static void assertRefused(Future<?> request, String... parts) {
    RejectedException refusal = assertThrows(RejectedException.class, () -> await(request));
    assertEquals(RejectedException.Reason.MALFORMED, refusal.reason());
    assertContains(refusal, parts);
  }

  @Test
  void aServiceFindsItsStateMachineBeforeTheNodeHasStarted() {
    RaftNode node = unstarted(options("a"), machines().with("more", ROUTES.newMachine()));
    ServiceNode<Void> backends = BACKENDS.on(node);
    await(node.start());

    await(backends.request(new Add("backend")));
    await(ROUTES.on(node).request(new Add("unnamed")));
    await(ROUTES.on(node.machine("more")).request(new Add("selected")));

    assertEquals(List.of("backend"), await(BACKENDS.on(node.machine("backends")).read(new All())));
    assertEquals(List.of("unnamed"), await(ROUTES.on(node.machine("")).read(new All())));
    assertEquals(List.of("selected"), await(ROUTES.on(node.machine("more")).read(new All())));
  }

  @Test
  void aNodeNamesTheCandidatesIfItCannotChoose() {
    RaftNode node = unstarted(options("a"), machines().with("custom", placeholder()));

    assertContains(assertThrows(IllegalArgumentException.class, () -> TWIN.on(node)),
      "the unnamed state machine runs the service 'routes', not the service 'twin': select machine(\"left\") or"
        + " select machine(\"right\")");
    assertContains(assertThrows(IllegalArgumentException.class, () -> ROUTES.on(node.machine("kv"))),
      "'kv' runs 'rafty key-value store'", "select no state machine");
    assertContains(assertThrows(IllegalArgumentException.class, () -> BACKENDS.on(node.machine("custom"))),
      "'custom' runs custom code", "machine(\"backends\")");
    assertContains(assertThrows(IllegalArgumentException.class, () -> ABSENT.on(node)),
      "no state machine of this node runs the service 'absent'", "'left' runs the service 'twin'");
  }

  @Test
  void aCustomStateMachineWithTheNameOfAServiceIsNotThatService() {
    StateMachine namesake = new StateMachine() {
      @Override
      public String application() {
        return ROUTES.name();
      }

      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture(Buffer.buffer("0"));
      }
    };
    RaftNode node = unstarted(options("a"), StateMachines.of(namesake).with("routes", ROUTES.newMachine()));
    await(node.start());

    assertEquals(1, await(ROUTES.on(node).request(new Add("first"))));
  }

  @Test
  void aClientReachesEachServiceAloneAndInStreams() {
    RaftVerticle server = server(options("a"), machines());
    RaftClient client = client(server);
    Service<Names, Void> subset = Service.create(BACKENDS.name(), Names.class).command(Add.class, (_, _, _) -> 0);

    assertEquals(1, await(client.service(subset).request("key", new Add("alone"))));
    assertEquals(1, await(client.machine("right").service(TWIN).request(new Add("right"))));
    List<String> backends = new ArrayList<>(List.of("alone"));
    until("both services use streams", () -> {
      backends.add("b" + backends.size());
      assertEquals(backends.size(), await(client.service(BACKENDS).request(new Add(backends.getLast()))));
      assertEquals(backends.size() - 1, await(client.service(ROUTES).request(new Add("route"))));
      assertEquals(backends, await(client.service(BACKENDS).read(new All())));
      return backends.size() > 5 && streams.stream().filter(stream -> stream.contains("backends")).count() == 2
        && streams.contains("/command routes");
    });

    assertEquals(backends, await(BACKENDS.on(server.node().machine("backends")).read(new All())));
    assertEquals(List.of(), await(client.machine("left").service(TWIN).readLocal(new All())));
  }

  /** The client would not give up for minutes if it retried. Repeated requests make it try to open streams. */
  @Test
  void aClientIsRefusedAtOnceAndGoesOn() {
    RaftClient client = client(server(options("a"), machines()));

    for (int round = 1; round <= 3; round++) {
      assertRefused(client.service(TWIN).request(new Add("x")), "machine(\"left\")", "machine(\"right\")");
      assertRefused(client.service(ABSENT).read(new All()), "runs the service 'absent'");
      assertRefused(client.machine("left").service(ROUTES).request("key", new Add("x")), "select no state machine");
      assertEquals(round, await(client.service(ROUTES).request(new Add("route"))));
    }
    assertTrue(streams.contains("/command twin"), streams::toString);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServiceNameDoesNotBypassAHandlerThatGrantsRightsByStateMachine(boolean isLogin, @TempDir Path folder)
    throws IOException {
    RaftOptions options = options("a");
    if (isLogin) {
      options.getSecurity().setSecretPath(Files.writeString(folder.resolve("secret"), UUID.randomUUID().toString())
        .toString());
    }
    Predicate<RoutingContext> denies = context -> "backends".equals(context.request().getHeader(MachineName.HEADER));
    Handler<RoutingContext> login = SimpleAuthenticationHandler.create().authenticate(context -> denies.test(context)
      ? Future.failedFuture(new HttpException(403)) : Future.succeededFuture(User.fromName("ann")));
    Handler<RoutingContext> filter = Authentication.filter(context -> {
      if (denies.test(context)) {
        context.fail(403);
      } else {
        context.next();
      }
    });
    RaftVerticle server = RaftVerticle.create(options, ROUTES.newMachine()).log(InMemoryLog.create())
      .machine("backends", BACKENDS.newMachine()).machine("twin", TWIN.newMachine())
      .authenticate(isLogin ? login : filter);
    await(vertx.deployVerticle(server));
    RaftClient client = client(server);

    assertEquals(1, await(client.service(ROUTES).request(new Add("route"))));
    assertEquals(1, await(client.machine("twin").service(TWIN).request(new Add("twin"))));
    assertRefused(client.service(BACKENDS).request(new Add("x")), "select machine(\"backends\")");
    assertRefused(client.service(BACKENDS).read(new All()), "select machine(\"backends\")");
    assertEquals(List.of(), await(BACKENDS.on(server.node()).read(new All())));
  }

  @Test
  void aHeaderThatIsNotUrlEncodedGets400() {
    assertEquals(400, status(server(options("a"), machines()), "100%"));
  }

  private int status(RaftVerticle server, String service) {
    return await(http.request(HttpMethod.POST, server.actualPort(), HOST, "/command")
      .compose(request -> request.putHeader(MachineName.SERVICE_HEADER, service)
        .putHeader("Content-Type", "application/octet-stream").send(ROUTES.commands().encode(new Add("x")))))
      .statusCode();
  }

  @Test
  void witnessesForwardToTheRightStateMachineOrSendClientsOn() throws IOException {
    List<Integer> ports = FreePorts.take(3);
    List<String> peers = ports.stream().map(port -> HOST + ":" + port).toList();
    RaftVerticle full = server(options("a").setPort(ports.get(0)).setPeers(peers), machines());
    RaftVerticle same = server(options("b").setPort(ports.get(1)).setPeers(peers).setWitness(true), machines());
    RaftVerticle bare = server(options("c").setPort(ports.get(2)).setPeers(peers).setWitness(true),
      StateMachines.of(placeholder()).with("backends", placeholder()));
    assertNotNull(answer(() -> ROUTES.on(full.node()).read(new All())));

    assertEquals(1, await(BACKENDS.on(same.node()).request(new Add("found"))));
    assertEquals(2, await(BACKENDS.on(bare.node().machine("backends")).request(new Add("selected"))));
    assertContains(assertThrows(IllegalArgumentException.class, () -> BACKENDS.on(bare.node())), "newMachine()");
    assertEquals(503, status(bare, "routes"));

    // these commands share one session, although they are for two state machines
    RaftClient client = client(same);
    List<Future<Integer>> results = IntStream.range(0, 100)
      .mapToObj(n -> client.service(n % 2 == 0 ? ROUTES : BACKENDS).request(new Add("n" + n))).toList();
    IntStream.range(0, 100).forEach(n -> assertEquals(n / 2 + (n % 2 == 0 ? 1 : 3), await(results.get(n))));
  }
}
