package io.rafty.vertx.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.RaftEndpoint;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The peers of this library pass {@link PeerConformance}. */
class BuiltInPeersTest {

  private static final RequestVote VOTE = PeerConformanceMessages.votes().get(0);

  /** Fails when a message gets a field that {@link PeerConformance} does not vary. */
  @Test
  void theKitVariesEveryFieldOfEveryMessage() throws ReflectiveOperationException {
    Map<Class<?>, List<Object>> byType = PeerConformance.allMessages().collect(Collectors.groupingBy(Object::getClass));
    assertEquals(10, byType.size());
    for (Map.Entry<Class<?>, List<Object>> messages : byType.entrySet()) {
      for (RecordComponent field : messages.getKey().getRecordComponents()) {
        Set<Object> values = new HashSet<>();
        for (Object message : messages.getValue()) {
          values.add(field.getAccessor().invoke(message));
        }
        assertTrue(values.size() > 1, messages.getKey().getSimpleName() + "." + field.getName() + " has one value");
      }
    }
  }

  @Test
  void theKitNamesAFieldThatATransportDrops() {
    PeerConformance kit = new InProcess() {
      @Override
      protected Peer connect(RaftEndpoint endpoint) {
        return super.connect((RaftEndpoint) Proxy.newProxyInstance(getClass().getClassLoader(),
          new Class<?>[] {RaftEndpoint.class}, (proxy, method, arguments) -> {
            RequestVote sent = (RequestVote) arguments[0];
            return endpoint.requestVote(new RequestVote(sent.clusterId(), sent.to(), sent.term(), sent.candidateId(),
              sent.lastLogIndex(), sent.lastLogTerm(), sent.preVote()));
          }));
      }
    };
    assertEquals("the transport has changed RequestVote.leadershipTransfer from true to false",
      assertThrows(AssertionError.class, kit::requestVoteKeepsEveryField).getMessage());
  }

  @Nested
  class InProcess extends PeerConformance {

    @Override
    protected Peer connect(RaftEndpoint endpoint) {
      return InProcessPeers.create().register("a", endpoint).connect("a");
    }

    @Override
    protected Peer connectToStoppedServer() {
      return InProcessPeers.create().connect("a");
    }
  }

  @Nested
  class OverBytes extends PeerConformance {

    @Override
    protected Peer connect(RaftEndpoint endpoint) {
      return WireCodec.peer(WireCodec.handler(endpoint));
    }

    @Override
    protected Peer connectToStoppedServer() {
      return WireCodec.peer(request -> Future.failedFuture("connection refused"));
    }

    @Test
    void aGarbledRequestIsRejectedAsMalformed() {
      Function<Buffer, Future<Buffer>> handler = WireCodec.handler(InProcessPeers.create().connect("a"));
      for (Function<Buffer, Buffer> garble : List.<Function<Buffer, Buffer>>of(request -> Buffer.buffer(),
        request -> request.getBuffer(0, 9), request -> Buffer.buffer(request.toString()))) {
        Throwable failure = WireCodec.peer(garble.andThen(handler)).requestVote(VOTE).cause();
        assertEquals(RejectedException.Reason.MALFORMED, assertInstanceOf(RejectedException.class, failure).reason());
      }
    }

    @Test
    void aFunctionWithoutAValidResponseFailsTheRequest() {
      for (Function<Buffer, Future<Buffer>> send : List.<Function<Buffer, Future<Buffer>>>of(request -> null,
        request -> Future.succeededFuture(), request -> Future.succeededFuture(Buffer.buffer("<h1>Not Found</h1>")),
        Future::succeededFuture, request -> {
          throw new IllegalStateException("planted");
        })) {
        assertTrue(WireCodec.peer(send).requestVote(VOTE).failed());
      }
    }

    @Test
    void theConnectionsAreClosedOnce() {
      AtomicInteger closed = new AtomicInteger();
      Peer peer = WireCodec.peer(Future::succeededFuture, () -> Future.succeededFuture(closed.incrementAndGet())
        .mapEmpty());
      assertTrue(peer.close().succeeded() && peer.close().succeeded());
      assertEquals(1, closed.get());
    }
  }

  @Nested
  class OverHttp extends PeerConformance {

    private final Vertx vertx = Vertx.vertx();
    private final RaftOptions options = new RaftOptions().setNodeId("a").setMaxElectionTimeout(Waiting.HANGS)
      .setSecurity(new SecurityOptions().setInsecure(true));
    private final HttpPeers peers = HttpPeers.create(vertx, options);

    private HttpServer serve(RaftEndpoint endpoint) {
      RaftNode stub = RaftNode.create(vertx, options, InMemoryLog.create(), SnapshotStore.none(),
        (index, command) -> Future.succeededFuture(command), peers);
      RaftNode node = (RaftNode) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RaftNode.class},
        (proxy, method, arguments) -> method.getName().equals("endpoint") ? endpoint : method.invoke(stub, arguments));
      return Waiting.await(vertx.createHttpServer().requestHandler(RaftRouter.create(vertx, node, options).router())
        .listen(0, "127.0.0.1"));
    }

    @Override
    protected Peer connect(RaftEndpoint endpoint) {
      return peers.connect("127.0.0.1:" + serve(endpoint).actualPort());
    }

    @Override
    protected Peer connectToStoppedServer() {
      // holds the port, so that no other test gets it, and drops each connection
      return peers.connect("127.0.0.1:" + Waiting.await(vertx.createNetServer().connectHandler(socket -> socket.close())
        .listen(0, "127.0.0.1")).actualPort());
    }

    @AfterEach
    void closeVertx() {
      Waiting.await(vertx.close());
    }
  }
}
