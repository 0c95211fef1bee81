package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.transport.exchange.ConnectionLoad;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.internal.transport.wire.Addressed;
import io.rafty.vertx.internal.transport.wire.CommandNumber;
import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.RouteAnswer;
import io.rafty.vertx.internal.transport.wire.RouteRequest;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.message.CommandRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that have valid credentials, and write what they like into their exchanges. */
@Tag("full")
class RouteServiceTest {

  private static final String LOCAL = "/query?consistency=local";

  private RouteWorld world;
  private Path folder;

  @BeforeEach
  void start(@TempDir Path empty) {
    folder = empty;
    world = new RouteWorld(folder, new SecurityOptions());
  }

  @AfterEach
  void close() {
    world.close();
  }

  /** An exchange that has been greeted. */
  private final class Hostile {

    private final HttpClient http;
    private final Map<Long, Buffer> answers = new ConcurrentHashMap<>();
    private final Promise<Void> ended = Promise.promise();
    private final HttpClientResponse response;
    private long id;
    private long bytes;

    Hostile(String path) {
      this(world.vertx.createHttpClient(), path);
    }

    Hostile(HttpClient http, String path) {
      this.http = http;
      HttpClientRequest request = await(http.request(HttpMethod.POST, world.port, RouteWorld.HOST, path));
      FrameReader frames = new FrameReader(1 << 30);
      Future<HttpClientResponse> agreed = request.response().map(head -> head.handler(piece -> {
        frames.add(piece);
        while (frames.next()) {
          answers.put(frames.id(), frames.message());
        }
      }).exceptionHandler(lost -> ended.tryComplete()).endHandler(ended::tryComplete));
      request.exceptionHandler(lost -> { }).setChunked(true).putHeader("content-type", RouteExchange.CONTENT_TYPE)
        .putHeader("authorization", "Bearer " + RouteWorld.SECRET).putHeader(CommandNumber.HEADER, "mine").writeHead();
      response = await(agreed);
      send(1, WireMessageType.GREETING, Long.MAX_VALUE);
    }

    <T> void send(int times, WireMessageType<T> kind, T message) {
      Buffer out = Buffer.buffer();
      for (int i = 0; i < times; i++) {
        Frames.append(out, WireVersion.OLDEST, ++id, kind, message);
      }
      bytes += out.length();
      response.request().write(out);
    }

    int status(RouteRequest request) {
      send(1, WireMessageType.ROUTE_REQUEST, request);
      until("an answer", () -> answers.containsKey(id));
      return WireMessageType.ROUTE_ANSWER.decode(answers.get(id)).status();
    }

    String farewell() {
      await(ended.future());
      return WireMessageType.FAILURE.decode(answers.get(Frames.FAREWELL)).text();
    }
  }

  private static RouteRequest first(String body) {
    return new RouteRequest("", 1, 1, 0, Buffer.buffer(body));
  }

  private <T> void assertEndsTheExchange(WireMessageType<T> kind, T message, String why) {
    Hostile hostile = new Hostile("/command");
    hostile.send(1, kind, message);
    assertTrue(hostile.farewell().contains(why), hostile::farewell);
  }

  @Test
  void messagesOfServersAndOperatorsReachNoNode() {
    String why = "expected RouteRequest";
    assertEndsTheExchange(WireMessageType.REQUEST_VOTE, HttpWorld.vote(9), why);
    for (CommandRequest.Kind kind : CommandRequest.Kind.values()) {
      assertEndsTheExchange(WireMessageType.COMMAND_REQUEST, new CommandRequest("", kind, Buffer.buffer("x"), 0), why);
    }
    assertEndsTheExchange(WireMessageType.ADDRESSED,
      new Addressed("other", WireMessageType.ROUTE_REQUEST.encode(first("x"))), why);
    assertEquals(List.of(), world.applied);
  }

