package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.RequestVoteResponse;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The server's end of an exchange, with a client that writes arbitrary bytes. */
class ExchangeTest {

  private HttpWorld world;
  private StubNode node;
  private HttpServer server;

  @BeforeEach
  void serve() {
    world = new HttpWorld();
    node = new StubNode();
  }

  @AfterEach
  void close() {
    world.close();
  }

  private record Frame(long id, Buffer message) {
  }

  /** A client that writes raw bytes. */
  private final class Raw {

    private final BlockingQueue<Frame> answers = new LinkedBlockingQueue<>();
    private final Promise<Void> ended = Promise.promise();
    private final FrameReader frames = new FrameReader(1 << 20);
    /** Vert.x closes a client that nobody refers to. */
    private final HttpClient client = world.vertx.createHttpClient();
    private final Future<HttpClientRequest> request;

    Raw() {
      Promise<HttpClientRequest> open = Promise.promise();
      request = open.future();
      world.vertx.runOnContext(start -> client
        .request(HttpMethod.POST, server.actualPort(), HttpWorld.LOOPBACK, "/exchange")
        .compose(opened -> {
          opened.exceptionHandler(lost -> ended.tryComplete());
          opened.response().onSuccess(response -> response.endHandler(end -> ended.tryComplete())
            .exceptionHandler(lost -> ended.tryComplete()).handler(this::received));
          opened.setChunked(true).putHeader("content-type", WireCodec.CONTENT_TYPE)
            .putHeader(WireVersion.HEADER, Integer.toString(WireVersion.NEWEST));
          return opened.writeHead().map(opened);
        }).onComplete(open));
      await(request);
    }

    private void received(Buffer piece) {
      frames.add(piece);
      while (frames.next()) {
        answers.add(new Frame(frames.id(), frames.message()));
      }
    }

    void write(Buffer bytes) {
      request.result().write(bytes);
    }

    void disconnect() {
      request.result().connection().close();
    }

    Frame answer() throws InterruptedException {
      return answers.take();
    }
  }

  private static Buffer append(long term, String leaderId) {
    Buffer frame = Buffer.buffer();
    Frames.append(frame, WireVersion.OLDEST, 1, WireMessageType.APPEND_ENTRIES,
      new AppendEntries("c1", new ServerId("b", 1), term, new ServerId(leaderId, 1), 0, 0, List.of(), 0, false, 1));
    return frame;
  }

  @Test
  void aNodeLearnsThatTheConnectionOfItsLeaderHasBroken() throws InterruptedException {
    server = world.serve(node);
    Raw stranger = new Raw();
    stranger.write(vote(1));
    stranger.answer();
    Raw old = new Raw();
    old.write(append(1, "7"));
    old.answer();
    Raw leader = new Raw();
    leader.write(append(1, "8"));
    leader.answer();
    stranger.disconnect();
    old.disconnect();
    leader.disconnect();
    assertEquals("8", node.disconnected.take());
    Raw leaving = new Raw();
    leaving.write(append(1, "9"));
    leaving.answer();
    leaving.request.result().end();
    assertEquals("9", node.disconnected.take());
    assertTrue(node.disconnected.isEmpty(), () -> "no other server led: " + node.disconnected);
  }

  /** The leader dies while this server still writes the first entries to its disk. */
  @Test
  void aNodeLearnsThatTheConnectionHasBrokenBeforeTheFirstMessageWasAnswered() {
    Promise<AppendEntriesResponse> written = Promise.promise();
    node.onAppend = request -> written.future();
    Handler<HttpServerRequest> routes = world.router(node);
    Promise<Void> noticed = Promise.promise();
    server = world.serve(request -> {
      request.connection().closeHandler(closed -> world.vertx.runOnContext(later -> noticed.complete()));
      routes.handle(request);
    });
    Raw leader = new Raw();
    leader.write(append(1, "8"));
    Waiting.until("the message", () -> node.calls.get() == 1);
    leader.disconnect();
    await(noticed.future());
    written.complete(new AppendEntriesResponse(1, true, 0, 0, 0));
    assertEquals(List.of("8"), List.copyOf(node.disconnected));
  }

  @Test
  void aFormerLeaderIsNotTakenForTheLeader() throws InterruptedException {
    node.onAppend = request -> Future.succeededFuture(new AppendEntriesResponse(2, request.term() == 2, 0, 0, 0));
    server = world.serve(node);
    Raw leader = new Raw();
    leader.write(append(2, "9"));
    leader.answer();
    Raw former = new Raw();
    former.write(append(1, "8"));
    former.answer();
    former.disconnect();
    leader.disconnect();
    assertEquals("9", node.disconnected.take());
  }

