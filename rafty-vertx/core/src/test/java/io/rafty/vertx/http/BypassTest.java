package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.link.PendingCall;
import io.rafty.vertx.internal.transport.link.PendingRequestOrdering;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a link that is so slow that a large message stays in transit until the test lets it pass. */
class BypassTest {

  private static final int LARGE = 4 << 20;

  private final HttpWorld world = new HttpWorld();
  private final StubNode node = new StubNode();
  private final Promise<Void> passes = Promise.promise();
  private final AtomicBoolean holding = new AtomicBoolean();
  private final AtomicInteger connections = new AtomicInteger();
  private final List<Long> arrived = new CopyOnWriteArrayList<>();

  BypassTest() {
    world.options.setMaxCommandBytes(LARGE);
    node.onAppend = request -> {
      arrived.add(request.prevLogIndex());
      return Future.succeededFuture(new AppendEntriesResponse(request.term(), true, request.prevLogIndex(), 0, 0));
    };
  }

  @AfterEach
  void close() {
    world.close();
  }

  private Peer behindTheLink() {
    int port = world.serve(node).actualPort();
    NetClient client = world.vertx.createNetClient();
    return world.peer(world.serveRaw(near -> {
      connections.incrementAndGet();
      near.pause();
      client.connect(port, HttpWorld.LOOPBACK).onSuccess(far -> {
        AtomicInteger carried = new AtomicInteger();
        far.handler(near::write);
        near.handler(piece -> {
          far.write(piece);
          if (carried.addAndGet(piece.length()) > 20_000 && !passes.future().isComplete()) {
            near.pause();
            holding.set(true);
            passes.future().onSuccess(now -> near.resume());
          }
        }).resume();
      });
    }).actualPort());
  }

  private static AppendEntries append(long after, int bytes) {
    return new AppendEntries("c1", new ServerId("b", 1), 1, new ServerId("a", 1), after, 1, bytes == 0 ? List.of()
      : List.of(new LogEntry(after + 1, 1, EntryType.COMMAND, Buffer.buffer(new byte[bytes]))), 0, false, 1);
  }

  @Test
  void heartbeatsVotesAndSmallCommandsOvertakeEntriesButWhatFollowsThemDoesNot() {
    Peer peer = behindTheLink();
    Future<?> entries = peer.appendEntries(append(7, LARGE));
    Future<?> following = peer.appendEntries(append(8, 0));
    await(peer.appendEntries(append(6, 0)));
    await(peer.requestVote(HttpWorld.vote(1)));
    await(peer.command(HttpWorld.command("x")));
    assertFalse(entries.isComplete());
    passes.complete();
    await(following);
    assertEquals(List.of(6L, 7L, 8L), arrived);
  }

  @Test
  void aReadOvertakesALargeForwardedCommand() {
    Peer peer = behindTheLink();
    Future<?> large = peer.command(HttpWorld.command("x".repeat(LARGE)));
    await(peer.command(new CommandRequest("c1", CommandRequest.Kind.READ_INDEX, Buffer.buffer(), 0)));
    assertFalse(large.isComplete());
  }

  @Test
  void smallEntriesNeedNoSecondConnection() {
    Peer peer = behindTheLink();
    peer.appendEntries(append(7, 1000));
    await(peer.appendEntries(append(7, 0)));
    assertEquals(1, connections.get());
  }

  @Test
  @Tag("full")
  void aLargeMessageOutlastsTheSilenceAfterWhichASmallOneIsGivenUp() {
    world.options.setMaxElectionTimeout(1_000).setRequestTimeout(100);
    Peer peer = behindTheLink();
    // on a busy machine, a stream may not open within this election timeout: so both requests are retried until sent
    AtomicReference<Future<?>> entries = new AtomicReference<>(peer.appendEntries(append(7, LARGE)));
    until("the link holds the large message", () -> {
      if (entries.get().failed() && !holding.get()) {
        entries.set(peer.appendEntries(append(7, LARGE)));
      }
      return holding.get();
    });
    AtomicBoolean voteArrived = new AtomicBoolean();
    node.onVote = request -> Future.future(never -> voteArrived.set(true));
    Peer direct = world.peer(world.serve(node).actualPort());
    until("a small message has arrived and timed out", () -> {
      HttpWorld.awaitFailure(direct.requestVote(HttpWorld.vote(1)));
      return voteArrived.get();
    });
    passes.complete();
    await(entries.get());
  }

  @Test
  void oneGroupDoesNotWaitForTheOrderOfAnother() {
    PendingRequestOrdering backlog = new PendingRequestOrdering();
    PendingCall<?, ?> entries = new PendingCall<>("busy", RaftCall.APPEND_ENTRIES, append(7, LARGE));
    backlog.begin(entries);
    backlog.begin(new PendingCall<>("busy", RaftCall.COMMAND, HttpWorld.command("x")));
    assertTrue(backlog.isCongested());
    for (String group : List.of("busy", "quiet")) {
      boolean other = group.equals("quiet");
      assertEquals(other, backlog.mayOvertake(new PendingCall<>(group, RaftCall.APPEND_ENTRIES, append(8, 0))));
      assertEquals(other, backlog.mayOvertake(new PendingCall<>(group, RaftCall.COMMAND, HttpWorld.command("y"))));
    }
    assertTrue(backlog.mayOvertake(new PendingCall<>(Frames.NO_GROUP, RaftCall.PULSE, 0L)));
    backlog.end(entries);
    assertFalse(backlog.isCongested());
  }
}
