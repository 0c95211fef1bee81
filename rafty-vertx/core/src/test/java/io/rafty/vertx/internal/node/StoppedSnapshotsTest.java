package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A node stops while its state machine, which answers on threads of its own, takes a snapshot. */
class StoppedSnapshotsTest {

  private final PassingTime time = new PassingTime();
  private final Promise<Optional<ChunkSource>> begun = Promise.promise();
  private final Promise<Optional<Buffer>> chunk = Promise.promise();
  private int asked;
  private int closed;

  private final ChunkSource source = new ChunkSource() {
    @Override
    public Future<Optional<Buffer>> next() {
      asked++;
      return chunk.future();
    }

    @Override
    public void close() {
      closed++;
    }
  };

  private LocalNode node() {
    LocalNode node = LocalNode.create(time, new RaftOptions().setNodeId("a").setAddress("a"), InMemoryLog.create(),
      InMemorySnapshots.create(), StateMachines.of(new StateMachine() {
        @Override
        public Future<Buffer> apply(long index, Buffer command) {
          return Future.succeededFuture(command);
        }

        @Override
        public Future<Optional<ChunkSource>> snapshot() {
          return begun.future();
        }
      }), InProcessPeers.create());
    node.start();
    time.pass(10_000);
    assertTrue(node.state().isLeader(), () -> "" + node.state());
    node.request(Buffer.buffer("x"));
    time.pass(1_000);
    node.snapshot();
    time.pass(1_000);
    return node;
  }

  @Test
  void aSnapshotThatBeginsAfterTheEndIsClosed() {
    LocalNode node = node();
    node.stop();
    time.pass(1_000);
    assertTrue(!node.state().running());
    begun.complete(Optional.of(source));
    time.pass(1_000);
    assertEquals(1, closed, "the state machine keeps its snapshot for ever");
  }

  @Test
  void aSourceIsNotClosedWhileItReads() {
    LocalNode node = node();
    begun.complete(Optional.of(source));
    time.pass(1_000);
    assertEquals(1, asked);
    node.stop();
    time.pass(1_000);
    assertEquals(0, closed, "the state machine still reads, on another thread");
    chunk.complete(Optional.empty());
    time.pass(1_000);
    assertEquals(1, closed);
  }
}
