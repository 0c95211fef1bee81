package io.rafty.vertx.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.node.loop.LocalNode;
import io.rafty.vertx.spi.Log;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.System.Logger.Level;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailedNodeTest {

  /** An environment in which nothing can be logged, for lack of memory. */
  private static final class NoMemory extends PassingTime {

    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      if (level == Level.ERROR) {
        throw new OutOfMemoryError("no memory for a log line");
      }
    }
  }

  private static LocalNode failed(PassingTime time, Log log) {
    LocalNode node = LocalNode.create(time, new RaftOptions().setNodeId("a").setAddress("a"), log,
      InMemorySnapshots.create(), StateMachines.of((index, command) -> {
        throw new OutOfMemoryError("no memory for the command");
      }), InProcessPeers.create());
    node.start();
    time.pass(10_000);
    assertTrue(node.state().isLeader(), () -> "" + node.state());
    node.request(Buffer.buffer("large"));
    time.pass(1_000);
    assertFalse(node.state().running());
    return node;
  }

  /** Otherwise a node that is started next on the same folder would find it locked. */
  @Test
  void aFailedNodeHasStoppedOnceItsLogIsClosed() {
    Promise<Void> closed = Promise.promise();
    NoMemory time = new NoMemory();
    Future<Void> stopped = failed(time, new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<Void> close() {
        return closed.future();
      }
    }).stop();
    time.pass(1_000);
    assertFalse(stopped.isComplete());
    closed.complete();
    time.pass(1_000);
    assertTrue(stopped.succeeded());
  }

  /** Otherwise nothing would restart the server, and it would answer 503 until somebody looks. */
  @Test
  void aNodeThatCannotLogItsFailureStillReportsItsEnd() {
    assertTrue(failed(new NoMemory(), InMemoryLog.create()).ended().failed(), "the node's end is not reported");
  }
}
