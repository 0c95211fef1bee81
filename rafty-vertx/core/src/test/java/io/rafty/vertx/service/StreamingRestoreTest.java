package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A node measures the progress of a restore by the chunks that were read. A service must therefore not read the whole
 * snapshot before it begins to parse.
 */
class StreamingRestoreTest {

  private static final int ITEMS = 1_000;
  private static final int CHUNK_BYTES = 100;
  private static final AtomicInteger CREATED = new AtomicInteger();

  record Item(int number) {
    Item {
      CREATED.incrementAndGet();
    }
  }

  record Stock(List<Item> items) {
  }

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  @SuppressWarnings("deprecation") // Service.of stays supported
  void aReplayingServiceParsesItsSnapshotWhileItReads() {
    Service<Stock, Void> service = Service.of("stock", Stock.class);
    ReplayingServiceStateMachine<Stock, Void> full = new ReplayingServiceStateMachine<>(service);
    for (int i = 0; i < ITEMS; i++) {
      ((Stock) full.state()).items.add(new Item(i));
    }
    Buffer snapshot = Buffer.buffer();
    full.snapshot().compose(chunks -> chunks.orElseThrow().forEach(snapshot::appendBuffer)).await();

    CREATED.set(0);
    AtomicInteger offset = new AtomicInteger();
    AtomicInteger createdAtLastChunk = new AtomicInteger();
    ChunkSource chunks = () -> {
      int from = offset.getAndAdd(CHUNK_BYTES);
      if (from >= snapshot.length()) {
        return Future.succeededFuture(Optional.empty());
      }
      createdAtLastChunk.set(CREATED.get());
      return Future.succeededFuture(
        Optional.of(snapshot.getBuffer(from, Math.min(from + CHUNK_BYTES, snapshot.length()))));
    };
    StateMachine empty = service.newMachine();
    Future.<Void>future(done -> vertx.runOnContext(now -> empty.restore(1, chunks).onComplete(done))).await();

    assertEquals(ITEMS, CREATED.get());
    assertTrue(createdAtLastChunk.get() > ITEMS / 2, createdAtLastChunk::toString);
  }
}
