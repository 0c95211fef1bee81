package io.rafty.vertx.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Golden;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.internal.directory.Change;
import io.rafty.vertx.cluster.internal.directory.Command;
import io.rafty.vertx.cluster.internal.directory.DataPlan;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.directory.Registration;
import io.rafty.vertx.cluster.internal.group.ApplicationIdentity;
import io.rafty.vertx.cluster.internal.group.ClockReport;
import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Fields;
import io.rafty.vertx.cluster.internal.group.FolderReport;
import io.rafty.vertx.cluster.internal.group.MarkerHistory;
import io.rafty.vertx.cluster.internal.group.RollCallResponse;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.cluster.internal.vertx.Serialization;
import io.rafty.vertx.release.StoredObjects;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the first data formats of the cluster manager: the messages between nodes, and the keys and values of their
 * maps.
 */
@Simulated
class ClusterFormatTest {

  private static final List<Change> CHANGES = List.of(new Change.Register(new Registration("news", 4), true),
    new Change.Register(new Registration("old", 3), false),
    new Change.Describe(new NodeInfo("host", 15_701, JsonObject.of("zone", "a"))),
    new Change.Put("map", "key", Optional.of("value")), new Change.Put("map", "gone", Optional.empty()),
    new Change.Put(Directory.HA_GROUPS, "a", Optional.of("group")),
    new Change.Put(Directory.HA_OWNERS, "verticle", Optional.of("b")), new Change.Inherit("b"));
  private static final List<Command> COMMANDS = List.of(new Command.Enroll("a", 2, "a.1", "host:7700"),
    new Command.Update("a", 2, 1, CHANGES), new Command.Remove("b", 5),
    new Command.Plan(DataPlan.NONE, new DataPlan("origin", true)));
  private static final RollCallResponse PRESENCE =
    new RollCallResponse(new ApplicationIdentity("shop", "shop.svc", "", false), "a", "10.0.0.2",
    true, false, false, RollCallResponse.LastCertainCluster.NEW, List.of(
      new RollCallResponse.ReplicaInfo(Directory.GROUP, ClusterId.parse("id.origin.17"), 3, "a.1", "host:7700",
        8, 9, 0, false, List.of("a.1")),
      new RollCallResponse.ReplicaInfo(DataGroup.NAME, ClusterId.parse("recovered"), 1, "a.2", "", 0, 1,
        0, false, List.of())),
    Map.of(), List.of(), Optional.empty(), Optional.empty());

  @Test
  void commandsSnapshotsAndRollCallsKeepTheirFormat() throws IOException {
    try (Golden golden = Golden.open("cluster-1.txt")) {
      Directory directory = new Directory();
      for (Command command : COMMANDS) {
        Buffer kept = golden.check(command.getClass().getSimpleName(), command.toJson().toBuffer());
        assertEquals(command, Command.of(Fields.of(kept)));
        directory.apply(COMMANDS.indexOf(command) + 1, kept);
      }
      Buffer snapshot = golden.check("snapshot", snapshot(directory));
      Directory restored = new Directory();
      restored.restore(COMMANDS.size(), ChunkSource.of(snapshot));
      assertEquals(snapshot, snapshot(restored));
      assertEquals(PRESENCE,
        RollCallResponse.of(Fields.of(golden.check("presence", PRESENCE.toJson().toBuffer()))));
      golden.check("application", Buffer.buffer(directory.application()));
    }
  }

  @Test
  void aRollCallCarriesMissingNodesAndDeclarationsInOptionalFields() {
    RollCallResponse waiting = new RollCallResponse(PRESENCE.application(), "a", "10.0.0.2", true,
      false, false, RollCallResponse.LastCertainCluster.NEW,
      PRESENCE.replicas(), Map.of("b", "b:7700", "closed", ""), List.of("c:7700"), Optional.empty(), Optional.empty());

    assertEquals(PRESENCE.toJson().put("missing", JsonObject.of("b", "b:7700", "closed", ""))
      .put("declaredDead", JsonArray.of("c:7700")), waiting.toJson());
    assertEquals(waiting, RollCallResponse.of(Fields.of(waiting.toJson().toBuffer())));
  }

  @Test
  void aRollCallCarriesTheClockInAnOptionalField() {
    JsonObject json = PRESENCE.toJson().put("clock", JsonObject.of("wallClock", 17L, "tokenTime", 15L));

    RollCallResponse read = RollCallResponse.of(Fields.of(json.toBuffer()));

    assertEquals(Optional.of(new ClockReport(17, Optional.of(15L))), read.clock());
    assertEquals(json, read.toJson());
  }

  @Test
  void theReportOfAFolderKeepsItsFormat() throws IOException {
    MarkerHistory history =
      new MarkerHistory(4, 9, 3, List.of(new MarkerHistory.Marker(7, MarkerHistory.Cause.MOVE, 3, 6, 17, -5)));
    FolderReport folder = new FolderReport(FolderReport.Stage.OPEN, "a.2", "id.origin.17", "host:7700", 2, 5,
      Optional.of(history), List.of());
    RollCallResponse response = new RollCallResponse(PRESENCE.application(), "a", "10.0.0.2", true, true, false,
      PRESENCE.lastCertain(), List.of(), Map.of(), List.of(), Optional.empty(), Optional.of(folder));

    try (Golden golden = Golden.open("cluster-folder-1.txt")) {
      assertEquals(response, RollCallResponse.of(Fields.of(golden.check("presence", response.toJson().toBuffer()))));
    }
  }

  @Test
  void theReportOfAFolderCarriesTheFollowersInAnOptionalField() {
    JsonObject json = PRESENCE.toJson().put("folder", JsonObject.of("stage", "OPEN", "memberId", "a.2",
      "cluster", "id.origin.17", "address", "host:7700", "lastTerm", 2L, "lastIndex", 5L, "followers", List.of("b.2")));

    RollCallResponse read = RollCallResponse.of(Fields.of(json.toBuffer()));

    assertEquals(List.of("b.2"), read.folder().orElseThrow().followers());
    assertEquals(read, RollCallResponse.of(Fields.of(read.toJson().toBuffer())));
  }

  private static Buffer snapshot(Directory directory) {
    Buffer all = Buffer.buffer();
    directory.snapshot().result().orElseThrow().forEach(all::appendBuffer);
    return all;
  }

  @Test
  void keysAndValuesKeepTheirFormat() throws IOException {
    try (Golden golden = Golden.open("cluster-objects-1.txt")) {
      for (int i = 0; i < StoredObjects.keys().size(); i++) {
        Object key = StoredObjects.keys().get(i);
        assertEquals(key, Serialization.decode(golden.check("key " + i, Serialization.encodeKey(key))));
        Buffer value = golden.check("value " + i, Serialization.encode(StoredObjects.values("name").get(i)));
        assertEquals(value, Serialization.encode(Serialization.decode(value)));
      }
    }
  }
}
