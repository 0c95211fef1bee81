package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.spi.BatchingPeer;
import io.rafty.vertx.internal.transport.wire.Addressed;
import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups that share a server and a connection get their own messages, and failures stay in their group. */
class GroupRouterTest {

  private final HttpWorld world = new HttpWorld();
  private final StubNode orders = new StubNode();
  private final StubNode users = new StubNode();
  private final AtomicInteger connections = new AtomicInteger();
  private final GroupRouter router = GroupRouter.create(world.vertx, world.options);
  private HttpServer server;
  private HttpPeers peers;

  @BeforeEach
  void begin() {
    Router all = Router.router(world.vertx);
    router.mountPeers(all);
    router.mountClients(all);
    server = await(world.vertx.createHttpServer().requestHandler(all)
      .connectionHandler(connection -> connections.incrementAndGet()).listen(0, HttpWorld.LOOPBACK));
    peers = HttpPeers.create(world.vertx, world.options);
    mount("orders", orders, world.vertx.getOrCreateContext());
    mount("users", users, world.vertx.getOrCreateContext());
  }

  @AfterEach
  void end() {
    world.close();
  }

  private void mount(String name, StubNode node, Context context) {
    Promise<Void> mounted = Promise.promise();
    context.runOnContext(hop -> {
      Router routes = Router.router(world.vertx);
      routes.route("/*").subRouter(RaftRouter.create(world.vertx, node, world.options).router());
      router.mount(name, node, routes, routes);
      mounted.complete();
    });
    await(mounted.future());
  }

  private Peer peer(String group) {
    return peers.group(group, List.of()).connect(HttpWorld.address(server.actualPort()) + "/groups/" + group);
  }

  @Test
  void eachMessageReachesTheNodeOfItsGroupOverOneConnection() {
    users.onVote = request -> Future.succeededFuture(new RequestVoteResponse(request.term(), false));
    Peer toOrders = peer("orders");
    Peer toUsers = peer("users");
    for (long term = 1; term <= 100; term++) {
      assertTrue(await(toOrders.requestVote(HttpWorld.vote(term))).voteGranted());
      assertEquals(new RequestVoteResponse(term, false), await(toUsers.requestVote(HttpWorld.vote(term))));
    }
    assertEquals(100, orders.calls.get());
    assertEquals(100, users.calls.get());
    assertEquals(1, connections.get());
  }

  @Test
  void aBatchReachesItsGroupAndGetsItsResponsesInOrderFromAnotherThread() {
    StubNode stock = new StubNode();
    List<CommandBatchResponse> sent = IntStream.range(0, CommandBatchRequest.MAX_COMMANDS).mapToObj(position ->
      new CommandBatchResponse(position, List.of(CommandResponse.result(Buffer.buffer("r" + position))),
        position == CommandBatchRequest.MAX_COMMANDS - 1)).toList();
    stock.onBatch = (batch, responses) -> {
      sent.forEach(responses::handle);
      return Future.succeededFuture();
    };
    mount("stock", stock, ((VertxInternal) world.vertx).createEventLoopContext());
    CommandBatchRequest batch = new CommandBatchRequest("c1", Collections.nCopies(sent.size(), Buffer.buffer("c")), 1);
    List<CommandBatchResponse> received = new CopyOnWriteArrayList<>();

    await(((BatchingPeer) peer("stock")).commands(batch, received::add));
    CommandResponse ofMissingGroup = await(((BatchingPeer) peer("missing")).commands(batch, received::add));

    assertEquals(sent, received);
    assertEquals(RejectedException.Reason.STOPPED, ofMissingGroup.reason());
    assertEquals(0, orders.calls.get() + users.calls.get());
  }

  @Test
  void theServerAnswersThePulseWithoutItsGroups() {
    Peer peer = peer("orders");
    int port = server.actualPort();
    List<String> silent = new CopyOnWriteArrayList<>();
    Runnable pulse = peers.pulse(silent::add);
    for (int beat = 0; beat < 3; beat++) {
      pulse.run();
      await(peer.requestVote(HttpWorld.vote(1)));
    }
    assertEquals(List.of(), silent);
    assertEquals(3, orders.calls.get());
    await(server.close());
    pulse.run();
    pulse.run();
    assertEquals(List.of(HttpWorld.address(port)), silent);
  }

  @Test
  @Tag("full")
  void aNodeIsCalledOnTheContextItWasMountedOn() {
    Context home = world.vertx.getOrCreateContext();
    AtomicReference<Optional<Context>> called = new AtomicReference<>(Optional.empty());
    StubNode node = new StubNode();
    node.onVote = request -> {
      called.set(Optional.ofNullable(Vertx.currentContext()));
      return Future.succeededFuture(new RequestVoteResponse(request.term(), true));
    };
    mount("elsewhere", node, home);
    await(peer("elsewhere").requestVote(HttpWorld.vote(1)));
    assertSame(home, called.get().orElseThrow());
  }

