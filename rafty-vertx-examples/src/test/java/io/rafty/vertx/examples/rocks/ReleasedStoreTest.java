package io.rafty.vertx.examples.rocks;

import static io.rafty.vertx.examples.rocks.StoreRecorder.ADDED;
import static io.rafty.vertx.examples.rocks.StoreRecorder.COUNTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.examples.Programs;
import io.rafty.vertx.examples.release.Archive;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens what releases have written with a state on disk: snapshots without a state, and a folder in a snapshot. It is
 * compared whole with what they had acknowledged. A second start shows that the first has left usable data. With
 * {@code -Drafty.release=NAME}, these sources first write the data of that release, unless it has some.
 */
@Tag("full")
class ReleasedStoreTest {

  private static final int STARTS = 2;

  @TempDir
  private Path folder;

  @BeforeAll
  static void recordIfAsked(@TempDir Path scratch) throws IOException {
    StoreRecorder.recordIfAsked(scratch);
  }

  static List<Archive> clusters() throws IOException {
    return Archive.named("rocks");
  }

  static List<Archive> backups() throws IOException {
    return Archive.named("rocks-backup");
  }

  @ParameterizedTest
  @MethodSource("clusters")
  void threeKilledServersHaveAllTheirValues(Archive archive) throws IOException {
    archive.unpack(folder);
    Path data = folder.resolve("rocks/data");
    JsonObject contents = archive.contents();

    for (int start = 0; start < STARTS; start++) {
      try (StoredServers servers = new StoredServers()) {
        servers.start(data, contents.getJsonArray("ports").stream().map(Integer.class::cast).toList());
        assertWholeAndContinue(servers, contents.getJsonObject("store"), start);
        servers.all().forEach(server ->
          assertEquals(contents.getString("clusterId"), server.node().state().configuration().clusterId()));
      }
    }

    Stream.of("1", "2", "3").forEach(id -> rafty("verify", data.resolve("store-" + id + "/raft")));
  }

  @ParameterizedTest
  @MethodSource("backups")
  void aBackupBecomesADatabaseWithAllItsValues(Archive archive) throws IOException {
    archive.unpack(folder);
    Path backup = folder.resolve("rocks.backup");
    JsonObject contents = archive.contents();

    rafty("verify", backup);
    rafty("restore", backup, folder.resolve("store-1/raft"), "--id", "1", "--address", "localhost:1");

    for (int start = 0; start < STARTS; start++) {
      try (StoredServers servers = new StoredServers()) {
        servers.start(folder, List.of(1));
        assertWholeAndContinue(servers, contents, start);
      }
    }
  }

  /**
   * Checks the stored data. Commands are repeated first, so that the counter shows that they were not applied again.
   */
  private static void assertWholeAndContinue(StoredServers servers, JsonObject store, int start) {
    store.getJsonArray("idempotency").forEach(command -> assertRemembered(servers, (JsonObject) command));
    JsonObject values = store.getJsonObject("values");
    for (RaftVerticle server : servers.all()) {
      String where = " at server " + server.node().state().id();
      Map<String, Future<String>> found = new TreeMap<>();
      values.fieldNames().forEach(key -> found.put(key, servers.get(server, key)));
      found.forEach((key, answer) -> assertEquals("200 " + values.getString(key), answer.await(), key + where));
      for (Object key : store.getJsonArray("deleted")) {
        String answer = servers.get(server, (String) key).await();
        assertTrue(answer.startsWith("404 "), () -> "the deleted or expired " + key + where + ": " + answer);
      }
    }
    values.put(COUNTER, String.valueOf(Long.parseLong(values.getString(COUNTER)) + 1));
    assertEquals("200 " + values.getString(COUNTER) + "\n",
      servers.add(servers.all().get(0), COUNTER, 1, "start-" + start).await());
    assertEquals(List.of(), servers.divergences());
  }

  /**
   * Repeats a command, and checks its result. Only a snapshot keeps a result: commands after the snapshot are already
   * in the database, so they are not replayed, and repeating them may give status 504.
   */
  private static void assertRemembered(StoredServers servers, JsonObject command) {
    String again = servers.add(servers.all().get(0), command.getString("key"), ADDED,
      command.getString("idempotencyKey")).await();
    if (command.getBoolean("kept") || !again.startsWith("504 ")) {
      assertEquals("200 " + command.getString("result"), again, "the answer to a repetition of " + command);
    }
  }

  private static void rafty(Object... args) {
    List<String> line = Stream.concat(Stream.of("rafty"), Stream.of(args).map(Object::toString)).toList();
    Programs.End end = Programs.run(line, Map.of());
    assertEquals(0, end.code(), () -> line + ": " + end);
  }
}
