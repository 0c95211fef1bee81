package io.rafty.vertx.scenario.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Any server can report the state of all servers. */
@Simulated
class InspectionTest {

  private final SimCluster cluster = SimCluster.of(3);
  private SimServer leader;
  private SimServer follower;

  @BeforeEach
  void start() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    leader = cluster.leader().orElseThrow();
    follower = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    cluster.run(1_000);
  }

  private JsonObject inspect(SimServer asked, String member) {
    return cluster.await(asked.node().inspect(member));
  }

  private Reason refusal(SimServer asked, String member) {
    Future<JsonObject> report = asked.node().inspect(member);
    cluster.runUntil("an answer", 5_000, report::isComplete);
    return ((RejectedException) report.cause()).reason();
  }

  @Test
  void everyServerReportsTheSameAboutTheLeader() {
    cluster.await(cluster.request(leader.id(), "one"));
    cluster.run(1_000);
    for (SimServer asked : cluster.servers()) {
      JsonObject report = inspect(asked, leader.id());
      assertEquals(leader.node().state().toJson(), report.getJsonObject("state"));
      assertEquals(2, report.getJsonArray("followers").size());
      assertFalse(report.getBoolean("diskStalled"));
    }
  }

  @Test
  void theFieldsOfALaterReleaseArePassedOn() {
    cluster.plant(new Plant() {
      @Override
      @SuppressWarnings("unchecked") // a response is replaced by a response of the same type
      public <T> T response(String from, String to, Object request, T message) {
        return request instanceof CommandRequest asked && asked.kind() == CommandRequest.Kind.INSPECT
          ? (T) CommandResponse.result(((CommandResponse) message).result().toJsonObject().put("later", 1).toBuffer())
          : message;
      }
    });
    assertEquals(1, inspect(leader, follower.id()).getInteger("later"));
  }

  @Test
  void aQuestionOfALaterReleaseIsRejected() {
    CommandRequest request = new CommandRequest(leader.state().configuration().clusterId(),
      CommandRequest.Kind.INSPECT, Buffer.buffer("{\"later\":1}"), 0);
    Future<Buffer> answer = cluster.await(leader.node().endpoint().command(request)).toFuture();
    assertEquals(Reason.MALFORMED, ((RejectedException) answer.cause()).reason());
  }

  @Test
  void theLastEntriesAreReportedWithoutTheirData() {
    for (int i = 0; i < 20; i++) {
      cluster.await(cluster.request(leader.id(), "secret" + i));
    }
    cluster.run(1_000);
    JsonObject report = inspect(leader, follower.id());
    JsonArray tail = report.getJsonArray("tail");
    assertEquals(12, tail.size());
    JsonObject last = tail.getJsonObject(11);
    assertEquals(List.of("index", "term", "type", "bytes"), List.copyOf(last.fieldNames()));
    assertEquals(report.getJsonObject("state").getLong("durableIndex"), last.getLong("index"));
    assertFalse(report.encode().contains("secret"), report::encode);
  }

  @Test
  void fewerLargeEntriesAreReportedButWithoutGaps() {
    for (int i = 0; i < 12; i++) {
      cluster.await(leader.node().request(Buffer.buffer(new byte[20_000])));
    }
    assertEquals(List.of(1L, 2L, 3L), indexesOfTheTail());
    cluster.await(leader.node().request(Buffer.buffer(new byte[200_000])));
    assertEquals(List.of(1L), indexesOfTheTail());
  }

  /** Counted so that a tail without gaps begins with 1. */
  private List<Long> indexesOfTheTail() {
    JsonObject report = inspect(leader, leader.id());
    JsonArray tail = report.getJsonArray("tail");
    long before = report.getJsonObject("state").getLong("durableIndex") - tail.size();
    return tail.stream().map(entry -> ((JsonObject) entry).getLong("index") - before).toList();
  }

  @Test
  void eventsAreReportedWithTheirAge() {
    cluster.run(5_000);
    JsonArray events = inspect(follower, leader.id()).getJsonArray("events");
    JsonObject elected = events.stream().map(JsonObject.class::cast)
      .filter(event -> "LEADER".equals(event.getString("role"))).findFirst().orElseThrow();
    assertTrue(elected.getLong("ago") >= 5_000, elected::encode);
    assertTrue(elected.getLong("number") >= 1, elected::encode);
  }

  @Test
  void aJoiningServerReportsTheProgressOfItsFirstSnapshot() {
    SimCluster slow = SimCluster.of(4).machines(KeyValueStateMachine::create).limits(options -> options
      .setSnapshots(new SnapshotOptions().setLogBytes(1000).setChunkBytes(100).setMaxBytesPerSecond(1000)));
    SimServer first = slow.add("1", List.of());
    first.start();
    slow.runUntil("a leader", 20_000, () -> slow.leader().isPresent());
    for (int i = 0; i < 200; i++) {
      slow.await(first.node().request(KvCommand.CODEC.encode(
        KvCommand.put("key" + i, Buffer.buffer("value"), KvCommand.ANY))));
    }
    SimServer joining = slow.add("2", List.of("1"));
    joining.start();
    AtomicLong bytes = new AtomicLong();
    joining.node().measure(new RaftMeasurements() {
      @Override
      public void turned(NodeVitals vitals) {
        bytes.set(vitals.transfers().stream().mapToLong(NodeVitals.SnapshotTransfer::bytes).sum());
      }
    });
    slow.runUntil("part of the snapshot", 20_000, () -> bytes.get() > 100);
    assertEquals(0, joining.state().configuration().members().size());
    JsonObject report = slow.await(first.node().inspect("2"));
    assertTrue(report.getJsonArray("transfers").getJsonObject(0).getLong("bytes") > 100, report::encode);
  }

  @Test
  void requestsForADeadOrUnknownServerAreRejected() {
    leader.kill();
    assertEquals(Reason.NOT_CONFIRMED, refusal(follower, leader.id()));
    assertEquals(Reason.NOT_CONFIRMED, refusal(follower, "nobody"));
    assertEquals(follower.id(), inspect(follower, follower.id()).getJsonObject("state").getString("id"));
  }
}