  /** The leader has opened a second exchange, since the first one was silent: this server's disk was slow. */
  @Test
  void aLateAnswerOverABrokenExchangeDoesNotEndTheNewOne() {
    Promise<AppendEntriesResponse> written = Promise.promise();
    node.onAppend = request -> node.calls.get() == 1 ? written.future()
      : Future.succeededFuture(new AppendEntriesResponse(1, true, 0, 0, 0));
    Handler<HttpServerRequest> routes = world.router(node);
    Promise<Void> noticed = Promise.promise();
    server = world.serve(request -> {
      request.connection().closeHandler(closed -> world.vertx.runOnContext(later -> noticed.tryComplete()));
      routes.handle(request);
    });
    Raw silent = new Raw();
    silent.write(append(1, "8"));
    Waiting.until("the message", () -> node.calls.get() == 1);
    Raw leader = new Raw();
    leader.write(append(1, "8"));
    try {
      leader.answer();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    silent.disconnect();
    await(noticed.future());
    written.complete(new AppendEntriesResponse(1, true, 0, 0, 0));
    assertEquals(List.of(), List.copyOf(node.disconnected), "the leader is still connected");
  }

  /** The former leader has handed over, and stops while this server still writes the first entries of the new one. */
  @Test
  void aNodeLearnsThatItsNewLeaderIsGoneAlthoughTheFormerOneWentMeanwhile() throws InterruptedException {
    Promise<AppendEntriesResponse> written = Promise.promise();
    node.onAppend = request -> node.calls.get() == 1
      ? Future.succeededFuture(new AppendEntriesResponse(1, true, 0, 0, 0)) : written.future();
    Handler<HttpServerRequest> routes = world.router(node);
    List<Promise<Void>> noticed = List.of(Promise.promise(), Promise.promise());
    server = world.serve(request -> {
      request.connection().closeHandler(closed -> world.vertx.runOnContext(later -> {
        if (!noticed.get(0).tryComplete()) {
          noticed.get(1).complete();
        }
      }));
      routes.handle(request);
    });
    Raw former = new Raw();
    former.write(append(1, "7"));
    former.answer();
    Raw leader = new Raw();
    leader.write(append(1, "8"));
    Waiting.until("the message", () -> node.calls.get() == 2);
    former.disconnect();
    await(noticed.get(0).future());
    written.complete(new AppendEntriesResponse(1, true, 0, 0, 0));
    leader.answer();
    leader.disconnect();
    await(noticed.get(1).future());
    assertEquals(List.of("7", "8"), List.copyOf(node.disconnected));
  }

  /** Another cluster can have a leader of the same name. */
  @Test
  void aServerThatIsRefusedIsNotTakenForTheLeader() throws InterruptedException {
    server = world.serve(node);
    var accepting = node.onAppend;
    node.failing(new RejectedException(Reason.FOREIGN_CLUSTER, "another cluster"));
    Raw foreign = new Raw();
    foreign.write(append(1, "8"));
    foreign.answer();
    node.onAppend = accepting;
    foreign.disconnect();
    Raw leader = new Raw();
    leader.write(append(1, "9"));
    leader.answer();
    leader.disconnect();
    assertEquals("9", node.disconnected.take(), "the connection of 8 has broken, too, but 8 is no leader here");
  }

  private static Buffer vote(long id) {
    Buffer frame = Buffer.buffer();
    Frames.append(frame, WireVersion.OLDEST, id, WireMessageType.REQUEST_VOTE, HttpWorld.vote(id));
    return frame;
  }

  @Test
  void aFrameMayArriveByteByByte() throws InterruptedException {
    server = world.serve(node);
    Raw raw = new Raw();
    Buffer frame = vote(77);
    for (int i = 0; i < frame.length(); i++) {
      raw.write(frame.slice(i, i + 1));
    }
    Frame answer = raw.answer();
    assertEquals(77, answer.id());
    assertEquals(77, WireMessageType.REQUEST_VOTE_RESPONSE.decode(answer.message()).term());
  }

  /** Thousands of connections may each begin a frame, and announce a large one. */
  @Test
  void anIncompleteFrameUsesLittleMoreMemoryThanHasArrived() {
    FrameReader frames = new FrameReader(1 << 20);
    frames.add(Buffer.buffer().appendInt(1 << 20));
    frames.add(Buffer.buffer("x"));
    assertFalse(frames.next());
    assertTrue(frames.held() <= 20, () -> frames.held() + " bytes");
    frames.add(Buffer.buffer(new byte[(1 << 20) - 1]));
    assertTrue(frames.next());
    assertFalse(frames.next());
    assertEquals(0, frames.held(), "nothing is left");
  }

  @Test
  void answersComeInTheOrderOfCompletion() throws InterruptedException {
    Promise<RequestVoteResponse> slow = Promise.promise();
    node.onVote = request -> request.term() == 1
      ? slow.future() : Future.succeededFuture(new RequestVoteResponse(request.term(), true));
    server = world.serve(node);
    Raw raw = new Raw();
    raw.write(vote(1).appendBuffer(vote(2)));
    assertEquals(2, raw.answer().id());
    slow.complete(new RequestVoteResponse(1, false));
    assertEquals(1, raw.answer().id());
  }

  @Test
  void aRejectionDoesNotEndTheExchange() throws InterruptedException {
    node.failing(new RejectedException(Reason.FOREIGN_CLUSTER, "another cluster"));
    server = world.serve(node);
    Raw raw = new Raw();
    for (long id = 1; id < 4; id++) {
      raw.write(vote(id));
      Frame answer = raw.answer();
      assertEquals(id, answer.id());
      assertEquals(Reason.FOREIGN_CLUSTER, WireMessageType.FAILURE.decode(answer.message()).reason());
    }
  }

  @Test
  void aMalformedFrameEndsItsExchangeAndNoOther() throws InterruptedException {
    server = world.serve(node);
    Raw good = new Raw();
    Buffer response = Buffer.buffer();
    Frames.append(response, WireVersion.OLDEST, 1, WireMessageType.REQUEST_VOTE_RESPONSE,
      new RequestVoteResponse(1, true));
    List<Buffer> bad = List.of(
      Buffer.buffer("GET / HTTP/1.1\r\n\r\n"),
      Buffer.buffer().appendInt(-1), Buffer.buffer().appendInt(3),
      Buffer.buffer().appendInt(WireLimits.of(world.options).accepted() + Frames.ID_BYTES + 1),
      Buffer.buffer().appendInt(Integer.MAX_VALUE),
      Buffer.buffer().appendInt(10).appendLong(5).appendByte((byte) 1).appendByte((byte) 99),
      vote(0), response, vote(5).setInt(0, vote(5).length() - 5));
    for (Buffer bytes : bad) {
      Raw raw = new Raw();
      raw.write(bytes);
      Frame farewell = raw.answer();
      assertEquals(Frames.FAREWELL, farewell.id());
      assertFalse(WireMessageType.FAILURE.decode(farewell.message()).text().isEmpty());
      await(raw.ended.future());
    }
    assertEquals(0, node.calls.get());
    good.write(vote(8));
    assertEquals(8, good.answer().id());
  }

  @Test
  void onlyTheNodeKnowsWhetherAForwardedCommandIsTooLarge() throws InterruptedException {
    server = world.serve(node);
    Raw raw = new Raw();
    Buffer frame = Buffer.buffer();
    Frames.append(frame, WireVersion.OLDEST, 1, WireMessageType.COMMAND_REQUEST, HttpWorld.command("x".repeat(1001)));
    raw.write(frame);
    assertEquals(Reason.NONE, WireMessageType.COMMAND_RESPONSE.decode(raw.answer().message()).reason());
    assertEquals(1, node.calls.get());
  }

  @Test
  @Tag("full")
  void aResultTooLargeToSendIsUnknownAndDoesNotEndTheExchange() throws InterruptedException {
    Buffer result = Buffer.buffer(new byte[WireLimits.of(world.options).answer()]);
    node.onCommand = request -> Future.succeededFuture(CommandResponse.result(result));
    server = world.serve(node);
    Raw raw = new Raw();
    Buffer frame = Buffer.buffer();
    Frames.append(frame, WireVersion.OLDEST, 1, WireMessageType.COMMAND_REQUEST, HttpWorld.command("x"));
    raw.write(vote(7).appendBuffer(frame).appendBuffer(vote(8)));
    assertEquals(7, raw.answer().id());
    assertEquals(Reason.NONE, WireMessageType.FAILURE.decode(raw.answer().message()).reason());
    assertEquals(8, raw.answer().id());
  }

  @Test
  void theNumberOfUnansweredRequestsIsBounded() throws InterruptedException {
    world.options.setMaxPendingRequests(10);
    List<Promise<RequestVoteResponse>> open = new CopyOnWriteArrayList<>();
    BlockingQueue<Long> taken = new LinkedBlockingQueue<>();
    node.onVote = request -> {
      Promise<RequestVoteResponse> promise = Promise.promise();
      open.add(promise);
      taken.add(request.term());
      return promise.future();
    };
    server = world.serve(node);
    Raw raw = new Raw();
    Buffer many = Buffer.buffer();
    for (long id = 1; id <= 3000; id++) {
      many.appendBuffer(vote(id));
    }
    raw.write(many);
    int bound = WireLimits.of(world.options).calls();
    for (int i = 0; i < 3000; i++) {
      assertEquals(i + 1, taken.take());
      int answered = Math.max(0, i + 1 - bound);
      assertTrue(open.size() <= answered + bound, open.size() + " taken, " + answered + " answered");
      if (i + 1 >= bound) {
        open.get(answered).complete(new RequestVoteResponse(i, true));
        assertEquals(answered + 1, raw.answer().id());
      }
    }
  }

  @Test
  void theResponseEndsOnceTheRequestHasEndedAndAllIsAnswered() throws InterruptedException {
    Promise<RequestVoteResponse> slow = Promise.promise();
    node.onVote = request -> slow.future();
    server = world.serve(node);
    Raw raw = new Raw();
    raw.write(vote(1));
    raw.request.result().end();
    slow.complete(new RequestVoteResponse(1, true));
    assertEquals(1, raw.answer().id());
    await(raw.ended.future());
  }
}
