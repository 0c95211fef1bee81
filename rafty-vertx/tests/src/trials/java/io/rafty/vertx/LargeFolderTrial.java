package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a folder with a file that is larger than the heap, and whose size does not fit into an {@code int}. */
class LargeFolderTrial {

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aFileOfMoreThanTwoGibibytesArrives(@TempDir Path source, @TempDir Path server) throws IOException {
    try (RandomAccessFile large = new RandomAccessFile(source.resolve("large").toFile(), "rw")) {
      for (long at = 0; at < 2_200_000_000L; at += 99_999_989) {
        large.seek(at);
        large.writeLong(at);
      }
    }
    Files.writeString(source.resolve("small"), "after it");
    ChunkSource.ofFolder(vertx, source).toFolder(vertx, server.resolve("db")).await();
    assertEquals(-1, Files.mismatch(source.resolve("large"), server.resolve("db/large")));
    assertEquals("after it", Files.readString(server.resolve("db/small")));
  }
}
