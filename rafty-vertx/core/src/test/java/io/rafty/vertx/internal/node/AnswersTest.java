package io.rafty.vertx.internal.node;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;

/** Where, and whether, callers get their answers. */
class AnswersTest {

  private static final Buffer X = Buffer.buffer("x");

  private static RaftNode node(Vertx vertx, Log log, StateMachine machine) {
    return RaftNode.create(vertx, new RaftOptions().setNodeId("a").setAddress("a").setRequestTimeout(Waiting.HANGS),
      log, SnapshotStore.none(), machine, InProcessPeers.create());
  }

  private static StateMachine indexes() {
    return new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture(Buffer.buffer().appendLong(index));
      }

      @Override
      public Future<Buffer> query(Buffer query) {
        return Future.succeededFuture(query);
      }
    };
  }

  @Test
  void aFutureCanBeUsedAfterTheNodesVertxWasClosed() {
    Vertx vertx = Vertx.vertx();
    RaftNode node = node(vertx, InMemoryLog.create(), indexes());
    await(node.start());
    Future<Void> stopped = node.stop();
    await(stopped);
    await(vertx.close());
    assertDoesNotThrow(() -> stopped.onComplete(end -> { }));
  }

  /** The log is closed by a thread of its own, and takes longer than Vert.x. */
  @Test
  void theEndIsReportedAlthoughTheNodesVertxIsClosed() {
    Vertx vertx = Vertx.vertx();
    Promise<Void> closed = Promise.promise();
    RaftNode node = node(vertx, new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<Void> close() {
        return closed.future();
      }
    }, indexes());
    await(node.start());
    Future<Void> ended = node.ended();
    await(vertx.close());
    closed.complete();
    await(ended);
  }

  private static final class Home extends VerticleBase {

    private RaftNode node;
    private ContextInternal web;

    private Context own() {
      return context;
    }

    @Override
    public Future<?> start() {
      node = node(vertx, InMemoryLog.create(), indexes());
      // vertx-web handles each request on such a context
      web = ((ContextInternal) context).duplicate();
      return node.start();
    }
  }

  /** The handler of a route that runs on the event loop of the node. */
  @Test
  void aHandlerRunsAfterTheTurnOfTheNode() {
    Vertx vertx = Vertx.vertx();
    Home home = new Home();
    await(vertx.deployVerticle(home));
    Promise<Long> behind = Promise.promise();
    home.web.runOnContext(run -> home.node.request(X).onSuccess(
      index -> behind.complete(index.getLong(0) - home.node.state().lastApplied())));
    try {
      assertEquals(0, await(behind.future()), "entries that the node has answered, but does not know as applied");
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void anExceptionOfAHandlerForTheEndIsReported() {
    Vertx vertx = Vertx.vertx();
    RaftNode node = node(vertx, InMemoryLog.create(), indexes());
    await(node.start());
    Context caller = vertx.getOrCreateContext();
    Promise<Throwable> reported = Promise.promise();
    caller.exceptionHandler(reported::tryComplete);
    caller.runOnContext(run -> node.ended().onComplete(end -> {
      throw new IllegalStateException("a mistake in the application");
    }));
    caller.runOnContext(run -> node.stop());
    try {
      assertEquals("a mistake in the application", await(reported.future()).getMessage());
    } finally {
      await(vertx.close());
    }
  }

  /** On a virtual thread, handlers may wait for another answer of the node. */
  @Test
  @EnabledForJreRange(min = JRE.JAVA_21)
  void aHandlerThatWaitsOnAVirtualThreadDoesNotStopTheNode() {
    Vertx vertx = Vertx.vertx();
    Home home = new Home();
    await(vertx.deployVerticle(home, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    for (Context caller : List.of(home.web, home.own())) {
      Promise<Buffer> read = Promise.promise();
      caller.runOnContext(run -> home.node.request(X).onSuccess(index -> read.complete(home.node.read(X).await())));
      assertEquals(X, await(read.future()));
    }
    await(vertx.close());
  }
}
