package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.tool.internal.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers quarantine their files, both automatically and on {@code rafty repair}. */
class RepairTest {

  @TempDir
  private Path temp;

  @Test
  void aServerHealsItselfAndAnotherOneOnTheOperatorsWord() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b", "c")) {
      servers.startTogether("a", "b", "c");
      servers.put("a", 5);
      servers.awaitVoters(3);
      servers.stop("c");
      servers.rafty("a", "repair", "x").fails(ExitCode.REFUSED, "'x' is not a member");
      Path entries = servers.data("c").resolve("0000000000000000001.log");
      byte[] bytes = Files.readAllBytes(entries);
      bytes[1000] ^= 1;
      Files.write(entries, bytes);

      servers.start("c", List.of("a", "b"));
      servers.rafty("a", "status", "--wait").ends(ExitCode.OK);
      Program.run("verify", servers.data("c").resolve("aside-1")).ends(ExitCode.DAMAGED);

      assertFalse(Files.exists(servers.data("b").resolve("aside-1")));
      servers.rafty("a", "repair", "b").ends(ExitCode.OK).prints("Server b is being rebuilt from the leader.*");
      servers.rafty("a", "status", "--wait").ends(ExitCode.OK);
      assertTrue(Files.exists(servers.data("b").resolve("aside-1/hard-state")));
      servers.awaitVoters(3);
      servers.has("b", servers.acknowledged());
      servers.has("c", servers.acknowledged());
      Program.run("verify", servers.data("b").resolve("aside-1")).ends(ExitCode.OK);
    }
  }
}
