package io.rafty.vertx.scenario;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The caller that starts a node always learns the outcome. */
class StartTest {

  /** A state machine whose start takes until {@code lastApplied} completes. */
  private record Opening(Future<Long> lastApplied) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(command);
    }
  }

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stopVertx() throws Exception {
    await(vertx.close());
  }

  private RaftNode node(Future<Long> lastApplied) {
    return RaftNode.create(vertx, new RaftOptions().setNodeId("1").setAddress("1"), InMemoryLog.create(),
      SnapshotStore.none(), new Opening(lastApplied), InProcessPeers.create());
  }

  @Test
  void theStartFailsIfTheNodeIsStoppedMeanwhile() throws Exception {
    RaftNode node = node(Promise.<Long>promise().future());
    Future<Void> started = node.start();
    await(node.stop());
    assertEquals(RejectedException.Reason.STOPPED,
      assertThrows(RejectedException.class, () -> await(started)).reason());
  }
}