  @Test
  void aFrameThatIsTooLargeIsNotAwaited() {
    Hostile hostile = new Hostile("/command");
    hostile.response.request().write(Buffer.buffer().appendInt(100_000));
    assertTrue(hostile.farewell().contains("a frame of 100000 bytes"), hostile::farewell);
  }

  @Test
  void aCommandInAnExchangeForQueriesIsAQuery() {
    assertEquals(200, new Hostile(LOCAL).status(first("x")));
    assertEquals(List.of(), world.applied);
  }

  @Test
  void impossibleNumbersAndKeysAreRejectedOneByOne() {
    Hostile hostile = new Hostile("/command");
    Buffer body = Buffer.buffer("bad");
    for (RouteRequest bad : List.of(new RouteRequest("", 0, 0, 0, body), new RouteRequest("", 1, 2, 0, body),
      new RouteRequest("client mine", 0, 0, 0, body), new RouteRequest("", 100_000, 1, 0, body),
      new RouteRequest("", Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, body))) {
      assertEquals(400, hostile.status(bad), bad::toString);
    }
    assertEquals(200, hostile.status(first("good")));
    assertEquals(200, hostile.status(first("good")));
    assertEquals(List.of("good"), world.applied);
  }

  @Test
  void maxCommandBytesLimitsCommandsAndQueries() {
    close();
    world = new RouteWorld(folder, new SecurityOptions(), new RaftOptions().setMaxCommandBytes(2000));
    for (String path : List.of("/command", "/query", LOCAL)) {
      Hostile hostile = new Hostile(path);
      assertEquals(413, hostile.status(first("x".repeat(2001))), path);
      assertEquals(200, hostile.status(first("x".repeat(2000))), path);
    }
  }

  @Test
  void aLongPollDoesNotProlongWhatTheHandlersHaveAllowed() {
    close();
    world = new RouteWorld(folder, new SecurityOptions().setIdleTimeout(300));
    Hostile hostile = polling();
    // one that is opened later expires later
    await(new Hostile(LOCAL).ended.future());
    assertEquals(RouteAnswer.NOT_TAKEN.status(), hostile.status(first("x")));
    world.polls.get(0).complete(Buffer.buffer("news"));
    await(hostile.ended.future());
    assertEquals("news", WireMessageType.ROUTE_ANSWER.decode(hostile.answers.get(2L)).body().toString());
  }

  /** On a slow machine, an exchange may expire before its first query. */
  private Hostile polling() {
    Hostile hostile = new Hostile(LOCAL);
    hostile.send(1, WireMessageType.ROUTE_REQUEST, first("poll"));
    until("it polls or has expired", () -> !world.polls.isEmpty() || hostile.ended.future().isComplete());
    return world.polls.isEmpty() ? polling() : hostile;
  }

  @Test
  void aSecretThatIsRevokedWhileASlowHandlerDecidesIsOfNoUse() {
    world.handler = context -> {
      context.request().pause();
      world.replaceSecrets("n".repeat(32)).onComplete(replaced -> context.next());
    };
    HttpClient http = world.vertx.createHttpClient();
    assertEquals(401, await(http.request(HttpMethod.POST, world.port, RouteWorld.HOST, "/command")
      .compose(request -> request.putHeader("content-type", RouteExchange.CONTENT_TYPE)
        .putHeader("authorization", "Bearer " + RouteWorld.SECRET).send())).statusCode());
    await(http.close());
  }

