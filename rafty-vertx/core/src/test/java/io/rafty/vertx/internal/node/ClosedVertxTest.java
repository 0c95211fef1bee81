package io.rafty.vertx.internal.node;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

class ClosedVertxTest {

  /** A closed Vert.x refuses tasks with an exception. */
  @Test
  void aRequestIsRefusedAndNothingIsThrown() {
    Vertx vertx = Vertx.vertx();
    RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("a").setAddress("a"), InMemoryLog.create(),
      SnapshotStore.none(), (StateMachine) (index, command) -> Future.succeededFuture(command),
      InProcessPeers.create());
    await(node.start());
    await(vertx.close());
    Future<Buffer> request = node.request(Buffer.buffer("x"));
    assertTrue(request.failed(), "it waits for ever");
    assertEquals(RejectedException.Reason.STOPPED,
      assertInstanceOf(RejectedException.class, request.cause()).reason());
  }
}
