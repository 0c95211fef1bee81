package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recording creates missing golden files, but never changes an existing file. */
class GoldenTest {

  private static void check(Path file, boolean mayRecord, String bytes) throws IOException {
    try (Golden golden = Golden.open(file, mayRecord)) {
      golden.check("sample", Buffer.buffer(bytes));
    }
  }

  @Test
  void aMissingFileIsWrittenOnlyOnRequest(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("new-1.txt");
    assertThrows(AssertionError.class, () -> check(file, false, "abc"));
    assertFalse(Files.exists(file));
    check(file, true, "abc");
    check(file, false, "abc");
  }

  @Test
  void aChangedByteFailsEvenWhileRecording(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("old-1.txt"), "sample\n  616263\n");
    String why = assertThrows(AssertionError.class, () -> check(file, true, "abd")).getMessage();
    assertTrue(why.contains("From offset 2 on there were 63"), why);
    assertEquals("sample\n  616263\n", Files.readString(file));
  }
}
