package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireFailure;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.CommandResponse.Outcome;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.verticle.CutWire;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that are unreachable, silent or broken, or that crash. */
@Tag("full")
class HttpPeerBadDaysTest {

  private static final String AGREED =
    "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\ncontent-type: application/x-rafty\r\nx-raft-version: 3\r\n\r\n";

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

  private static void chunk(NetSocket socket, Buffer bytes) {
    socket.write(Buffer.buffer(Integer.toHexString(bytes.length()) + "\r\n").appendBuffer(bytes).appendString("\r\n"));
  }

  /** A server that accepts an exchange, and answers the first request with this frame. */
  private NetServer answering(Buffer frame) {
    return world.serveRaw(socket -> {
      AtomicInteger pieces = new AtomicInteger();
      socket.handler(piece -> {
        int seen = pieces.getAndIncrement();
        if (seen == 0) {
          socket.write(AGREED);
        }
        if (seen > 0 || piece.toString().contains("\r\n\r\n0")) {
          chunk(socket, frame);
        }
      });
    });
  }

  private String failureAt(NetServer server) {
    Peer peer = world.peer(server.actualPort());
    Throwable failure = HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1)));
    assertInstanceOf(UnknownOutcomeException.class, failure);
    return failure.getMessage();
  }

  @Test
  void requestsToAnUnreachableServerFailAtOnceAndCommandsMayBeRetried() throws IOException {
    int nobody = FreePorts.take(1).get(0);
    Peer peer = world.peer(nobody);
    Throwable failure = HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1)));
    assertTrue(failure.getMessage().contains("not connected"), failure::getMessage);
    assertEquals(Reason.NO_LEADER, await(peer.command(HttpWorld.command("x"))).reason());
  }

  @Test
  void aPeerConnectsAtMostOncePerHeartbeat() {
    world.options.setHeartbeatInterval(60_000).setMinElectionTimeout(120_000).setMaxElectionTimeout(180_000);
    AtomicInteger attempts = new AtomicInteger();
    NetServer server = world.serveRaw(socket -> {
      attempts.incrementAndGet();
      socket.close();
    });
    Peer peer = world.peer(server.actualPort());
    for (int i = 0; i < 300; i++) {
      HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(1)));
    }
    assertEquals(1, attempts.get());
  }

  @Test
  void aServerThatNeverAnswersDoesNotDelayOthers() {
    node.onVote = request -> Promise.<RequestVoteResponse>promise().future();
    Peer silent = world.peer(world.serve(node).actualPort());
    Peer well = world.peer(world.serve(new StubNode()).actualPort());
    Future<?> open = silent.requestVote(HttpWorld.vote(1));
    for (int i = 0; i < 100; i++) {
      assertEquals(i, await(well.requestVote(HttpWorld.vote(i))).term());
    }
    await(silent.close());
    HttpWorld.awaitFailure(open);
  }

  @Test
  void aServerThatFallsSilentIsGivenUp() {
    world.options.setHeartbeatInterval(10).setMinElectionTimeout(20).setMaxElectionTimeout(50).setRequestTimeout(50);
    NetServer server = world.serveRaw(socket -> socket.write(AGREED));
    assertTrue(failureAt(server).contains("nothing received for more than 100 ms"));
  }

  @Test
  void aServerThatNeverSendsAnythingIsGivenUp() {
    world.options.setHeartbeatInterval(10).setMinElectionTimeout(20).setMaxElectionTimeout(50).setRequestTimeout(50);
    failureAt(world.serveRaw(socket -> { }));
  }

  /** A network that loses all data of some connections, in both directions, without breaking them. */
  private final class LossyNetwork {

    private final Set<NetSocket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connections = new AtomicInteger();
    /** How many of the first connections lose their data. */
    private volatile int lost;

    private Peer peer() {
      int port = world.serve(node).actualPort();
      NetClient client = world.vertx.createNetClient();
      return world.peer(world.serveRaw(socket -> {
        int number = connections.incrementAndGet();
        open.add(socket);
        socket.closeHandler(closed -> open.remove(socket));
        socket.exceptionHandler(broken -> { });
        socket.pause();
        client.connect(port, HttpWorld.LOOPBACK).onSuccess(other -> {
          other.exceptionHandler(broken -> { });
          socket.handler(bytes -> pass(number, bytes, other));
          other.handler(bytes -> pass(number, bytes, socket));
          socket.resume();
        });
      }).actualPort());
    }

    private void pass(int number, Buffer bytes, NetSocket to) {
      if (number > lost) {
        to.write(bytes);
      }
    }
  }

  private LossyNetwork lossyNetwork() {
    // time enough for the first connection of a process to become an exchange
    world.options.setMinElectionTimeout(500).setMaxElectionTimeout(1_000).setRequestTimeout(Waiting.HANGS);
    return new LossyNetwork();
  }

  private Future<RequestVoteResponse> answered(Peer peer) {
    List<Future<RequestVoteResponse>> asked = new ArrayList<>();
    Waiting.until("an answer", () -> {
      asked.add(peer.requestVote(HttpWorld.vote(1)));
      return asked.stream().anyMatch(Future::succeeded);
    });
    return asked.get(0);
  }

  /** TCP retransmits at growing intervals: the old connection stays silent for seconds after the network recovers. */
  @Test
  @Tag("full")
  void aServerIsReachedOverASecondConnectionWhenTheFirstHasFallenSilent() {
    LossyNetwork network = lossyNetwork();
    Peer peer = network.peer();
    answered(peer);
    network.lost = network.connections.get();
    Future<CommandResponse> lost = peer.command(HttpWorld.command("x"));
    answered(peer);
    assertFalse(lost.isComplete(), "the command may still arrive, so it must not be retried");
    // the network fails once more, before TCP has repeated the command
    network.lost = network.connections.get();
    answered(peer);
    await(peer.close());
    assertEquals(Outcome.UNKNOWN, CommandResponse.failure(HttpWorld.awaitFailure(lost)).outcome());
  }

  @Test
  @Tag("full")
  void anUnreachableServerIsTriedOverOneMoreConnectionAtATime() {
    LossyNetwork network = lossyNetwork();
    Peer peer = network.peer();
    answered(peer);
    network.lost = Integer.MAX_VALUE;
    Waiting.until("two more attempts", () -> {
      peer.requestVote(HttpWorld.vote(1));
      // a connection that the peer has given up may still be open here
      assertTrue(network.open.size() <= 3, () -> network.open.size() + " connections are open");
      return network.connections.get() > 3;
    });
    network.lost = 0;
    answered(peer);
  }

  @Test
  @ExpectSevere("invalid version format")
  void garbageEndsTheExchange() {
    Buffer wrongKind = Buffer.buffer();
    Frames.append(wrongKind, WireVersion.OLDEST, 1, WireMessageType.REQUEST_VOTE, HttpWorld.vote(1));
    Buffer wrongId = Buffer.buffer();
    Frames.append(wrongId, WireVersion.OLDEST, 2, WireMessageType.REQUEST_VOTE_RESPONSE,
      new RequestVoteResponse(1, true));
    Buffer noMessage = Buffer.buffer().appendInt(12).appendLong(1).appendInt(0x01040000);
    for (Buffer bytes : List.of(wrongKind, wrongId, noMessage, Buffer.buffer("no frame at all"))) {
      String why = failureAt(answering(bytes));
      assertTrue(why.contains("the server's response cannot be read"), why);
    }
    failureAt(world.serveRaw(socket -> socket.write("220 some mail server\r\n")));
  }

  @Test
  void callersLearnWhyTheServerEndedTheExchange() {
    Buffer farewell = Buffer.buffer();
    Frames.append(farewell, WireVersion.OLDEST, Frames.FAREWELL, WireMessageType.FAILURE,
      WireFailure.of(new MalformedMessageException("a frame of 7 bytes")));
    String why = failureAt(answering(farewell));
    assertTrue(why.contains("ended by the server: a frame of 7 bytes"), why);
  }

  /** A peer with a working connection to {@link #node}, whose address now leads to another server. */
  private Peer misdirected() {
    // time enough for the first connection of a process to become an exchange, and for answers that come late
    world.options.setMinElectionTimeout(1_000).setMaxElectionTimeout(2_000).setRequestTimeout(Waiting.HANGS);
    AtomicInteger port = new AtomicInteger(world.serve(node).actualPort());
    Peer peer = world.peer(new CutWire(world.vertx, port::get));
    await(peer.join(new JoinRequest("", new ServerId("n", 1), "n:1", List.of("n:1"))));
    port.set(world.serve(new StubNode()).actualPort());
    return peer;
  }

  private static void awaitOtherServer(Supplier<Future<Boolean>> answered) {
    Waiting.until("the other server answers", () -> await(answered.get().otherwise(false)));
  }

  @Test
  @Tag("full")
  void aConnectionToTheWrongServerIsGivenUpOnceAllRequestsAreAnswered() {
    for (Reason reason : List.of(Reason.WRONG_SERVER, Reason.FOREIGN_CLUSTER)) {
      Promise<CommandResponse> late = Promise.promise();
      node = new StubNode();
      node.onCommand = request -> late.future();
      node.onVote = request -> Future.failedFuture(new RejectedException(reason, "this is another server", "a"));
      Peer peer = misdirected();
      Future<CommandResponse> open = peer.command(HttpWorld.command("of another group"));
      awaitOtherServer(() -> peer.requestVote(HttpWorld.vote(1)).map(RequestVoteResponse::voteGranted));
      late.complete(CommandResponse.result(Buffer.buffer("late")));
      assertEquals("late", await(open).result().toString());
    }
  }

  @Test
  @Tag("full")
  void requestsOnAReplacedConnectionFailWhenThePeerIsClosed() {
    node.onCommand = request -> Promise.<CommandResponse>promise().future();
    node.onVote = request -> Future.failedFuture(new RejectedException(Reason.WRONG_SERVER, "another server", "a"));
    Peer peer = misdirected();
    Future<CommandResponse> open = peer.command(HttpWorld.command("of another group"));
    awaitOtherServer(() -> peer.requestVote(HttpWorld.vote(1)).map(RequestVoteResponse::voteGranted));
    await(peer.close());
    assertInstanceOf(UnknownOutcomeException.class, HttpWorld.awaitFailure(open));
  }

  /** The leader's address may even lead back to the sender. Then no server reports that it is the wrong one. */
  @Test
  @Tag("full")
  void aConnectionThatSendsCommandsInACircleIsGivenUp() {
    node.onCommand = request -> Future.succeededFuture(
      CommandResponse.failure(new RejectedException(Reason.TOO_MANY_HOPS, "passed on too often", "a")));
    Peer peer = misdirected();
    awaitOtherServer(() -> peer.command(HttpWorld.command("x")).map(answer -> answer.reason() == Reason.NONE));
  }

  @Test
  void aCrashFailsAllOpenRequestsAndTheRestartedServerIsFound() throws Exception {
    CountDownLatch taken = new CountDownLatch(100);
    node.onCommand = request -> {
      taken.countDown();
      return Promise.<CommandResponse>promise().future();
    };
    int port = FreePorts.take(1).get(0);
    HttpServer server = await(world.vertx.createHttpServer().requestHandler(world.router(node))
      .listen(port, HttpWorld.LOOPBACK));
    Peer peer = world.peer(port);
    List<Future<?>> open = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      open.add(peer.command(HttpWorld.command("x")));
    }
    taken.await();
    await(server.close());
    open.forEach(answer ->
      assertInstanceOf(UnknownOutcomeException.class, HttpWorld.awaitFailure(answer)));
    assertEquals(Outcome.REJECTED, await(peer.command(HttpWorld.command("x"))).outcome());
    await(world.vertx.createHttpServer().requestHandler(world.router(new StubNode()))
      .listen(port, HttpWorld.LOOPBACK));
    assertEquals(5, await(eventually(peer)).term());
  }

  /** Retries after each pause, as a node does with its heartbeats. */
  private Future<RequestVoteResponse> eventually(Peer peer) {
    return peer.requestVote(HttpWorld.vote(5)).recover(failure ->
      world.vertx.timer(50, TimeUnit.MILLISECONDS).compose(later -> eventually(peer)));
  }
}
