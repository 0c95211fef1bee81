package io.rafty.vertx.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ServerStatus.Condition;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests what the status reports about repairs, handovers and missing servers, regardless of the wording of its
 * messages.
 */
@Simulated
class DiagnosisTest {

  private final SimCluster cluster = SimCluster.of(9).repairing().limits(options -> options.setIdleSlowdown(50));

  @BeforeEach
  void start() {
    cluster.start("a", "b", "c").run(5_000);
    IntStream.range(0, 20).forEach(number -> cluster.await(cluster.request("a", "c" + number)));
    cluster.run(1_000);
  }

  private JsonObject diagnosis() {
    return cluster.await(Diagnosis.of(cluster.server("a").node())).toJson();
  }

  private void damage(String id) {
    SimServer server = cluster.server(id);
    assertTrue(server.flipBit(cluster.world().split("damage of " + id)).isPresent());
    server.start();
    cluster.run(30_000);
  }

  @Test
  @Tag("full")
  void theSecondRepairForOneCauseNeedsAttentionForAnHour() {
    damage("b");
    assertTrue(diagnosis().getBoolean("settled"));
    assertEquals("b is healthy, and was repaired within the last hour",
      diagnosis().getJsonArray("servers").getJsonObject(1).getString("summary"));
    damage("c");
    assertTrue(diagnosis().getBoolean("attention"));
    assertTrue(diagnosis().getString("next").startsWith("Do not restart any more servers"));
    cluster.run(3_600_000);
    assertTrue(diagnosis().getBoolean("settled"));
  }

  @Test
  @Tag("full")
  void aHandoverIsNoOutage() {
    for (int delay = 0; delay < 12_000; delay += 400) {
      cluster.leader().orElseThrow().node().transferLeadership();
      cluster.runMicros(delay);
      assertEquals("WELL", diagnosis().getString("health"), "after " + delay + " microseconds");
      cluster.run(2_000);
    }
  }

  @Test
  void aMissingServerIsJudgedWithoutTheTextOfItsFailure() {
    cluster.server("b").kill();
    cluster.server("c").kill();
    cluster.server("c").wipe();
    cluster.server("c").start();
    cluster.run(5_000);
    RaftNode node = cluster.server("a").node();
    Map<String, Future<JsonObject>> answers = new TreeMap<>();
    List.of("a", "b", "c").forEach(id -> answers.put(id, node.inspect(id).recover(failure ->
      Future.failedFuture(new IllegalStateException("Verbindungsaufbau abgelehnt", failure.getCause())))));
    cluster.run(2_000);
    assertEquals(List.of(Condition.LEADERLESS, Condition.DOWN, Condition.EMPTY),
      ClusterStatus.of(node.state(), answers).servers().stream().map(ServerStatus::condition).toList());
  }

  @Test
  void aServerThatIsCutOffRefusesAllWritesEvenIfItsQuotaIsFull() {
    cluster.isolate("a");
    cluster.run(10_000);
    RaftNode node = cluster.server("a").node();
    JsonObject report = cluster.await(node.inspect("a"));
    report.getJsonArray("conditions").add(JsonObject.of("kind", "quota-full", "detail", "the state is too large"));
    String title = Diagnosis.of(node.state(), Map.of("a", Future.succeededFuture(report))).toJson().getString("title");
    assertTrue(title.endsWith("Writes to a are refused"), title);
  }
}
