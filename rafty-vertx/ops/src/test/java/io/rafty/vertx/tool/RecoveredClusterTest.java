package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.tool.internal.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After {@code rafty recover} the log still contains the configuration of the old cluster. */
@Tag("full")
class RecoveredClusterTest {

  @TempDir
  private Path temp;

  private static String name(Path folder) {
    return Program.run("recover", folder, "--dry-run").ends(ExitCode.OK).out().trim();
  }

  private static void recover(Path folder) {
    Program.run("recover", folder, "--survivors", name(folder), "--accept-data-loss", "--reason", "fire")
      .ends(ExitCode.OK);
  }

  private static void empty(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** The new server gets the whole log, and must accept the configuration of the old cluster in it. */
  @Test
  void aNewServerJoinsARecoveredClusterWhoseLogIsWhole() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.put("1", 3);
      servers.awaitVoters(3);
      servers.stopAll();
      recover(servers.data("1"));
      servers.start("1", List.of("1"));
      servers.awaitLeader();
      empty(servers.data("2"));
      servers.start("2", List.of("1"));
      until("the new server has the state", () -> servers.server("2").node().state().lastApplied() > 1);
    }
  }

  /** Replaying more than logBytes causes a snapshot before the new configuration: it names the old cluster. */
  @Test
  void theSurvivorRestartsFromASnapshotThatNamesTheOldCluster() throws IOException {
    Folders.write(temp.resolve("1"), "1", 1500);
    recover(temp.resolve("1"));
    try (Servers servers = new Servers(temp, "1")) {
      servers.start("1", List.of("1"));
      servers.awaitLeader();
      servers.awaitVoters(1);
      servers.stop("1");
      servers.start("1", List.of("1"));
      servers.awaitLeader();
    }
  }
}
