package io.rafty.vertx.internal.node.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.admission.UrgentInboxReserve;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests reach a node from any thread. */
class NodeThreadInboxTest {

  private static final int LARGE = 1 << 20;

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final List<String> applied = new ArrayList<>();
  private final List<Buffer> kept = new ArrayList<>();
  private final Promise<Void> released = Promise.promise();
  private RaftNode node;

  @BeforeEach
  void start() {
    node = Future.<RaftNode>future(created -> context.runOnContext(own -> created.complete(RaftNode.create(vertx,
      new RaftOptions().setNodeId("a").setAddress("a").setMaxPendingBytes(2 * LARGE).setRequestTimeout(300_000),
      InMemoryLog.create(), SnapshotStore.none(), new Echo(), InProcessPeers.create())))).await();
    node.start().await();
    node.request(Buffer.buffer("first")).await();
    applied.clear();
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void eachThreadsCommandsAreAppliedInItsOrderAndAnswered() {
    List<CompletableFuture<List<Future<Buffer>>>> callers = IntStream.range(0, 4).mapToObj(caller ->
      CompletableFuture.supplyAsync(() -> commands(caller).stream().map(Buffer::buffer).map(node::request).toList(),
        task -> new Thread(task).start())).toList();
    for (int caller = 0; caller < callers.size(); caller++) {
      assertEquals(commands(caller), callers.get(caller).join().stream().map(each -> each.await().toString()).toList());
    }
    for (int caller = 0; caller < callers.size(); caller++) {
      String own = caller + " ";
      assertEquals(commands(caller), applied.stream().filter(command -> command.startsWith(own)).toList());
    }
  }

  /** An HTTP handler runs on the node's thread too, but on a duplicate of its context. */
  @Test
  void onlyAnUrgentCommandFromTheNodesContextOvertakesACommandInTheInbox() {
    Future.future(done -> context.runOnContext(start -> {
      ((ContextInternal) context).duplicate().dispatch(() -> node.request(Buffer.buffer("started")));
      Future.all(node.request(Buffer.buffer("done")), node.request(Buffer.buffer("urgent"))).<Object>mapEmpty()
        .onComplete(done);
    })).await();
    assertEquals(List.of("urgent", "started", "done"), applied);
  }

  private static List<String> commands(int caller) {
    return IntStream.range(0, 5_000).mapToObj(number -> caller + " " + number).toList();
  }

  @Test
  void aCallerOnTheNodesThreadMayReuseItsBufferAtOnce() {
    Promise<Object> done = Promise.promise();
    context.runOnContext(start -> {
      Buffer reused = Buffer.buffer("one");
      Future.all(node.request(reused), node.request("key", reused.setString(0, "two")),
        node.request(reused.setString(0, "six"))).<Object>mapEmpty().onComplete(done);
      reused.setString(0, "ten");
    });
    done.future().await();
    assertEquals(List.of("one", "two", "six"), applied);
  }

  @Test
  void aCallerOnAnotherThreadMayReuseItsBufferWhileTheNodeIsBusy() {
    CompletableFuture<Void> busy = new CompletableFuture<>();
    context.runOnContext(hold -> busy.join());
    Buffer reused = Buffer.buffer("one");
    List<Future<Buffer>> answers = List.of(node.request(reused), node.request("a", reused.setString(0, "two")),
      node.request("b", 0, reused.setString(0, "six")), node.read(reused.setString(0, "who")),
      node.readStale(reused.setString(0, "why"), Long.MAX_VALUE), node.readLocal(reused.setString(0, "how")));
    reused.setString(0, "ten");
    busy.complete(null);
    assertEquals(List.of("one", "two", "six", "who", "why", "how"),
      answers.stream().map(answer -> answer.await().toString()).toList());
  }

  @Test
  void aBurstAtABusyNodeIsCopiedOnlyUpToTheLimit() {
    CompletableFuture<Void> busy = new CompletableFuture<>();
    context.runOnContext(hold -> busy.join());
    Buffer large = Buffer.buffer(new byte[LARGE]);
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = threads.getCurrentThreadAllocatedBytes();
    List<Future<Buffer>> burst = Stream.generate(() -> node.request(large)).limit(100).toList();
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    busy.complete(null);
    assertTrue(allocated < 10 * LARGE, allocated + " bytes were allocated");
    Future.join(burst).otherwiseEmpty().await();
    assertEquals(2, applied.size());
    burst.subList(2, burst.size()).forEach(answer -> assertEquals(RejectedException.Reason.OVERLOADED,
      assertInstanceOf(RejectedException.class, answer.cause()).reason()));
    assertEquals(large, node.request(large).await());
  }

  @Test
  @Tag("full")
  void aFloodIsRejectedOnItsOwnThreadAndLeavesRoomForOtherThreads() {
    LongAdder measured = new LongAdder();
    node.measure(new RaftMeasurements() {
      @Override
      public void requestEnded(RequestKind kind, Outcome outcome, long nanos) {
        measured.increment();
      }
    });
    CompletableFuture<Void> busy = new CompletableFuture<>();
    context.runOnContext(hold -> busy.join());
    int admitted = new RaftOptions().getMaxPendingRequests() + UrgentInboxReserve.REQUESTS_PER_THREAD;
    List<Future<Buffer>> flood = Stream.generate(() -> node.request(Buffer.buffer("x"))).limit(admitted + 100).toList();
    long rejectedAtOnce = flood.stream().filter(Future::failed).count();
    Future<Buffer> urgent = CompletableFuture.supplyAsync(() -> node.request(Buffer.buffer("urgent")),
      task -> new Thread(task).start()).join();
    busy.complete(null);

    assertEquals(100, rejectedAtOnce);
    assertEquals("urgent", urgent.await().toString());
    Future.join(flood).otherwiseEmpty().await();
    assertEquals(flood.size() + 1, measured.sum());
  }

  @Test
  @Tag("full")
  void aCommandThatTheStateKeepsHoldsNoOthersInMemory() {
    Future.future(done -> context.runOnContext(start -> Future.all(commands(0).stream().map(Buffer::buffer)
      .map(node::request).toList()).<Object>mapEmpty().onComplete(done))).await();
    assertEquals(1 + commands(0).size(), kept.size());
    kept.forEach(command -> assertEquals(command.length(), ArrayBackedBuffer.of(command).array().length));
  }

  @Test
  void anAnswerReturnsToTheCallersContext() {
    Promise<List<Context>> contexts = Promise.promise();
    vertx.deployVerticle(own -> node.request(Buffer.buffer("x"))
      .onSuccess(answer -> contexts.complete(List.of(own, Vertx.currentContext())))).await();
    assertSame(contexts.future().await().get(0), contexts.future().await().get(1));
  }

  @Test
  void aRequestDoesNotOvertakeAnEarlierCallOfAnotherKind() {
    CompletableFuture<Void> busy = new CompletableFuture<>();
    context.runOnContext(hold -> busy.join());
    // the node may apply a command between two queued calls, so this one stays open until it has been counted
    node.request(Buffer.buffer("held"));
    Future<NodeVitals> between = node.vitals();
    Future<Buffer> after = node.request(Buffer.buffer("after"));
    busy.complete(null);
    assertEquals(1, between.await().openRequests());
    context.runOnContext(release -> released.complete());
    after.await();
    assertEquals(List.of("held", "after"), applied);
  }

  @Test
  void everyRequestIsRejectedOnceVertxIsClosed() {
    vertx.close().await();
    for (int i = 0; i < 3; i++) {
      Throwable why = node.request(Buffer.buffer("late")).toCompletionStage().handle((result, failure) -> failure)
        .toCompletableFuture().join();
      assertEquals(RejectedException.Reason.STOPPED, assertInstanceOf(RejectedException.class, why).reason());
    }
  }

  private final class Echo implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      applied.add(command.toString());
      kept.add(command);
      return command.toString().equals("held") ? released.future().map(command) : Future.succeededFuture(command);
    }

    @Override
    public boolean isUrgent(Buffer command) {
      return command.toString().equals("urgent");
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(query);
    }
  }
}
