package io.rafty.vertx.tool.internal.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.tool.Program;
import io.rafty.vertx.tool.Rafty;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code rafty migrate} as a process with a heap of 128 MB, on 500 MB of log and 500 MB of snapshot. */
class LargeMigrationTrial {

  private static final int SEGMENTS = 32;
  private static final int COMMANDS_IN_A_SEGMENT = 100_000;

  @TempDir
  private Path temporary;

  private static Process migrate(Path folder) throws IOException {
    return new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx128m", "-cp",
      System.getProperty("java.class.path"), Rafty.class.getName(), "migrate", folder.toString())
      .redirectErrorStream(true).redirectOutput(folder.resolveSibling("said").toFile()).start();
  }

  @Test
  void killedAgainAndAgainItEndsAsIfItHadNeverBeen() throws Exception {
    Path folder = temporary.resolve("killed");
    OldFolder old = new OldFolder(folder, 10).snapshot(10, 1, OldFolder.members("c", "a:1"), 8_000);
    Buffer command = Buffer.buffer(new byte[111]);
    for (int segment = 0; segment < SEGMENTS; segment++) {
      for (int i = 0; i < COMMANDS_IN_A_SEGMENT; i++) {
        old.command(1, command.setInt(0, i));
      }
      old.endSegment();
    }
    long last = 10 + SEGMENTS * COMMANDS_IN_A_SEGMENT;
    old.hardState(1, 1, last, 10);
    Map<String, String> original = FileTree.contents(folder);
    Path undisturbed = FileTree.copy(folder, temporary.resolve("undisturbed"));
    long began = System.nanoTime();
    assertEquals(0, migrate(undisturbed).waitFor());
    long millis = (System.nanoTime() - began) / 1_000_000;
    System.out.println("migrated in " + millis + " ms");

    for (int fifth = 1; fifth < 5; fifth++) {
      Process process = migrate(folder);
      process.waitFor(millis * fifth / 5, TimeUnit.MILLISECONDS);
      process.destroyForcibly().waitFor();
    }
    assertEquals(0, migrate(folder).waitFor());

    assertEquals(FileTree.contents(undisturbed), FileTree.contents(folder));
    assertEquals(original, FileTree.contents(folder.resolve("af37554")));
    Program verified = Program.run("verify", folder);
    assertTrue(verified.code() == 0 && verified.out().contains("entries 11 to " + last), verified::toString);
  }
}
