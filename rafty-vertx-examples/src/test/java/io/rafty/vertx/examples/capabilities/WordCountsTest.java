package io.rafty.vertx.examples.capabilities;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Waiting;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state machine that the manual shows. */
class WordCountsTest {

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void aReadSeesTheCommand(@TempDir Path folder) throws IOException {
    RaftOptions options = new RaftOptions().setNodeId("a").setPort(FreePorts.take(1).get(0))
      .setDataFolder(folder.toString()).setRequestTimeout(Waiting.HANGS);
    assertEquals("1", await(WordCounts.countAndRead(vertx, options)).toString());
  }

  @Test
  void aLongWordIsRejected() {
    assertThrows(CommandFailedException.class, () -> new WordCounts(vertx).apply(1, Buffer.buffer("x".repeat(101))));
  }

  @Test
  void aSnapshotIgnoresLaterCommandsAndMayArriveInOtherChunks() {
    List<Buffer> words = IntStream.range(0, 20_000).mapToObj(number -> Buffer.buffer("wört\n" + number)).toList();
    WordCounts original = new WordCounts(vertx);
    words.forEach(word -> original.apply(1, word));

    ChunkSource snapshot = await(original.snapshot()).orElseThrow();
    words.forEach(word -> original.apply(2, word));
    List<Buffer> halves = new ArrayList<>();
    await(snapshot.forEach(chunk -> halves.addAll(List.of(chunk.getBuffer(0, 4), chunk.getBuffer(4, chunk.length())))));
    WordCounts restored = new WordCounts(vertx);
    Iterator<Buffer> rest = halves.iterator();
    await(restored.restore(1,
      () -> Future.succeededFuture(rest.hasNext() ? Optional.of(rest.next()) : Optional.empty())));

    assertTrue(halves.size() > 2);
    words.forEach(word -> assertEquals("1", restored.query(word).result().toString()));
  }
}
