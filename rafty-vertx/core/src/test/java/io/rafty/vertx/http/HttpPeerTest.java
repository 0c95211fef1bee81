package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.CommandResponse.Outcome;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpPeerTest {

  private HttpWorld world;
  private StubNode node;

  @BeforeEach
  void begin() {
    world = new HttpWorld();
    node = new StubNode();
  }

  @AfterEach
  void close() {
    world.close();
  }

  /** Counts exchanges and other requests, and answers some itself. */
  private final class Counted implements Handler<HttpServerRequest> {

    final AtomicInteger exchanges = new AtomicInteger();
    final AtomicInteger others = new AtomicInteger();
    private final Handler<HttpServerRequest> router = world.router(node);
    private final Predicate<HttpServerRequest> answered;

    Counted(Predicate<HttpServerRequest> answered) {
      this.answered = answered;
    }

    @Override
    public void handle(HttpServerRequest request) {
      (request.path().equals("/exchange") ? exchanges : others).incrementAndGet();
      if (!answered.test(request)) {
        router.handle(request);
      }
    }
  }

  private void assertCarriesAll(Peer peer) {
    AppendEntries append = new AppendEntries("c1", new ServerId("b", 1), 3, new ServerId("a", 1), 4, 2,
      List.of(new LogEntry(5, 3, EntryType.COMMAND, Buffer.buffer("x"))), 4);
    node.onAppend = request -> Future.succeededFuture(
      new AppendEntriesResponse(request.equals(append) ? 3 : 0, true, 5, 0, 0));
    assertEquals(new AppendEntriesResponse(3, true, 5, 0, 0), await(peer.appendEntries(append)));
    assertEquals(new RequestVoteResponse(6, true), await(peer.requestVote(HttpWorld.vote(6))));
    assertEquals(CommandResponse.result(Buffer.buffer("hi")),
      await(peer.command(HttpWorld.command("hi"))));
    JoinRequest join = new JoinRequest("", new ServerId("n", 1), "n:1", List.of("n:1"));
    assertEquals(await(node.onJoin.apply(join)), await(peer.join(join)));
  }

  private void assertCarriesRejections(Peer peer) {
    node.failing(new RejectedException(Reason.FOREIGN_CLUSTER, "not of c2", "b"));
    RejectedException rejected = assertInstanceOf(RejectedException.class,
      HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1))));
    assertEquals(Reason.FOREIGN_CLUSTER, rejected.reason());
    assertEquals("not of c2", rejected.getMessage());
    assertEquals("b", rejected.leaderId());
    CommandResponse outcome = await(peer.command(HttpWorld.command("x")));
    assertEquals(Outcome.REJECTED, outcome.outcome());
    assertEquals(Reason.FOREIGN_CLUSTER, outcome.reason());
    node.failing(new IllegalStateException("a mistake"));
    assertInstanceOf(UnknownOutcomeException.class,
      HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1))));
    assertEquals(Outcome.UNKNOWN, await(peer.command(HttpWorld.command("x"))).outcome());
  }

  @Test
  void aWarmedUpExchangeServesTheFirstRequest() throws InterruptedException {
    CountDownLatch opened = new CountDownLatch(1);
    Counted counted = new Counted(request -> {
      opened.countDown();
      return false;
    });
    HttpServer server = world.serve(counted);
    Peer peer = world.peer(server.actualPort());
    peer.warmUp();
    peer.warmUp();
    opened.await();
    assertCarriesAll(peer);
    peer.warmUp();
    assertCarriesAll(peer);
    assertEquals(1, counted.exchanges.get());
    await(peer.close());
    peer.warmUp();
  }

  @Test
  void aServerThatIntroducesItselfEndsThePauseButNotTwiceInARow() {
    Counted starting = new Counted(request -> {
      request.response().setStatusCode(503).end();
      return true;
    });
    world.options.setHeartbeatInterval(3_600_000);
    Peer peer = world.peer(world.serve(starting).actualPort());
    for (int attempts : List.of(1, 2, 2)) {
      HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1)));
      HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1)));
      assertEquals(attempts, starting.exchanges.get());
      peer.heardFrom();
    }
  }

  @Test
  void oneExchangeCarriesAllRequests() {
    Counted server = new Counted(request -> false);
    Peer peer = world.peer(world.serve(server).actualPort());
    assertCarriesAll(peer);
    assertCarriesRejections(peer);
    assertEquals(1, server.exchanges.get());
    assertEquals(0, server.others.get());
  }

  @Test
  void requestsToAServerWithoutExchangesFail() {
    Peer peer = world.peer(world.serve(request -> request.response().setStatusCode(404).end()).actualPort());
    String why = HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1))).getMessage();
    assertTrue(why.contains("the stream got HTTP status 404"), why);
  }

  @Test
  void anAddressMayHaveAPath() {
    Router parent = Router.router(world.vertx);
    parent.route("/raft/*").subRouter(RaftRouter.create(world.vertx, node, world.options).router());
    int port = world.serve(parent).actualPort();
    assertCarriesAll(world.peer(world.client, HttpWorld.address(port) + "/raft/"));
  }

  @Test
  void anInvalidAddressFailsWithAClearMessage() {
    for (String address : List.of("nonsense", "", "host:", "host:99999", ":80", "a b:80", "h:80/a b", "host:-1")) {
      Peer peer = world.peer(world.client, address);
      String why = HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1))).getMessage();
      assertTrue(why.startsWith("'" + address + "' is not an address; write host:port"), why);
    }
  }

  @Test
  void eachOfTenThousandConcurrentRequestsGetsItsOwnAnswer() {
    Peer peer = world.peer(world.serve(node).actualPort());
    List<Future<CommandResponse>> answers = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      answers.add(peer.command(HttpWorld.command("command " + i)));
    }
    for (int i = 0; i < 10_000; i++) {
      assertEquals("command " + i, await(answers.get(i)).result().toString());
    }
  }

  @Test
  void answersThatCompleteOnOtherThreadsFindTheirRequests() {
    node.onCommand = request -> world.vertx.executeBlocking(() -> CommandResponse.result(request.body()), false);
    Peer peer = world.peer(world.serve(node).actualPort());
    List<Future<CommandResponse>> answers = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      answers.add(peer.command(HttpWorld.command("command " + i)));
    }
    for (int i = 0; i < 500; i++) {
      assertEquals("command " + i, await(answers.get(i)).result().toString());
    }
  }

  private CountDownLatch neverAnswerCommands(int expected) {
    CountDownLatch taken = new CountDownLatch(expected);
    node.onCommand = request -> {
      taken.countDown();
      return Promise.<CommandResponse>promise().future();
    };
    return taken;
  }

  @Test
  void openCommandsAreBoundedAndLeaveRoomForVotes() throws InterruptedException {
    world.options.setMaxPendingRequests(10);
    int most = WireLimits.of(world.options).commands();
    CountDownLatch taken = neverAnswerCommands(most);
    Peer peer = world.peer(world.serve(node).actualPort());
    List<Future<CommandResponse>> answers = new ArrayList<>();
    for (int i = 0; i < most; i++) {
      answers.add(peer.command(HttpWorld.command("x")));
    }
    CommandResponse refused = await(peer.command(HttpWorld.command("x")));
    assertEquals(Reason.OVERLOADED, refused.reason());
    assertEquals(1, await(peer.requestVote(HttpWorld.vote(1))).term());
    taken.await();
    await(peer.close());
    answers.forEach(HttpWorld::awaitFailure);
  }

  @Test
  void theBytesOfOpenCommandsAreBoundedToo() throws InterruptedException {
    world.options.setMaxPendingBytes(1024);
    CountDownLatch taken = neverAnswerCommands(1);
    Peer peer = world.peer(world.serve(node).actualPort());
    List<Future<CommandResponse>> answers = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      answers.add(peer.command(HttpWorld.command("x".repeat(1000))));
    }
    assertEquals(Reason.OVERLOADED, await(answers.get(199)).reason());
    taken.await();
    await(peer.close());
    HttpWorld.awaitFailure(answers.get(0));
  }

  @Test
  void aMessageTooLargeToSendIsRefusedLocallyAndAffectsNoOther() {
    Peer peer = world.peer(world.serve(node).actualPort());
    Future<CommandResponse> large = peer.command(HttpWorld.command("x".repeat(100_000)));
    Future<RequestVoteResponse> vote = peer.requestVote(HttpWorld.vote(2));
    assertEquals(Reason.TOO_LARGE, await(large).reason());
    assertEquals(2, await(vote).term());
  }

  @Test
  void aMessageThatCannotBeEncodedFailsAndAffectsNoOther() {
    Peer peer = world.peer(world.serve(node).actualPort());
    Future<?> bad = peer.requestVote(new RequestVote(null, new ServerId("b", 1), 1, new ServerId("a", 1), 1, 1, false));
    Future<RequestVoteResponse> vote = peer.requestVote(HttpWorld.vote(2));
    assertFalse(HttpWorld.awaitFailure(bad) instanceof RejectedException);
    assertEquals(2, await(vote).term());
  }

  @Test
  void closingAPeerFailsOpenAndLaterRequests() {
    node.onVote = request -> Promise.<RequestVoteResponse>promise().future();
    HttpServer server = world.serve(node);
    Peer peer = world.peer(server.actualPort());
    Future<?> open = peer.requestVote(HttpWorld.vote(1));
    await(peer.close());
    await(peer.close());
    assertInstanceOf(UnknownOutcomeException.class, HttpWorld.awaitFailure(open));
    assertEquals(Reason.STOPPED, await(peer.command(HttpWorld.command("x"))).reason());
  }

  @Test
  void aPeerWhoseHttpClientWasClosedFailsAndThrowsNothing() {
    HttpServer server = world.serve(node);
    HttpClient client = world.vertx.createHttpClient();
    Peer peer = world.peer(client, HttpWorld.address(server.actualPort()));
    await(client.close());
    peer.warmUp();
    assertInstanceOf(UnknownOutcomeException.class, HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1))));
  }
}
