package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The option {@code eraseWithin} with groups, real files and sockets. {@code ErasureTest} checks the times. */
@Tag("full")
class ErasedFilesTest {

  private static final List<String> GROUPS = List.of("orders", "users");
  private static final String SECRET = "zebulon";

  @TempDir
  private Path folder;
  private final Vertx vertx = Vertx.vertx();
  private final List<RaftGroups> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private void start(List<Integer> ports) {
    for (int port : ports) {
      RaftGroups server = RaftGroups.create(new RaftOptions().setNodeId("s" + port).setHost("127.0.0.1").setPort(port)
        .setPeers(ports.stream().map(peer -> "127.0.0.1:" + peer).toList())
        .setDataFolder(folder.resolve("s" + port).toString()).setSessionTimeout(2_000).setEraseWithin(4_000));
      await(vertx.deployVerticle(server));
      GROUPS.forEach(group -> await(vertx.deployVerticle(server.verticle(group, KeyValueStateMachine.create()))));
      servers.add(server);
    }
  }

  /** Repeats a command whose outcome is unknown after a stall, which is harmless for the commands of this test. */
  private KvResult send(String group, KvCommand command) {
    while (true) {
      try {
        return answer(() -> servers.get(0).nodes().get(group).typed(KvCommand.CODEC, KvResult.CODEC).request(command));
      } catch (UnknownOutcomeException stalled) {
        System.out.println("repeating a command: " + stalled.getMessage());
      }
    }
  }

  private void putInAllGroups(String key, String value) {
    GROUPS.forEach(group -> send(group, KvCommand.put(key, Buffer.buffer(value), KvCommand.ANY)));
  }

  /** Empty if a file has vanished during the search. Closing a lock file would release its lock, so none is read. */
  private Optional<List<Path>> filesWithSecret() {
    try (Stream<Path> files = Files.walk(folder)) {
      List<Path> found = new ArrayList<>();
      for (Path file : files.filter(Files::isRegularFile).filter(each -> !each.toString().endsWith("lock")).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
          found.add(folder.relativize(file));
        }
      }
      return Optional.of(found);
    } catch (IOException | UncheckedIOException changed) {
      return Optional.empty();
    }
  }

  @Test
  void aDeletedValueLeavesTheFilesOfGroupsAndTheirJournal() throws IOException {
    List<Integer> ports = FreePorts.take(3);
    start(ports);
    putInAllGroups("kept", "survivor");
    until("a journal has the value", () -> {
      // only busy groups use the journal
      for (int i = 0; i < 20; i++) {
        putInAllGroups("name", SECRET);
      }
      return filesWithSecret().toString().contains("journal");
    });
    GROUPS.forEach(group -> send(group, KvCommand.delete("name", KvCommand.ANY)));
    until("no file has the value", () -> filesWithSecret().equals(Optional.of(List.of())));
    servers.forEach(server -> await(vertx.undeploy(server.deploymentID())));
    servers.clear();
    start(ports);
    GROUPS.forEach(group -> assertEquals("survivor", send(group, KvCommand.get("kept")).value().toString()));
  }
}
