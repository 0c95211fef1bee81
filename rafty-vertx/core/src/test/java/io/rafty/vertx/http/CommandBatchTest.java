package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.spi.BatchingPeer;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandResponse;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How the transport carries a batch of commands and its responses. */
class CommandBatchTest {

  private final HttpWorld world = new HttpWorld();
  private final StubNode node = new StubNode();
  private final List<CommandBatchResponse> received = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    world.close();
  }

  private static CommandBatchRequest batch(int commands) {
    return new CommandBatchRequest("c1", Collections.nCopies(commands, Buffer.buffer("command")), 1);
  }

  private static CommandBatchResponse results(int first, int count, int bytes, boolean last) {
    return new CommandBatchResponse(first,
      Collections.nCopies(count, CommandResponse.result(Buffer.buffer(new byte[bytes]))), last);
  }

  private void respondWith(CommandBatchResponse... all) {
    node.onBatch = (batch, responses) -> {
      List.of(all).forEach(responses::handle);
      return Future.succeededFuture();
    };
  }

  private HttpPeer connected(Handler<HttpServerRequest> server) {
    HttpPeer peer = world.peer(world.serve(server).actualPort());
    assertFalse(peer.readsBatches(), "nothing is known about the server yet");
    await(peer.requestVote(HttpWorld.vote(1)));
    node.calls.set(0);
    return peer;
  }

  @Test
  void aServerIsKnownToReadBatchesOnlyWhileItsStreamIsOpen() {
    HttpPeer peer = connected(world.router(node));
    assertTrue(peer.readsBatches());

    await(peer.close());

    assertFalse(peer.readsBatches());
  }

  @Test
  void aBatchThatMeetsABufferingProxyIsRejectedWithoutBeingSent() {
    Handler<HttpServerRequest> router = world.router(node);
    int port = world.serve(request -> {
      // a stream never ends, so such a proxy never forwards it
      if (!request.path().equals("/exchange")) {
        router.handle(request);
      }
    }).actualPort();
    world.options.setHeartbeatInterval(20).setMinElectionTimeout(100).setMaxElectionTimeout(200);
    HttpPeer peer = world.peer(port);
    until("the fallback to batches", () -> await(peer.requestVote(HttpWorld.vote(1)).map(true).otherwise(false)));
    node.calls.set(0);

    assertFalse(peer.readsBatches());
    assertEquals(Reason.NO_LEADER, await(peer.commands(batch(2), received::add)).reason());
    assertEquals(0, node.calls.get());
  }

  @Test
  void aTransportOfBytesCarriesNoBatches() {
    assertFalse(WireCodec.peer(WireCodec.handler(node)) instanceof BatchingPeer);

    Buffer response = await(WireCodec.handler(node).apply(WireMessageType.COMMAND_BATCH.encode(batch(2))));

    assertEquals(Reason.MALFORMED, WireMessageType.FAILURE.decode(response).reason());
    assertEquals(0, node.calls.get());
  }

  @Test
  void aNodeMayRejectAWholeBatch() {
    node.onBatch = (batch, responses) -> Future.failedFuture(new RejectedException(Reason.STOPPED, "stopped"));

    assertEquals(Reason.STOPPED, await(connected(world.router(node)).commands(batch(2), received::add)).reason());
    assertEquals(List.of(), received);
  }

  @Test
  void aFullMemoryDropsOnlyTheLargeResultsOfABatch() {
    HttpPeer peer = connected(world.router(node));
    CommandBatchResponse small = results(1, 100, 960, false);
    respondWith(results(0, 1, 100_000, false), small, results(101, 1, 100_000, true));
    MemoryLimit.Share otherServer = MemoryLimit.UNREAD.open(world.vertx.getOrCreateContext(), true, () -> { });
    otherServer.whole();
    otherServer.hold(0, 1L << 40);
    try {
      assertInstanceOf(UnknownOutcomeException.class,
        HttpWorld.awaitFailure(peer.commands(batch(102), received::add)));
    } finally {
      otherServer.close();
    }
    assertEquals(List.of(small), received);

    received.clear();
    await(peer.commands(batch(102), received::add));
    assertEquals(List.of(0, 1, 101), received.stream().map(CommandBatchResponse::first).toList());
    until("nothing is held any more", () -> MemoryLimit.UNREAD.held() == 0);
  }

  @Test
  void outcomesBeyondTheEndOfABatchLeaveItsOutcomeUnknown() {
    for (int first : new int[] {1, Integer.MAX_VALUE}) {
      respondWith(results(first, 2, 1, true));

      assertInstanceOf(UnknownOutcomeException.class,
        HttpWorld.awaitFailure(connected(world.router(node)).commands(batch(2), received::add)));
      assertEquals(List.of(), received);
    }
  }

  @Test
  void aBatchWithoutCommandsOrWithTooManyIsMalformed() {
    for (int commands : new int[] {0, CommandBatchRequest.MAX_COMMANDS + 1}) {
      Buffer message = Buffer.buffer(new byte[] {3, 16}).appendInt(0).appendInt(commands)
        .appendBytes(new byte[Integer.BYTES * commands]).appendInt(1);

      assertThrows(MalformedMessageException.class, () -> WireMessageType.COMMAND_BATCH.decode(message));
    }
  }

  @Test
  void eachCommandOfABatchCountsForTheLimitOfTheConnection() {
    world.options.setMaxPendingRequests(CommandBatchRequest.MAX_COMMANDS);
    int room = WireLimits.of(world.options).commands() / CommandBatchRequest.MAX_COMMANDS;
    List<Handler<CommandBatchResponse>> open = new CopyOnWriteArrayList<>();
    node.onBatch = (batch, responses) -> Future.succeededFuture(open.add(responses)).mapEmpty();
    HttpPeer peer = connected(world.router(node));
    Future<?> first = peer.commands(batch(CommandBatchRequest.MAX_COMMANDS), received::add);
    for (int i = 1; i < room; i++) {
      peer.commands(batch(CommandBatchRequest.MAX_COMMANDS), received::add);
    }

    assertEquals(Reason.OVERLOADED, await(peer.commands(batch(2), received::add)).reason());
    assertTrue(await(peer.requestVote(HttpWorld.vote(2))).voteGranted());

    until("the batches have arrived", () -> open.size() == room);
    open.getFirst().handle(results(0, CommandBatchRequest.MAX_COMMANDS, 1, true));
    await(first);
    assertEquals("single", await(peer.command(HttpWorld.command("single"))).result().toString());
  }
}
