package io.rafty.vertx.scenario.commands;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many threads call a real node on Vert.x at once: its state changes on a single thread. */
class DeparturesThreadsTest {

  private static final int THREADS = 8;
  private static final int TERMS = 200;
  private static final List<String> CANDIDATES = List.of("b", "c", "d", "e");

  private final Vertx vertx = Vertx.vertx();
  private final ExecutorService callers = Executors.newFixedThreadPool(THREADS);

  private record Vote(String candidate, RequestVoteResponse response) {
  }

  @AfterEach
  void close() {
    callers.shutdownNow();
    await(vertx.close());
  }

  @Test
  @Tag("full")
  void d15_concurrentVoteRequestsGetOneVotePerTerm() {
    WatchedLog log = new WatchedLog(logOfFive());
    RaftNode node = node(log);
    await(node.start());
    for (long term = 2; term < 2 + TERMS; term++) {
      List<Future<Vote>> votes = new ArrayList<>();
      for (String candidate : CANDIDATES) {
        votes.add(ask(node, term, candidate));
        votes.add(ask(node, term, candidate));
      }
      await(Future.all(votes));
      List<String> granted = votes.stream().map(Future::result).filter(vote -> vote.response().voteGranted())
        .map(Vote::candidate).toList();
      assertEquals(2, granted.size(), () -> "one candidate gets the vote, both times that it asks: " + granted);
      assertEquals(granted.get(0), granted.get(1));
    }
    assertEquals(TERMS + 1, node.state().term());
    assertEquals(1, log.threads.size(), () -> "the log was written from " + log.threads);
    await(node.stop());
  }

  private Future<Vote> ask(RaftNode node, long term, String candidate) {
    RequestVote request = new RequestVote("c1", new ServerId("a", 1), term, new ServerId(candidate, 1), 1, 1, false);
    Promise<Vote> answer = Promise.promise();
    callers.execute(() -> node.endpoint().requestVote(request)
      .map(response -> new Vote(candidate, response)).onComplete(answer));
    return answer.future();
  }

  @Test
  @Tag("full")
  void d15_theNodeWorksOnItsOwnThreadForAllCallers() {
    WatchedLog log = new WatchedLog(logOfFive());
    Set<String> forwarding = new ConcurrentSkipListSet<>();
    InProcessPeers peers = InProcessPeers.create();
    RaftNode leader = node(new WatchedLog(logOfFive()), peers);
    await(leader.start());
    RaftNode node = node(log, watched(peers, forwarding));
    peers.register("b", leader);
    await(node.start());
    await(node.endpoint().appendEntries(new AppendEntries("c1", new ServerId("a", 1), 2, new ServerId("b", 1), 1, 1,
      List.of(), 1)));
    List<Future<Buffer>> requests = new ArrayList<>();
    for (int i = 0; i < 10 * THREADS; i++) {
      Promise<Buffer> answer = Promise.promise();
      callers.execute(() -> node.request(Buffer.buffer("x")).onComplete(answer));
      requests.add(answer.future());
    }
    await(Future.join(requests).transform(end -> Future.succeededFuture()));
    assertEquals(1, forwarding.size(), () -> "requests were forwarded from " + forwarding);
    assertEquals(log.threads, forwarding);
  }

  private static PeersProvider watched(PeersProvider peers, Set<String> threads) {
    return new PeersProvider() {
      @Override
      public Future<List<String>> addresses() {
        return peers.addresses();
      }

      @Override
      public Peer connect(String address) {
        return new WatchedPeer(peers.connect(address), threads);
      }
    };
  }

  @Test
  void d32_aRequestBeforeTheStartIsRejected() {
    RaftNode node = node(logOfFive());
    Throwable cause = awaitFailure(node.request(Buffer.buffer("x")));
    assertEquals(Reason.STOPPED, assertInstanceOf(RejectedException.class, cause).reason());
  }

  @Test
  void d32_aRequestAfterTheStopIsRejected() {
    RaftNode node = node(logOfFive());
    await(node.start());
    await(node.stop());
    Throwable cause = awaitFailure(node.request(Buffer.buffer("x")));
    assertEquals(Reason.STOPPED, assertInstanceOf(RejectedException.class, cause).reason());
    assertTrue(cause.getMessage().contains("the node was stopped"), cause.getMessage());
  }

  /** Its timeouts are so long that it never campaigns during the test. */
  private RaftNode node(Log log) {
    return node(log, InProcessPeers.create());
  }

  private RaftNode node(Log log, PeersProvider peers) {
    RaftOptions options = new RaftOptions().setNodeId("a").setAddress("a")
      .setMinElectionTimeout(600_000).setMaxElectionTimeout(900_000);
    return RaftNode.create(vertx, options, log, SnapshotStore.none(),
      (index, command) -> Future.succeededFuture(command), peers);
  }

  private static Log logOfFive() {
    Configuration five = new Configuration("c1", List.of("a", "b", "c", "d", "e").stream()
      .map(id -> new Member(id, id, MemberRole.VOTER).in(1)).toList());
    InMemoryLog log = InMemoryLog.create();
    await(log.open());
    await(log.append(new HardState(new ServerId("a", 1), "c1", 1, ServerId.NONE),
      List.of(new LogEntry(1, 1, EntryType.CONFIGURATION, five.toBuffer()))));
    await(log.close());
    return log;
  }

  private static Throwable awaitFailure(Future<?> future) {
    return await(future.transform(end -> end.failed()
      ? Future.succeededFuture(end.cause())
      : Future.failedFuture(new AssertionError("succeeded with " + end.result()))));
  }

  /** Records which threads write to it. */
  private static final class WatchedLog extends ForwardingLog {

    private final Set<String> threads = new ConcurrentSkipListSet<>();

    WatchedLog(Log log) {
      super(log);
    }

    @Override
    public Future<Void> append(HardState hardState, List<LogEntry> entries) {
      threads.add(Thread.currentThread().getName());
      return super.append(hardState, entries);
    }

    @Override
    public Future<Void> compact(long index, long term) {
      threads.add(Thread.currentThread().getName());
      return super.compact(index, term);
    }
  }

  /** Records which threads forward commands. */
  private record WatchedPeer(Peer peer, Set<String> threads) implements Peer, PeerRequestAdapter {

    @Override
    public Future<CommandResponse> command(CommandRequest request) {
      threads.add(Thread.currentThread().getName());
      return peer.command(request);
    }

    @Override
    public <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request) {
      return kind.method().apply(peer, request);
    }

    @Override
    public Future<Void> close() {
      return peer.close();
    }
  }
}
