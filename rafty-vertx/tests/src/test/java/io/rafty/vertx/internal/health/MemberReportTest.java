package io.rafty.vertx.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.Role;
import io.rafty.vertx.SourceFile;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.status.ServerStatus;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests reports against golden files. Each golden file is the unchanged result of {@code inspect} in a release, and its
 * name begins with that release.
 */
class MemberReportTest {

  private static final Path GOLDEN = SourceFile.root().resolve("rafty-vertx/tests/src/test/resources/formats/reports");
  private static final String LEADER = "f0f00534-leader.txt";
  /** Values for the fields that the golden report of a healthy leader lacks, or leaves empty. */
  private static final String RARE_FIELDS = """
    {"groups": {"led": 1, "all": 2}, "certificateExpiry": 1900000000, "witness": true,
     "backlog": {"nodeBytes": 1, "processBytes": 2, "limitBytes": 3, "reserveBytes": 4, "neededCommands": ["Pay"]},
     "keyDigests": {"nodeBytes": 1, "processBytes": 2, "limitBytes": 3, "reserveBytes": 3},
     "handlers": {"millis": 1, "busiest": [{"name": "Pay", "calls": 2}]},
     "successors": ["c", "b"], "justStarted": true, "formatLevel": 2, "page": "a:2/cluster/",
     "cure": "UPGRADE", "incompatibleCode": true, "failedAt": 6, "failedUpTo": 7,
     "lagging": ["b"], "setBack": ["c"], "otherClusters": [{"address": "d:1", "clusterId": "x", "led": true}],
     "disk": {"logBytes": 1, "freeBytes": 2, "totalBytes": 3, "lost": true, "snapshotBytes": 4},
     "conditions": [{"kind": "of-a-later-release", "subject": "b", "detail": "why", "impact": "FAULT_TOLERANCE"}],
     "transfers": [{"peer": "b", "index": 5, "bytes": 6, "ofBytes": 7}]}""";

  static List<String> goldenFiles() throws IOException {
    try (Stream<Path> files = Files.list(GOLDEN)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static JsonObject golden(String name) throws IOException {
    return new JsonObject(Files.readString(GOLDEN.resolve(name)));
  }

  /** A report with every field. */
  private static JsonObject full() throws IOException {
    return golden(LEADER).mergeIn(new JsonObject(RARE_FIELDS));
  }

  static Set<String> keys() throws IOException {
    return full().fieldNames();
  }

  private static JsonObject rewritten(JsonObject json) {
    return new JsonObject(MemberReport.read(json).toJson().encode());
  }

  /** Returns the status of the leader from the golden files, if that leader responds with the given report. */
  private static ServerStatus status(JsonObject report) throws IOException {
    NodeState own = new NodeState("a", Role.LEADER, 2, Optional.empty(), Optional.of("a"), 5, 5, 5, 5,
      MemberReport.read(golden(LEADER)).state().configuration().orElseThrow(), true, "");
    return ClusterStatus.of(own, Map.of("a", Future.succeededFuture(report))).servers().get(0);
  }

  @ParameterizedTest
  @MethodSource("goldenFiles")
  void aGoldenReportIsReadAndWrittenAgainWithTheSameBytes(String name) throws IOException {
    MemberReport report = MemberReport.read(golden(name));
    assertEquals(Files.readString(GOLDEN.resolve(name)), rewritten(golden(name)).encode());
    assertEquals(name.contains("leader"), report.state().isLeader());
    assertEquals(Optional.of(!name.contains("stopped")), report.state().running());
    assertEquals(3, report.state().configuration().orElseThrow().members().size());
    assertEquals(1, report.versions().ofMachine(""));
  }

  @Test
  void everyFieldIsReadAndWritten() throws IOException {
    assertEquals(full(), rewritten(full()));
  }

  @Test
  void anAbsentFieldDiffersFromAnEmptyField() {
    assertEquals(Optional.empty(), MemberReport.NONE.conditions());
    assertEquals(Optional.empty(), MemberReport.NONE.versions().reached());
    MemberReport empty =
      MemberReport.read(JsonObject.of("conditions", new JsonArray(), "reachedVersions", new JsonObject()));
    assertEquals(Optional.of(List.of()), empty.conditions());
    assertEquals(Optional.of(Map.of()), empty.versions().reached());
  }

  @ParameterizedTest
  @MethodSource("keys")
  void aMalformedFieldSpoilsOnlyItself(String key) throws IOException {
    JsonObject expected = full();
    Object wrong = expected.remove(key) instanceof String ? 17 : "text";
    if (key.equals("state")) {
      expected.put(key, new JsonObject());
    }
    assertEquals(expected, rewritten(full().put(key, wrong)));
    assertEquals(expected, rewritten(full().putNull(key)));
  }

  @ParameterizedTest
  @MethodSource("keys")
  void malformedContentSpoilsOnlyItsField(String key) throws IOException {
    JsonObject report = full();
    Object wrong = JsonArray.of(JsonObject.of("x", 1), 17);
    if (report.getValue(key) instanceof JsonArray list) {
      report.put(key, JsonArray.of(wrong, list.getValue(0) instanceof JsonObject first ? spoiled(first, wrong) : 17));
    } else {
      report.put(key, report.getValue(key) instanceof JsonObject object ? spoiled(object, wrong) : wrong);
    }
    JsonObject expected = full();
    JsonObject actual = rewritten(report);
    assertNotEquals(expected.remove(key), actual.remove(key));
    assertEquals(expected, actual);
  }

  private static JsonObject spoiled(JsonObject json, Object wrong) {
    JsonObject spoiled = new JsonObject();
    json.fieldNames().forEach(name -> spoiled.put(name, wrong));
    return spoiled;
  }

  @Test
  void aMalformedFieldOfTheStateSpoilsOnlyItself() throws IOException {
    JsonObject report = full();
    report.getJsonObject("state").put("term", "two").put("members", 3).put("skipped", JsonArray.of("x", 4));
    MemberState state = MemberReport.read(report).state();
    assertEquals(Optional.empty(), state.term());
    assertEquals(Optional.empty(), state.configuration());
    assertTrue(state.isLeader() && state.hasApplied(5));
    assertFalse(state.hasApplied(4) || state.hasApplied(6));
  }

  @ParameterizedTest
  @MethodSource("keys")
  void theStatusIgnoresAReportOnlyIfTheHealthOfItsMemberIsUnreadable(String key) throws IOException {
    boolean isNeeded = Set.of("state", "diskStalled", "followers", "failedAt", "caughtUp").contains(key);
    assertEquals(isNeeded, status(full().put(key, "text")).report().isEmpty());
  }

  @Test
  void theStatusPassesUnknownKeysOn() throws IOException {
    JsonObject report = golden(LEADER).put("ofALaterRelease", JsonObject.of("x", 1));
    report.getJsonObject("disk").put("inodes", 7);
    assertEquals(Optional.of(report.copy()), status(report).report());
  }
}
