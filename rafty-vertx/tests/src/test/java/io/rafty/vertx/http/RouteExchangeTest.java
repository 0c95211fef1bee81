package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.spi.RaftMeasurements.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.NetClient;
import io.vertx.ext.web.RoutingContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real client whose requests share exchanges, on good days and bad ones. */
@Tag("full")
class RouteExchangeTest {

  private RouteWorld world;
  private RaftClient client;
  private Path folder;

  @BeforeEach
  void start(@TempDir Path empty) {
    folder = empty;
    start(new SecurityOptions());
  }

  private void start(SecurityOptions limits) {
    world = new RouteWorld(folder, limits);
    use(world.options());
  }

  private void use(RaftClientOptions options) {
    client = RaftClient.create(world.vertx, options);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private Future<Buffer> command(String text) {
    return client.request(Buffer.buffer(text));
  }

  private Future<Buffer> read(String text) {
    return client.read(Buffer.buffer(text));
  }

  private static Reason rejection(Future<Buffer> request) {
    return assertInstanceOf(RejectedException.class, HttpWorld.awaitFailure(request)).reason();
  }

  private void eachIsAppliedOnceAndGetsItsResult(int count) {
    world.applied.clear();
    List<String> texts = IntStream.range(0, count).mapToObj(i -> "command " + i).sorted().toList();
    List<Future<Buffer>> results = texts.stream().map(this::command).toList();
    assertEquals(texts, results.stream().map(result -> await(result).toString()).toList());
    assertEquals(texts, world.applied.stream().sorted().toList());
  }

  @Test
  void commandsShareARequestButEachIsMeasuredAndTraced() {
    AtomicInteger measured = new AtomicInteger();
    world.node.measure(new RaftMeasurements() {
      @Override
      public void requestEnded(RequestKind kind, RaftMeasurements.Outcome outcome, long nanos) {
        measured.incrementAndGet();
      }
    });
    world.shared(() -> {
      measured.set(0);
      world.spans.set(0);
      eachIsAppliedOnceAndGetsItsResult(300);
      return Future.succeededFuture();
    });
    assertEquals(300, measured.get());
    assertEquals(300, world.spans.get());
  }

  @Test
  void everyKindOfRequestAndOutcomeFitsAnExchange() {
    Buffer text = Buffer.buffer("x");
    Map.of("x", client, "other x", client.machine("other")).forEach((answer, each) ->
      List.<Function<Buffer, Future<Buffer>>>of(each::request, each::read, each::readLocal,
        query -> each.readStale(query, 5000)).forEach(call ->
        assertEquals(answer, await(world.shared(() -> call.apply(text))).toString())));
    assertInstanceOf(CommandFailedException.class, world.shared(() -> command("refuse")).cause());
    world.applied.clear();
    assertEquals(text, await(world.shared(() -> client.request("key", text))));
    assertEquals(Reason.KEY_REUSED, rejection(world.shared(() -> client.request("key", Buffer.buffer("y")))));
    assertEquals(List.of("x"), world.applied);
  }

  @Test
  void aStaleReadNeverTravelsInAnExchangeThatAllowsAnotherAge() {
    for (long maxAge : List.of(3_600_000L, 60_000L, 7_200_000L)) {
      await(world.shared(() -> client.readStale(Buffer.buffer("x"), maxAge)));
      assertTrue(world.exchanges.stream().anyMatch(exchange -> exchange.uri().endsWith("maxAge=" + maxAge)),
        "no exchange has the age " + maxAge);
    }
  }

  @Test
  void exchangesWorkOverHttp2() {
    use(world.options().setHttp(new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2)));
    await(world.shared(() -> command("x")));
    eachIsAppliedOnceAndGetsItsResult(100);
    assertEquals(HttpVersion.HTTP_2, world.exchanges.get(0).version());
  }

  @Test
  void aLongPollDelaysNoOtherQuery() {
    world.shared(() -> read("x"));
    Future<Buffer> poll = read("poll");
    until("it waits", () -> !world.polls.isEmpty());
    assertEquals("y", await(world.shared(() -> read("y"))).toString());
    world.polls.get(0).complete(Buffer.buffer("news"));
    assertEquals("news", await(poll).toString());
  }

  @Test
  void aLargeCommandGoesAlone() {
    String largest = "x".repeat(RouteExchange.MAX_BODY);
    assertEquals(largest, await(world.shared(() -> command(largest))).toString());
    int before = world.alone.get();
    assertEquals(largest + "x", await(command(largest + "x")).toString());
    assertEquals(before + 1, world.alone.get());
  }

  @Test
  void aFullExchangeTakesNoMore() {
    world.shared(() -> read("x"));
    int before = world.alone.get();
    IntStream.range(0, 40).forEach(i -> read("poll".repeat(RouteExchange.MAX_BODY / 4)));
    until("all wait", () -> world.polls.size() == 40);
    assertTrue(world.alone.get() > before);
  }

  @Test
  void aResultThatIsTooLargeIsNotSent() {
    use(world.options().setMaxAnswerBytes(5000));
    assertEquals(5000, await(world.shared(() -> read("5000"))).length());
    assertEquals(Reason.TOO_LARGE, rejection(world.shared(() -> read("5001"))));
    assertInstanceOf(UnknownOutcomeException.class, world.shared(() -> command("5001")).cause());
  }