  @Test
  void anUnknownGroupIsNamedAndTheOthersGoOn() {
    Peer nobody = peer("nobody");
    RejectedException why = assertInstanceOf(RejectedException.class,
      HttpWorld.awaitFailure(nobody.requestVote(HttpWorld.vote(1))));
    assertEquals(Reason.NO_SUCH_GROUP, why.reason());
    assertTrue(why.getMessage().contains("'nobody'"), why::getMessage);
    CommandResponse command = await(nobody.command(HttpWorld.command("x")));
    assertEquals(Reason.STOPPED, command.reason(), "the server that the caller asked has the group");
    assertTrue(await(peer("orders").requestVote(HttpWorld.vote(1))).voteGranted());
    assertEquals(1, connections.get());
    for (String path : List.of("/groups/nobody/status", "/groups/nobody", "/groups/nobody/exchange")) {
      HttpWorld.Answer answer = world.send(server, HttpMethod.GET, path, "", Buffer.buffer());
      assertEquals(404, answer.status(), path);
      assertEquals("NO_SUCH_GROUP", answer.body().toJsonObject().getString("error"));
      assertTrue(answer.body().toJsonObject().getString("reason").contains("'nobody'"));
    }
  }

  /** The nodes of the stuck groups never answer, for example because a disk stalls. */
  private void assertOthersAreServed(int stuckGroups, RaftOptions options, String command) {
    peers = HttpPeers.create(world.vertx, options);
    for (int i = 0; i < stuckGroups; i++) {
      StubNode node = new StubNode();
      node.onCommand = request -> Promise.<CommandResponse>promise().future();
      String name = "stuck-" + i + "-" + stuckGroups + "-" + command.length();
      mount(name, node, world.vertx.getOrCreateContext());
      Peer stuck = peer(name);
      List<Future<CommandResponse>> asked = new ArrayList<>();
      for (int k = 0; k < 1_100; k++) {
        asked.add(stuck.command(HttpWorld.command(command)));
      }
      assertEquals(Reason.OVERLOADED, await(asked.get(1_099)).reason());
    }
    for (int i = 0; i < 10; i++) {
      assertEquals(Reason.NONE, await(peer("orders").command(HttpWorld.command(command))).reason());
    }
  }

  @Test
  @Tag("full")
  void stuckGroupsNeverBlockAnother() {
    assertOthersAreServed(1, new RaftOptions(world.options).setMaxPendingRequests(10), "x");
    assertOthersAreServed(30, new RaftOptions(world.options).setMaxPendingRequests(10), "x");
    assertOthersAreServed(30, new RaftOptions(world.options).setMaxPendingBytes(1_024), "x".repeat(1_000));
  }

  @Test
  void anUnmountedGroupStillAnswersRequestsThatHadReachedIt() {
    Promise<RequestVoteResponse> slow = Promise.promise();
    Promise<Void> reached = Promise.promise();
    orders.onVote = request -> {
      reached.complete();
      return slow.future();
    };
    Future<RequestVoteResponse> vote = peer("orders").requestVote(HttpWorld.vote(7));
    await(reached.future());
    router.unmount("orders", orders);
    assertEquals(Reason.NO_SUCH_GROUP, assertInstanceOf(RejectedException.class,
      HttpWorld.awaitFailure(peer("orders").requestVote(HttpWorld.vote(8)))).reason());
    slow.complete(new RequestVoteResponse(7, true));
    assertEquals(7, await(vote).term());
    mount("orders", new StubNode(), world.vertx.getOrCreateContext());
    assertEquals(9, await(peer("orders").requestVote(HttpWorld.vote(9))).term());
  }

  @Test
  void aGroupIsUnmountedOnlyByItsOwnNode() {
    IllegalStateException taken = assertThrows(IllegalStateException.class,
      () -> router.mount("orders", users, Router.router(world.vertx), Router.router(world.vertx)));
    assertTrue(taken.getMessage().contains("'orders'"), taken::getMessage);
    router.unmount("orders", users);
    assertSame(orders, router.nodes().get("orders"));
    assertThrows(IllegalArgumentException.class, () -> peers.group("../users", List.of()));
  }

