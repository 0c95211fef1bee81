package io.rafty.vertx.cluster.internal.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.PassingTime;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PacedSnapshotChunksTest {

  @Test
  void aLargeSnapshotIsReadInSlices() {
    PassingTime time = new PassingTime();
    Iterator<Buffer> chunks = Collections.nCopies(5, Buffer.buffer(new byte[BulkWork.BYTES_PER_PASS / 2]))
      .iterator();
    ChunkSource atOnce = () -> Future.succeededFuture(chunks.hasNext() ? Optional.of(chunks.next()) : Optional.empty());
    List<Long> readAt = new ArrayList<>();

    Future<Void> read = new PacedSnapshotChunks(atOnce, time).forEach(chunk -> readAt.add(time.now()));
    time.pass(2);

    assertTrue(read.succeeded());
    assertEquals(List.of(0L, 0L, 1L, 1L, 2L), readAt);
  }
}
