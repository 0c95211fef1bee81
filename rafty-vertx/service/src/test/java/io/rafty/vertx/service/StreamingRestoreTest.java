package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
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

  private static Replica<Stock> filled(int items) {
    ScriptedService<Stock, Void> service = ScriptedService.of(Stock.class);
    service.run(stock -> IntStream.range(0, items).forEach(number -> stock.items.add(new Item(number))));
    return service.leader;
  }

  private Replica<Stock> restoredOnContext(ChunkSource chunks) {
    Replica<Stock> empty = ScriptedService.of(Stock.class).leader;
    Future.<Void>future(done -> vertx.runOnContext(now -> empty.machine.restore(1, chunks).onComplete(done))).await();
    return empty;
  }

  @Test
  void aStateOfManyChunksSurvivesItsWayOverAnotherThread() {
    Replica<Stock> full = filled(20_000);
    Buffer expected = full.snapshot();
    assertEquals(expected, restoredOnContext(full.beginSnapshot()).snapshot());
  }

  @Test
  void aServiceParsesItsSnapshotWhileItReads() {
    Buffer snapshot = filled(ITEMS).snapshot();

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
    restoredOnContext(chunks);

    assertEquals(ITEMS, CREATED.get());
    assertTrue(createdAtLastChunk.get() > ITEMS / 2, createdAtLastChunk::toString);
  }
}
