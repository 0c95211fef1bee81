package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.Waiting;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with groups comes back from a crash with a damaged journal. */
class RepairedGroupsTest {

  private static final List<String> BUSY = List.of("a", "b");
  private static final int COMMANDS = 30;

  @TempDir
  private Path folder;

  private static String request(GroupServers servers, int server, String group) {
    return Waiting.answer(() -> servers.node(server, group).orElseThrow().request(Buffer.buffer("it"))).toString();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(each -> !each.endsWith("lock")).toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  @Test
  @ExpectSevere("journal is damaged")
  void onlyTheGroupsThatNeedADamagedJournalJoinAgain() throws IOException {
    try (GroupServers servers = new GroupServers(folder)) {
      servers.deploy("a", "b", "quiet");
      for (int i = 0; i < COMMANDS; i++) {
        BUSY.forEach(group -> request(servers, 2, group));
      }
      Path data = folder.resolve("server2");
      copy(data, folder.resolve("crashed"));
      Stream.of("a", "b", "quiet").forEach(group -> servers.undeploy(2, group));
      await(servers.vertx.undeploy(servers.servers.get(2).deploymentID()));
      Files.move(data, folder.resolve("stopped"));
      Files.move(folder.resolve("crashed"), data);
      Path journal = data.resolve("journal/0000000000000000001.log");
      byte[] bytes = Files.readAllBytes(journal);
      Arrays.fill(bytes, 300, 340, (byte) 7);
      Files.write(journal, bytes);

      servers.servers.set(2, RaftGroups.create(servers.options(2)));
      await(servers.vertx.deployVerticle(servers.servers.get(2)));
      await(Future.all(servers.deploying(2, "a"), servers.deploying(2, "b"), servers.deploying(2, "quiet")));

      for (String group : BUSY) {
        servers.awaitLeader(group);
        assertEquals("it is number " + (COMMANDS + 1) + " of " + group, request(servers, 2, group));
        assertTrue(Files.exists(servers.data(2, group).resolve("aside-1/hard-state")));
      }
      assertFalse(Files.exists(servers.data(2, "quiet").resolve("aside-1")));
      until("the journal is set aside", () -> !Files.exists(journal));
    }
  }
}
