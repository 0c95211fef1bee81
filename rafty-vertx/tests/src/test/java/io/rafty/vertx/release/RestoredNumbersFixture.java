package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.tool.Program;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A service, a key-value store and shared data after a restore, which has raised their numbers. Server 1 has the entry
 * of the restore in its log, and servers 2 and 3 have its floors in their snapshots.
 */
final class RestoredNumbersFixture {

  static final String NAME = "restored";

  private static final List<String> NUMBERS = List.of("id", "event", "etag", "token");
  private static final long LOWEST_WITH_16_DIGITS = 1_000_000_000_000_000L;

  private RestoredNumbersFixture() {
  }

  private static RaftVerticle verticle(RaftOptions options) {
    return Tickets.verticle(options).machine("kv", KeyValueStateMachine.create())
      .machine("shared", SharedStateMachine.create());
  }

  /** Leaves the data in the folder, and returns what it must contain. */
  static JsonObject write(Path folder, JsonArray ports) throws IOException {
    JsonArray rounds = new JsonArray();
    Path backup = folder.resolveSibling("lost.backup");
    try (StoredCluster lost = new StoredCluster(RestoredNumbersFixture::verticle, folder.resolveSibling("lost"),
      JsonArray.of(1))) {
      lost.start();
      takeNumbers(lost, rounds);
      Files.write(backup, lost.backup().getBytes());
    }
    Program restore = Program.run("restore", backup, folder.resolve("1"), "--id", "1", "--address", "localhost:1");
    assertEquals(0, restore.code(), restore::toString);
    try (StoredCluster cluster = new StoredCluster(RestoredNumbersFixture::verticle, folder, ports)) {
      cluster.start();
      takeNumbers(cluster, rounds);
      cluster.awaitAgreement();
      List.of(1, 2).forEach(server -> cluster.snapshot(server, ""));
      JsonObject last = takeNumbers(cluster, rounds);
      NUMBERS.forEach(name -> assertTrue(last.getLong(name) >= LOWEST_WITH_16_DIGITS, last::encode));
      cluster.awaitAgreement();
    }
    return JsonObject.of("ports", ports, "rounds", rounds);
  }

  /** Each server has the old numbers, and continues above them when it leads. */
  static void assertOpensWhole(Path folder, JsonObject contents) throws IOException {
    JsonArray rounds = contents.getJsonArray("rounds");
    for (int start = 0; start < ReleasedDataTest.STARTS; start++) {
      try (StoredCluster cluster = new StoredCluster(RestoredNumbersFixture::verticle, folder,
        contents.getJsonArray("ports"))) {
        cluster.start();
        for (int server = 0; server < cluster.size(); server++) {
          assertHasRounds(cluster, server, rounds);
          String id = String.valueOf(server + 1);
          answer(() -> cluster.node(0, "").transferLeadership(id));
          JsonObject before = rounds.getJsonObject(rounds.size() - 1);
          JsonObject next = takeNumbers(cluster, rounds);
          NUMBERS.forEach(name -> assertTrue(next.getLong(name) > before.getLong(name), next + " after " + before));
        }
      }
    }
  }

  private static void assertHasRounds(StoredCluster cluster, int server, JsonArray rounds) {
    List<JsonObject> expected = rounds.stream().map(JsonObject.class::cast).toList();
    assertEquals(expected.stream().map(round -> round.getLong("id")).toList(), Tickets.read(cluster, server).sold());
    assertEquals(expected.getLast().getLong("event"), answer(Tickets.at(cluster, server)::lastChange));
    for (int round = 0; round < expected.size(); round++) {
      Buffer get = KvCommand.CODEC.encode(KvCommand.get("round-" + round));
      assertEquals(expected.get(round).getLong("etag"),
        KvResult.CODEC.decode(answer(() -> cluster.node(server, "").machine("kv").read(get))).version());
    }
  }

  /** Takes one number of each kind, and adds them to the rounds. */
  private static JsonObject takeNumbers(StoredCluster cluster, JsonArray rounds) {
    long id = answer(() -> Tickets.at(cluster, 0).request(new Tickets.Sell()));
    Buffer put = KvCommand.CODEC.encode(KvCommand.put("round-" + rounds.size(), Buffer.buffer("x"), KvCommand.ANY));
    long etag = KvResult.CODEC.decode(answer(() -> cluster.node(0, "").machine("kv").request(put))).version();
    RaftSharedData shared = cluster.sharedData(cluster.node(0, "").machine("shared"));
    FencedLock lock = answer(() -> shared.getLockWithTimeout("lock", Waiting.HANGS));
    await(lock.unlock());
    await(shared.close());
    JsonObject round =
      JsonObject.of("id", id, "event", answer(Tickets.at(cluster, 0)::lastChange), "etag", etag, "token", lock.token());
    rounds.add(round);
    return round;
  }
}