  @Test
  void anEndedExchangeLeavesNoStreamOfHttp2Open() {
    HttpClient oneStream = world.vertx.createHttpClient(new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2)
      .setHttp2ClearTextUpgrade(false).setHttp2MultiplexingLimit(1));
    Hostile hostile = new Hostile(oneStream, LOCAL);
    hostile.response.request().write(Buffer.buffer().appendInt(100_000));
    assertTrue(hostile.farewell().contains("a frame of 100000 bytes"), hostile::farewell);
    assertEquals(200, new Hostile(oneStream, LOCAL).status(first("x")));
  }

  @Test
  void anExchangeDoesNotOutliveItsNode() {
    Hostile hostile = new Hostile("/command");
    await(world.node.stop());
    assertEquals(503, hostile.status(first("x")));
    assertEquals(RouteAnswer.NOT_TAKEN.status(), hostile.status(first("x")));
  }

  @Test
  void aClientThatDoesNotReadIsNotReadAndItsMemoryIsReleasedWithIt() {
    long before = MemoryLimit.UNREAD.held();
    Hostile deaf = new Hostile(LOCAL);
    deaf.response.pause();
    HttpServerRequest served = world.exchanges.get(0);
    while (!served.response().writeQueueFull()) {
      deaf.send(1000, WireMessageType.ROUTE_REQUEST, first("1000"));
      until("they are read", () -> world.queries.get() == deaf.id - 1 || served.response().writeQueueFull());
    }
    deaf.send(50_000, WireMessageType.ROUTE_REQUEST, first("1000"));
    Hostile other = new Hostile(LOCAL);
    long seen;
    do {
      seen = served.bytesRead();
      assertEquals(200, other.status(first("x")));
    } while (served.bytesRead() > seen);
    assertTrue(seen < deaf.bytes, "all queries were read");
    await(deaf.http.close());
    until("the memory is released", () -> MemoryLimit.UNREAD.held() <= before);
  }

  private void whileFull(MemoryLimit limit, Runnable story) {
    // the share, and the reserve for small messages
    Runnable others = FullMemory.take(limit, world.vertx.getOrCreateContext(),
      (limit == MemoryLimit.SHARED ? HeapShare.BODIES : HeapShare.ANSWERS).bytes() / 4 * 5);
    try {
      story.run();
    } finally {
      others.run();
    }
  }

  @Test
  void evenSmallRequestsAndAnswersCountForTheMemoryOfClients() {
    Hostile hostile = new Hostile(LOCAL);
    assertEquals(200, hostile.status(first("x")));
    whileFull(MemoryLimit.SHARED, () -> assertEquals(503, hostile.status(first("x"))));
    whileFull(MemoryLimit.UNREAD, () -> {
      hostile.answers.clear();
      hostile.send(1, WireMessageType.ROUTE_REQUEST, first("x"));
      until("a frame", () -> !hostile.answers.isEmpty());
      assertEquals(Set.of(Frames.FAREWELL), hostile.answers.keySet());
      assertTrue(hostile.farewell().contains("memory limit"), hostile::farewell);
    });
  }

  @Test
  void theExchangesOfOneConnectionShareALimitOfQueries() {
    HttpClient http2 = world.vertx.createHttpClient(new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2)
      .setHttp2ClearTextUpgrade(false));
    new Hostile(http2, LOCAL).send(RouteService.MOST_QUERIES, WireMessageType.ROUTE_REQUEST, first("poll"));
    until("all wait", () -> world.polls.size() == RouteService.MOST_QUERIES);
    assertEquals(RouteAnswer.NOT_TAKEN.status(), new Hostile(http2, LOCAL).status(first("x")));
    assertEquals(200, new Hostile(LOCAL).status(first("x")));
    world.polls.get(0).complete(Buffer.buffer());
    until("there is room again", () -> new Hostile(http2, LOCAL).status(first("x")) == 200);
  }

  @Test
  void aConnectionWithItsShareOfUnreadAnswersGetsNoMoreButOthersDo() {
    Hostile deaf = new Hostile(LOCAL);
    assertEquals(200, deaf.status(first("x")));
    // a quarter of the share, and of the reserve for small answers
    ConnectionLoad.of(world.exchanges.get(0)).unread().addAndGet(HeapShare.ANSWERS.bytes() / 16 * 5);
    deaf.send(1, WireMessageType.ROUTE_REQUEST, first("x"));
    assertTrue(deaf.farewell().contains("memory limit"), deaf::farewell);
    assertEquals(200, new Hostile(LOCAL).status(first("x")));
  }
}
