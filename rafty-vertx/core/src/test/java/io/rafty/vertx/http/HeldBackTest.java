package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.transport.link.BufferingProxyFallback;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.PoolOptions;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers behind a proxy that, like nginx, passes on only whole requests of a limited size. */
@Tag("full")
class HeldBackTest {

  private static final int BODY_LIMIT = 600_000;
  private static final AppendEntries HEARTBEAT =
    new AppendEntries("c1", new ServerId("a", 1), 1, new ServerId("b", 1), 0, 0, List.of(), 0, false, 1);

  private final HttpWorld world = new HttpWorld();
  private final StubNode node = new StubNode();
  private final List<String> reasons = new CopyOnWriteArrayList<>();
  private final Set<Integer> versions = ConcurrentHashMap.newKeySet();
  private final AtomicInteger toClose = new AtomicInteger();
  private volatile boolean streaming;

  @BeforeEach
  void begin() {
    world.options.setHeartbeatInterval(10).setMinElectionTimeout(50).setMaxElectionTimeout(100)
      .setRequestTimeout(Waiting.HANGS).setMaxCommandBytes(1 << 20);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private String proxy(Handler<HttpServerRequest> routes) {
    int port = world.serve(routes).actualPort();
    HttpClient upstream = world.vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(100));
    return HttpWorld.address(world.serve(request -> {
      if (streaming) {
        routes.handle(request);
        return;
      }
      request.body().onSuccess(body -> {
        if (body.length() > 0 && toClose.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
          request.connection().close();
          return;
        }
        if (body.length() > BODY_LIMIT) {
          request.response().setStatusCode(413).end();
          return;
        }
        upstream.request(HttpMethod.POST, port, HttpWorld.LOOPBACK, request.uri())
          .compose(on -> on.putHeader("content-type", request.getHeader("content-type"))
            .putHeader(WireVersion.HEADER, request.getHeader(WireVersion.HEADER)).send(noted(body)))
          .compose(answer -> answer.body().map(this::noted).compose(whole -> request.response()
            .setStatusCode(answer.statusCode()).putHeader("content-type", answer.getHeader("content-type"))
            .end(whole)));
      });
    }).actualPort());
  }

  private Buffer noted(Buffer frames) {
    if (frames.length() > 0) {
      versions.add((int) frames.getByte(Frames.LENGTH_BYTES + Frames.ID_BYTES));
    }
    return frames;
  }

  private Peer reached(Peer peer) {
    peer.onFailing(reasons::add);
    until("the server answers", () -> await(peer.requestVote(HttpWorld.vote(1)).map(true).otherwise(false)));
    return peer;
  }

  private Peer peer() {
    Peer peer = reached(HttpPeers.create(world.vertx, world.options).connect(proxy(world.router(node))));
    until("the proxy is reported", () -> await(peer.requestVote(HttpWorld.vote(1)).otherwiseEmpty()
      .map(any -> !reasons.isEmpty() && reason().contains("a proxy is buffering"))));
    return peer;
  }

  @Test
  void aServerThatAnswersEverythingLateIsNotTakenForAProxy() {
    Handler<HttpServerRequest> routes = world.router(node);
    List<HttpServerRequest> waiting = new ArrayList<>();
    AtomicInteger givenUp = new AtomicInteger();
    // the server gets to its batches only when the client has given up a stream
    String address = HttpWorld.address(world.serve(request -> {
      request.pause();
      if (request.path().endsWith("/batch")) {
        waiting.add(request);
        return;
      }
      request.resume().connection().closeHandler(closed -> {
        givenUp.incrementAndGet();
        List<HttpServerRequest> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(batch -> routes.handle(batch.resume()));
      });
    }).actualPort());
    Peer peer = HttpPeers.create(world.vertx, world.options).connect(address);
    peer.onFailing(reasons::add);
    List<Future<?>> votes = new ArrayList<>();
    until("several streams have timed out, and a batch is answered", () -> {
      votes.add(peer.requestVote(HttpWorld.vote(1)));
      return givenUp.get() >= 4 && votes.stream().anyMatch(Future::succeeded);
    });
    assertEquals(List.of(), reasons.stream().filter(reason -> reason.contains("proxy")).toList());
  }