  /** The node of one group throws or never answers. */
  @Test
  void failuresOfOneGroupDoNotAffectTheOther() {
    orders.onVote = request -> {
      throw new IllegalStateException("a mistake");
    };
    users.onVote = request -> Future.succeededFuture(new RequestVoteResponse(request.term(), true));
    List<Promise<RequestVoteResponse>> never = new ArrayList<>();
    Peer toOrders = peer("orders");
    Peer toUsers = peer("users");
    for (long term = 1; term <= 10; term++) {
      assertInstanceOf(UnknownOutcomeException.class,
        HttpWorld.awaitFailure(toOrders.requestVote(HttpWorld.vote(term))));
      assertEquals(term, await(toUsers.requestVote(HttpWorld.vote(term))).term());
    }
    orders.onVote = request -> {
      never.add(Promise.promise());
      return never.get(never.size() - 1).future();
    };
    List<Future<RequestVoteResponse>> open = new ArrayList<>();
    for (long term = 1; term <= 10; term++) {
      open.add(toOrders.requestVote(HttpWorld.vote(term)));
      assertEquals(term, await(toUsers.requestVote(HttpWorld.vote(term))).term());
    }
    assertTrue(open.stream().noneMatch(Future::isComplete));
    assertEquals(1, connections.get());
  }

  /** For example, one group has lost its disk. The connection is fine, and the other group hears its leader over it. */
  @Test
  @Tag("full")
  void aGroupThatRefusesMessagesDoesNotCloseTheSharedConnection() {
    users.onVote = request -> Future.failedFuture(new RejectedException(Reason.WRONG_SERVER, "this is b#2"));
    AppendEntries beat = new AppendEntries("c1", new ServerId("b", 1), 1, new ServerId("a", 1), 0, 0, List.of(), 0);
    peers = HttpPeers.create(world.vertx, world.options.setMaxElectionTimeout(1_000));
    Peer toOrders = peer("orders");
    Peer toUsers = peer("users");
    Waiting.until("a heartbeat is answered", () -> await(toOrders.appendEntries(beat).map(true).otherwise(false)));
    int opened = connections.get();
    for (int round = 0; round < 3; round++) {
      assertTrue(await(toOrders.appendEntries(beat)).success());
      HttpWorld.awaitFailure(toUsers.requestVote(HttpWorld.vote(round)));
      await(world.vertx.timer(world.options.getMaxElectionTimeout(), TimeUnit.MILLISECONDS));
    }
    assertTrue(await(toOrders.appendEntries(beat)).success());
    assertEquals(opened, connections.get());
  }

  @Test
  void aMalformedMessageForOneGroupDoesNotEndTheExchange() {
    Buffer garbage = WireMessageType.REQUEST_VOTE.encode(HttpWorld.vote(1)).slice(0, 20);
    Buffer frames = Buffer.buffer();
    frame(frames, 1, "orders", garbage);
    frame(frames, 2, "users", WireMessageType.REQUEST_VOTE.encode(HttpWorld.vote(5)));
    FrameReader answers = new FrameReader(1 << 20);
    HttpWorld.Answer answer = world.post(server, "/batch", WireCodec.CONTENT_TYPE, frames);
    assertEquals(200, answer.status());
    answers.add(answer.body());
    for (int i = 0; i < 2; i++) {
      assertTrue(answers.next());
      if (answers.id() == 1) {
        assertTrue(WireMessageType.FAILURE.decode(answers.message()).text().contains("RequestVote"));
      } else {
        assertEquals(5, WireMessageType.REQUEST_VOTE_RESPONSE.decode(answers.message()).term());
      }
    }
    assertEquals(0, orders.calls.get());
  }

  private static void frame(Buffer out, long id, String group, Buffer message) {
    int start = out.length();
    out.appendInt(0).appendLong(id);
    out.appendBuffer(WireMessageType.ADDRESSED.encode(new Addressed(group, Buffer.buffer())));
    out.appendBuffer(message);
    out.setInt(start, out.length() - start - Frames.LENGTH_BYTES);
  }

  @Test
  void aMessageThatNamesNoGroupIsRefused() {
    Throwable why = HttpWorld.awaitFailure(world.peer(server.actualPort()).requestVote(HttpWorld.vote(1)));
    assertTrue(why.getMessage().contains("has no group name"), why::getMessage);
    assertEquals(400, world.post(server, "/exchange", "text/plain", Buffer.buffer()).status());
    assertEquals(404, world.send(server, HttpMethod.GET, "/groups/orders", "", Buffer.buffer()).status());
    assertEquals(0, orders.calls.get());
  }

  @Test
  void theConnectionIsClosedWithTheLastPeerAndNotBefore() {
    Peer toOrders = peer("orders");
    Peer toUsers = peer("users");
    await(toOrders.requestVote(HttpWorld.vote(1)));
    await(toOrders.close());
    await(toOrders.close());
    assertEquals(2, await(toUsers.requestVote(HttpWorld.vote(2))).term());
    assertEquals(1, connections.get());
    await(toUsers.close());
    assertInstanceOf(UnknownOutcomeException.class, HttpWorld.awaitFailure(toUsers.requestVote(HttpWorld.vote(3))));
    assertEquals(4, await(peer("users").requestVote(HttpWorld.vote(4))).term());
    assertEquals(2, connections.get());
  }
}
