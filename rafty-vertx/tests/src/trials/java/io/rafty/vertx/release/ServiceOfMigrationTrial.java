package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.kill.Build;
import io.rafty.vertx.tool.Program;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the steps in the message that refuses a data folder of {@code Service.of}. The old program runs on f0f00534,
 * which is built from the repository's history.
 */
class ServiceOfMigrationTrial {

  private static Build release;

  @TempDir
  private Path folder;

  @BeforeAll
  static void build() throws IOException {
    release = Build.releasedWithSources("f0f00534",
      List.of("src/trials/f0f00534/OldLendingServers.java", "src/test/java/io/rafty/vertx/release/Lending.java"));
  }

  @ParameterizedTest
  @MethodSource("io.rafty.vertx.release.ServiceOfDataTest#releases")
  void refusedFoldersAreConvertedThroughABackupOfTheOldProgram(String writer) throws IOException {
    Fixtures.unpack(writer, "service", folder);
    Path data = folder.resolve("service");
    JsonObject contents = Fixtures.contents(writer, "service");
    ServiceOfDataTest.assertRefused(data, contents.getJsonArray("ports"));
    Path backup = backUpWithOldProgram(data);
    ServiceOfDataTest.assertConverts(backup, folder.resolve("new"), contents.getJsonObject("service"));
  }

  private Path backUpWithOldProgram(Path data) throws IOException {
    Path backup = folder.resolve("lending.backup");
    int port = FreePorts.take(1).get(0);
    Process servers = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-cp", release.classPath(), "io.rafty.vertx.release.OldLendingServers", data.toString(), String.valueOf(port))
      .redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try {
      until("a backup of the old program", () -> {
        assertTrue(servers.isAlive(), "the old program is running");
        return Program.run("backup", "--servers", "127.0.0.1:" + port, backup).code() == 0;
      });
      servers.getOutputStream().close();
      until("the end of the old program", () -> !servers.isAlive());
      assertEquals(0, servers.exitValue(), "the exit code of the old program");
    } finally {
      servers.destroyForcibly();
    }
    return backup;
  }
}