  @Test
  void aConnectionThatTheProxyClosesNowAndThenIsNoOutage() {
    Peer peer = peer();
    List<String> before = List.copyOf(reasons);
    for (int i = 0; i < 5; i++) {
      toClose.set(1);
      HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1)));
      await(peer.requestVote(HttpWorld.vote(1)));
    }
    assertEquals(before, reasons);
    toClose.set(Integer.MAX_VALUE);
    until("a lasting failure is told", () -> await(peer.requestVote(HttpWorld.vote(1)).otherwiseEmpty()
      .map(any -> reasons.size() > before.size())));
  }

  private String reason() {
    return reasons.get(reasons.size() - 1);
  }

  @Test
  void eachRequestGetsItsAnswerAndTheMissingSettingsAreNamed() {
    Peer peer = peer();
    assertTrue(reason().contains("proxy_request_buffering off"), reasons::toString);
    List<Future<CommandResponse>> answers = IntStream.range(0, 300)
      .mapToObj(number -> peer.command(HttpWorld.command(number + "x".repeat(5000)))).toList();
    for (int number = 0; number < answers.size(); number++) {
      assertEquals(number + "x".repeat(5000), await(answers.get(number)).result().toString());
    }
  }

  @Test
  void requestsAndAnswersHaveChecksums() {
    peer();
    assertEquals(Set.of(2), versions, "the oldest version with checksums, because a request cannot negotiate");
  }

  @Test
  void theEndOfARequestIsNotTakenForTheLossOfTheLeader() {
    Peer peer = peer();
    for (int i = 0; i < 3; i++) {
      await(peer.appendEntries(HEARTBEAT));
    }
    assertEquals(List.of(), List.copyOf(node.disconnected));
  }

  @Test
  void commandsThatTakeLongDelayNoVote() {
    node.onCommand = command -> Promise.<CommandResponse>promise().future();
    Peer peer = peer();
    for (int i = 0; i < 50; i++) {
      Future<CommandResponse> slow = peer.command(HttpWorld.command("slow"));
      await(peer.requestVote(HttpWorld.vote(2)));
      assertFalse(slow.isComplete());
    }
  }

  @Test
  void theLimitOfTheProxyIsNamedAndStaysSoWhileSmallRequestsPass() {
    Peer peer = peer();
    assertEquals(Reason.TOO_LARGE, await(peer.command(HttpWorld.command("x".repeat(BODY_LIMIT)))).reason());
    await(peer.requestVote(HttpWorld.vote(2)));
    assertEquals(BufferingProxyFallback.BODY_LIMIT, reason());
  }

  @Test
  @Tag("full")
  void streamsAreUsedAgainOnceTheProxyPassesThem() {
    Peer peer = peer();
    streaming = true;
    until("the trouble is over", () -> {
      await(peer.requestVote(HttpWorld.vote(2)));
      return reason().isEmpty();
    });
  }

  @Test
  void groupsWorkBehindABufferingProxy() {
    GroupRouter groups = GroupRouter.create(world.vertx, world.options);
    Router routes = Router.router(world.vertx);
    groups.mountPeers(routes);
    groups.mount("orders", node, Router.router(world.vertx), Router.router(world.vertx));
    Peer peer = reached(HttpPeers.create(world.vertx, world.options).group("orders", List.of())
      .connect(proxy(routes) + "/groups/orders"));
    await(peer.appendEntries(HEARTBEAT));
    await(peer.appendEntries(HEARTBEAT));
    assertEquals(List.of(), List.copyOf(node.disconnected));
  }
}
