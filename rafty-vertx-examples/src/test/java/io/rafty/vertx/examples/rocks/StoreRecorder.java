package io.rafty.vertx.examples.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.examples.Programs;
import io.rafty.vertx.examples.release.Archive;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the data of the example on RocksDB for a release. The folders are packed while their servers run and have
 * nothing to do, so they are what a crash would leave.
 */
final class StoreRecorder {

  static final String COUNTER = "visits";
  /** The amount that each command with an idempotency key adds to the counter. */
  static final int ADDED = 7;

  /** The ports serve only as names of the servers. Nothing listens on them. */
  private static final List<Integer> PORTS = List.of(1, 2, 3);
  private static final long DAY = 86_400_000;

  private final JsonObject values = new JsonObject();
  private final JsonArray deleted = new JsonArray();
  private final JsonArray idempotency = new JsonArray();
  private final JsonObject store = JsonObject.of("values", values, "deleted", deleted, "idempotency", idempotency);
  private final StoredServers servers;

  private StoreRecorder(StoredServers servers) {
    this.servers = servers;
  }

  static void recordIfAsked(Path scratch) throws IOException {
    Optional<Archive> archive = Archive.toRecord("rocks");
    if (archive.isPresent()) {
      try (StoredServers servers = new StoredServers()) {
        new StoreRecorder(servers).record(archive.get(), scratch);
      }
    }
  }

  /** Server 3 gets its database as a snapshot from the leader. The last commands are only in the logs. */
  private void record(Archive archive, Path scratch) throws IOException {
    Path data = scratch.resolve("rocks/data");
    RaftOptions shortLog = new RaftOptions().setSegmentBytes(4096);
    shortLog.getSnapshots().setLogBytes(8192);
    for (int port : PORTS) {
      servers.startNext(data, port, shortLog);
      awaitAgreement();
    }
    fill("first", 3, true);
    servers.stopLast();
    // a leader keeps its log for a follower that has responded recently, so it takes many writes until that follower
    // needs a snapshot
    fill("second", 150, true);
    overwrite(1000);
    servers.startNext(data, PORTS.get(2), shortLog);
    awaitAgreement();
    assertTrue(servers.hasReceivedASnapshot("3"), "server 3 has caught up without a snapshot: write more");

    Path backup = scratch.resolve("rocks.backup");
    Programs.End saved = Programs.run(
      List.of("rafty", "backup", "--servers", "127.0.0.1:" + first().actualPort(), backup.toString()), Map.of());
    assertEquals(0, saved.code(), saved::toString);
    new Archive(archive.release(), "rocks-backup").record(scratch, List.of(backup), store);

    fill("third", 3, true);
    overwrite(100);
    fill("last", 3, false);
    awaitAgreement();
    try (Stream<Path> files = Files.walk(data)) {
      // the files LOG and LOG.old.* of RocksDB are for people, and name the folders of this machine
      archive.record(scratch, files.filter(Files::isRegularFile)
          .filter(file -> !file.getFileName().toString().startsWith("LOG")).sorted().toList(),
        JsonObject.of("ports", PORTS, "clusterId", first().node().state().configuration().clusterId(), "store", store));
    }
  }

  /**
   * Writes, deletes and expires values, and adds to the counter once. {@code inSnapshot} says whether a snapshot will
   * follow.
   */
  private void fill(String part, int count, boolean inSnapshot) {
    for (int number = 0; number < count; number++) {
      put(part + "-" + number, 0);
    }
    put(part + " clé/日本", DAY);
    succeeded(servers.delete(first(), part + "-1"));
    put(part + "-brief", 1);
    servers.until(() -> servers.get(first(), part + "-brief").await().startsWith("404 "));
    for (String key : List.of(part + "-1", part + "-brief")) {
      values.remove(key);
      deleted.add(key);
    }
    String result = succeeded(servers.add(first(), COUNTER, ADDED, "visit-" + part));
    values.put(COUNTER, result.strip());
    idempotency.add(
      JsonObject.of("idempotencyKey", "visit-" + part, "key", COUNTER, "result", result, "kept", inSnapshot));
  }

  private void overwrite(int times) {
    for (int time = 0; time < times; time++) {
      put("overwritten", 0);
    }
  }

  private void put(String key, long ttl) {
    String value = ("grüße from " + key + " ").repeat(9);
    succeeded(servers.put(first(), key, value, ttl));
    values.put(key, value);
  }

  /** Asserts the status 200, and returns the body of the response. */
  private static String succeeded(Future<String> request) {
    String answer = request.await();
    assertTrue(answer.startsWith("200 "), answer);
    return answer.substring("200 ".length());
  }

  private void awaitAgreement() {
    servers.until(() -> {
      List<NodeState> states = servers.all().stream().map(server -> server.node().state()).toList();
      return states.stream().allMatch(state -> state.leaderId().isPresent()
        && state.configuration().voters().size() >= states.size() && state.lastApplied() == states.get(0).lastIndex());
    });
  }

  private RaftVerticle first() {
    return servers.all().get(0);
  }
}
