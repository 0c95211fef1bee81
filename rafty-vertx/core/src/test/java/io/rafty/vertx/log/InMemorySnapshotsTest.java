package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class InMemorySnapshotsTest extends SnapshotStoreConformance {

  @Override
  protected SnapshotStore create() {
    return InMemorySnapshots.create();
  }

  @Override
  protected SnapshotStore again(SnapshotStore closed) {
    return closed;
  }

  /** With a node, since whatever copies a chunk on its way to the store doubles the heap that shared data needs. */
  @Test
  void aReproducibleChunkIsNotKeptButMadeAgainWhenItIsRead() throws Exception {
    AtomicInteger made = new AtomicInteger();
    StateMachine machine = new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture();
      }

      @Override
      public Future<Optional<ChunkSource>> snapshot() {
        return Future.succeededFuture(Optional.of(ChunkSource.of(InMemorySnapshots.reproducible(() -> {
          made.incrementAndGet();
          return Buffer.buffer("the state").getBytes();
        }))));
      }
    };
    Vertx vertx = Vertx.vertx();
    try {
      RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("a").setAddress("a")
        .setRequestTimeout(Waiting.HANGS), InMemoryLog.create(), create(), machine, InProcessPeers.create());
      await(node.start());
      SnapshotStore.Reader reader = await(node.snapshot());
      assertEquals(1, made.get());

      assertEquals("the s", await(reader.read(reader.size() - 9, 5)).toString());
      assertEquals("tate", await(reader.read(reader.size() - 4, 100)).toString());
      assertEquals(2, made.get());
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void aPartOrACopyOfAReproducibleChunkIsAnOrdinaryOne() {
    Buffer chunk = InMemorySnapshots.reproducible(() -> new byte[] {1, 2, 3});

    assertTrue(RecreatableSnapshotChunk.sourceOf(chunk).isPresent());
    assertEquals(Optional.empty(), RecreatableSnapshotChunk.sourceOf(chunk.slice(1, 3)));
    assertEquals(Optional.empty(), RecreatableSnapshotChunk.sourceOf(Buffer.buffer(chunk.getBytes())));
    assertThrows(UnsupportedOperationException.class, () -> chunk.setByte(0, (byte) 9));
  }
}
