package io.rafty.vertx.scenario;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A mistake in the application's code must not stop a server, since all servers run the same code, but is reported. */
class ApplicationMistakesTest {

  private static final Buffer COMMAND = Buffer.buffer("command");

  private static final class WithoutResults implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture();
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final Context home = vertx.getOrCreateContext();
  private RaftNode node;

  @BeforeEach
  void start() {
    node = await(on(home, () -> Future.succeededFuture(RaftNode.create(vertx, new RaftOptions().setNodeId("1")
      .setAddress("1"), InMemoryLog.create(), SnapshotStore.none(), new WithoutResults(), InProcessPeers.create()))));
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private interface Work<T> {

    Future<T> begin();
  }

  private static <T> Future<T> on(Context context, Work<T> work) {
    Promise<T> promise = Promise.promise();
    context.runOnContext(run -> work.begin().onComplete(promise));
    return promise.future();
  }

  @Test
  void aHandlerThatThrowsDoesNotStopTheNodeOrTheOtherHandlers() {
    List<Boolean> heard = new ArrayList<>();
    node.onChange(state -> {
      throw new IllegalStateException("a mistake of the application");
    }).onChange(state -> heard.add(state.running())).onEvent(event -> {
      throw new IllegalStateException("another one");
    });
    await(node.start());
    await(node.request(COMMAND));
    await(node.stop());
    assertEquals(List.of(true, false), List.of(heard.get(0), heard.get(heard.size() - 1)));
  }

  @Test
  void aMissingCommandIsRefusedWhereItIsPassed() {
    await(node.start());
    assertThrows(NullPointerException.class, () -> node.request(null));
    assertThrows(NullPointerException.class, () -> node.request("key", null));
    assertThrows(NullPointerException.class, () -> node.read(null));
    assertThrows(NullPointerException.class, () -> node.readLocal(null));
    assertThrows(NullPointerException.class, () -> node.inspect(null));
    assertThrows(NullPointerException.class, () -> node.transferLeadership(null));
    await(node.request(COMMAND));
  }

  @Test
  void aStateMachineWithoutAResultGivesAnEmptyAnswer() {
    await(node.start());
    assertEquals(Buffer.buffer(), await(node.request(COMMAND)));
    assertEquals(Buffer.buffer(), await(node.read(COMMAND)));
  }

  /** Vert.x drops such exceptions if a Future has no context: the caller would never learn why nothing happens. */
  @Test
  void anExceptionInACallersHandlerIsReportedToItsContext() {
    await(node.start());
    for (Context caller : List.of(home, vertx.getOrCreateContext())) {
      Promise<Throwable> reported = Promise.promise();
      caller.exceptionHandler(reported::tryComplete);
      IllegalStateException mistake = new IllegalStateException("a mistake of the caller");
      on(caller, () -> node.request(COMMAND).onSuccess(result -> {
        throw mistake;
      }));
      assertEquals(mistake, await(reported.future()));
    }
    await(node.request(COMMAND));
    assertTrue(node.state().running());
  }
}
