package io.rafty.vertx.benchmarks.machine;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A parent process deletes the files that its killed child process has left behind. */
class ScratchTest {

  @Test
  void theFolderInMemoryIsDeletedWithTheOneOnDisk() throws IOException {
    Scratch scratch = Scratch.create();
    Path memory = scratch.inMemory().path();
    try (scratch) {
      Files.createFile(Files.createDirectories(memory).resolve("buffer"));
    }
    assertFalse(Files.exists(memory));
    assertFalse(Files.exists(scratch.path()));
  }
}