  @Test
  void aRevokedSecretIsOfNoUseInAnOpenExchange() {
    String next = "n".repeat(32);
    world.shared(() -> command("x"));
    await(world.replaceSecrets(RouteWorld.SECRET + "\n" + next));
    eachIsAppliedOnceAndGetsItsResult(20);
    world.shared(() -> command("x"));
    await(world.replaceSecrets(next));
    assertEquals(Reason.NOT_ALLOWED, rejection(command("late")));
    assertFalse(world.applied.contains("late"));
  }

  @Test
  void aNewTokenCountsForTheNextCommand() {
    world.shared(() -> command("x"));
    await(client.updateBearerToken("wrong"));
    assertEquals(Reason.NOT_ALLOWED, rejection(command("y")));
  }

  @Test
  void exchangesAreRenewedOverTheSameConnectionsUntilTheHandlerObjects() {
    close();
    start(new SecurityOptions().setIdleTimeout(300));
    until("a connection has carried two exchanges", () -> {
      eachIsAppliedOnceAndGetsItsResult(5);
      List<HttpServerRequest> all = List.copyOf(world.exchanges);
      return all.stream().map(HttpServerRequest::connection).distinct().count() < all.size();
    });
    world.handler = context -> context.response().setStatusCode(403).end();
    until("a command is refused", () -> await(command("x").map(false).otherwise(RejectedException.class::isInstance)));
  }

  @Test
  void aHandlerThatRefusesExchangesSeesEveryCommand() {
    commandsGoAloneIfExchangesMeet(context -> context.response().setStatusCode(415).end());
  }

  @Test
  void commandsPassAProxyThatWaitsForTheEndOfEachBody() {
    commandsGoAloneIfExchangesMeet(context -> { });
  }

  @Test
  void commandsPassAProxyThatForwardsOnlyTheHeadsOfAnExchange() {
    commandsGoAloneIfExchangesMeet(context ->
      context.response().setChunked(true).putHeader("content-type", RouteExchange.CONTENT_TYPE).writeHead());
  }

  @Test
  @Tag("full")
  void commandsAvoidAProxyThatDelaysTheBodiesOfAnExchange() {
    NetClient upstream = world.vertx.createNetClient();
    int proxy = await(world.vertx.createNetServer().connectHandler(front -> {
      front.pause();
      upstream.connect(world.port, RouteWorld.HOST).onSuccess(back -> {
        back.exceptionHandler(reset -> { }).pipeTo(front);
        front.exceptionHandler(reset -> { }).handler(piece -> {
          boolean head = piece.toString().matches("(?s)(GET|POST) .*");
          world.vertx.timer(head ? 1 : 2000).onSuccess(late -> back.write(piece));
        }).resume();
      });
    }).listen(0, RouteWorld.HOST)).actualPort();
    use(world.options().setServers(List.of(RouteWorld.HOST + ":" + proxy)).setDiscovery(false));

    until("a second exchange is tried", () -> {
      await(command("x"));
      return world.exchanges.size() > 1;
    });

    assertEquals(world.applied.size(), world.alone.get());
  }

  private void commandsGoAloneIfExchangesMeet(Handler<RoutingContext> obstacle) {
    use(world.options().setConnectionsPerServer(2));
    world.handler = context -> {
      if (RaftRouter.isExchange(context.request())) {
        obstacle.handle(context);
      } else {
        context.next();
      }
    };
    eachIsAppliedOnceAndGetsItsResult(20);
    assertEquals(20, world.alone.get());
    until("an exchange was tried", () -> !world.exchanges.isEmpty());
  }

  @Test
  void theOnlyConnectionIsNotGivenToAnExchange() {
    use(world.options().setConnectionsPerServer(1));
    eachIsAppliedOnceAndGetsItsResult(20);
    assertEquals(List.of(), world.exchanges);
  }

  @Test
  void serversBehindOnePortLeaveHalfOfItsConnectionsFree() {
    String proxy = RouteWorld.HOST + ":" + world.port;
    use(world.options().setServers(List.of(proxy, proxy + "/second")).setDiscovery(false).setConnectionsPerServer(2));
    for (int i = 0; i < 20; i++) {
      await(client.readLocal(Buffer.buffer("x")));
    }
    assertTrue(world.exchanges.stream().filter(each -> !each.response().ended()).count() <= 1);
  }

  private void breakExchanges() {
    world.afterApply = () -> { };
    world.exchanges.forEach(exchange -> exchange.connection().close());
  }

  @Test
  void commandsWhoseExchangeBreaksAreAppliedOnce() {
    world.shared(() -> command("x"));
    world.afterApply = this::breakExchanges;
    eachIsAppliedOnceAndGetsItsResult(50);
  }

  @Test
  void aCommandWhoseExchangeBreaksIsUnknownIfItsNextAttemptIsRejected() {
    world.shared(() -> command("x"));
    world.afterApply = () -> {
      world.handler = context -> context.response().setStatusCode(403).end();
      breakExchanges();
    };
    assertInstanceOf(UnknownOutcomeException.class, HttpWorld.awaitFailure(command("y")));
  }

  @Test
  void aSilentExchangeLeavesItsCommandUnknownAndIsReplaced() {
    world.shared(() -> command("x"));
    AtomicInteger swallowed = new AtomicInteger();
    world.exchanges.stream().filter(each -> !each.isEnded())
      .forEach(exchange -> exchange.handler(piece -> swallowed.incrementAndGet()));
    assertInstanceOf(UnknownOutcomeException.class,
      HttpWorld.awaitFailure(client.within(50).request(Buffer.buffer("y"))));
    Future<Buffer> next = command("z");
    until("the next command has arrived somewhere", () -> next.isComplete() || swallowed.get() > 1);
    assertEquals(Buffer.buffer("z"), next.result());
  }
}
