package io.rafty.vertx.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.NodeVitals.Follower;
import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.Role;
import io.rafty.vertx.SourceFile;
import io.rafty.vertx.internal.health.MemberReport.GroupCounts;
import io.rafty.vertx.internal.health.MemberReport.Rival;
import io.rafty.vertx.internal.health.MemberReport.Schema;
import io.rafty.vertx.internal.health.MemberReport.Services;
import io.rafty.vertx.internal.health.MemberReport.Sighting;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind.Impact;
import io.rafty.vertx.internal.protocol.raft.AppliedState.Cure;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.status.ServerStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
  private static final SnapshotTransfer TRANSFER = new SnapshotTransfer("b", 5, 6, 7);
  private static final Rival RIVAL = new Rival("d:1", "x", true);
  private static final String LEADER = "21e07575-leader.txt";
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

  /** A report of this release with every field. */
  private static JsonObject built() throws IOException {
    MemberReport golden = MemberReport.read(golden(LEADER));
    NodeVitals vitals = new NodeVitals(leader(), 0, 1000, true, 5, false, 6, "", 0, 0, 0, 0, 0,
      List.of(new Follower("b", 5, true, 0, 0), new Follower("c", 4, false, 0, 0)), List.of(TRANSFER), 7);
    return new MemberReportBuilder(vitals, List.of(new NodeCondition("damaged", "b", "why")))
      .server(true, Optional.of(new GroupCounts(1, 2)), Optional.of(1_900_000_000L), Optional.of("a:2/cluster/"))
      .versions(Map.of("", 1), Map.of("", 2)).quotas(Optional.of(usage(1)), Optional.of(usage(2)))
      .services(new Services(Optional.of(usage(3)), Optional.of(Map.of("", Schema.of("hash", false, true))),
        Optional.of(golden.json().getJsonObject("handlers"))))
      .machine(golden.fingerprint(), 8, Optional.of(Cure.UPGRADE), true)
      .leadership(true, List.of("b"), List.of("c"), List.of("c", "b")).contacts(true, List.of(RIVAL))
      .traffic(golden.json().getJsonObject("traffic")).event(new RaftEvent.RoleChanged("a", 0, Role.LEARNER), 1, 2)
      .disk(Optional.of(new DiskUsage(1, 2, 3)), Optional.of(new DiskUsage(4, 0, 0)), true).diskStalled(true)
      .tail(List.of(new LogEntry(1, 1, EntryType.COMMAND, Buffer.buffer("x"))))
      .lastSeen(Map.of("b", new Sighting(9, 10), "c", new Sighting(11, 12))).toJson();
  }

  private static QuotaUsage usage(long nodeBytes) {
    return new QuotaUsage(nodeBytes, 4, 5, 6, Set.of("Pay"));
  }

  private static NodeState leader() throws IOException {
    return new NodeState("a", Role.LEADER, 2, Optional.of("a"), Optional.of("a"), 5, 4, 5, 5,
      MemberReport.read(golden(LEADER)).configuration().orElseThrow(), true, "a note");
  }

  /** The path and the JSON type of each value. An array is represented by its first element. */
  private static Stream<String> shape(String path, Object value) {
    return switch (value) {
      case JsonObject object ->
        object.fieldNames().stream().flatMap(name -> shape(path + "/" + name, object.getValue(name)));
      case JsonArray array -> array.stream().limit(1).flatMap(first -> shape(path + "[]", first));
      case Number _ -> Stream.of(path + ": Number");
      default -> Stream.of(path + ": " + value.getClass().getSimpleName());
    };
  }

  /** Returns the status of the leader from the golden files, if that leader responds with the given report. */
  private static ServerStatus status(JsonObject report) throws IOException {
    return ClusterStatus.of(leader(), Map.of("a", Future.succeededFuture(report))).servers().get(0);
  }

  @ParameterizedTest
  @MethodSource("goldenFiles")
  void aGoldenReportIsRead(String name) throws IOException {
    MemberReport report = MemberReport.read(golden(name));
    assertTrue(report.isComplete());
    assertEquals(name.contains("leader"), report.isLeader());
    assertEquals(!name.contains("stopped"), report.isRunning());
    assertEquals(name.contains("stopped"), report.has(HealthConditionKind.STOPPED));
    assertEquals(3, report.configuration().orElseThrow().members().size());
    assertEquals(Map.of("", 1), report.machineVersions());
  }

  @Test
  void theBuilderWritesEveryFieldOfTheLastReleaseWithTheSameType() throws IOException {
    Set<String> written = shape("", new JsonObject(built().encode())).collect(Collectors.toSet());
    assertEquals(List.of(), Stream.of(golden(LEADER), full()).flatMap(report -> shape("", report))
      .filter(field -> !written.contains(field)).toList());
  }

  @Test
  void everyFieldIsReadAsItWasWritten() throws IOException {
    MemberReport report = MemberReport.read(new JsonObject(built().encode()));
    assertEquals(List.of("a", "a", "a note", 2L, 5L, 4L, 7, 6L, 8L), List.of(report.id(), report.leader(),
      report.note(), report.term(), report.commitIndex(), report.lastApplied(), report.maxVoters(), report.failedAt(),
      report.failedUpTo()));
    assertTrue(report.isComplete() && report.witness() && report.isCaughtUp() && report.hasJustStarted());
    assertTrue(report.isNewLeader() && report.hasIncompatibleCode() && report.isBelowReachedVersion());
    assertTrue(report.needsUpgrade() && !report.needsNewDisk());
    assertEquals(List.of(List.of("b"), List.of("b"), List.of("c"), List.of("c", "b")),
      List.of(report.liveFollowers(), report.lagging(), report.setBack(), report.successors()));
    assertEquals(List.of(List.of(TRANSFER), List.of(RIVAL)), List.of(report.transfers(), report.otherClusters()));
    assertEquals(List.of(usage(1), usage(2), usage(3), 1L, 2L, 4L, new Sighting(9, 10), 1_900_000_000L, "a:2/cluster/"),
      Stream.of(report.quota(), report.keyDigests(), report.backlog(), report.logBytes(), report.freeBytes(),
        report.snapshotBytes(), report.sightingOf("b"), report.certificateExpiry(), report.page())
        .map(Optional::orElseThrow).toList());
    assertEquals(Map.of("", Schema.of("hash", false, true)), report.schemas());
    assertEquals(MemberReport.FORMAT_LEVEL, report.formatLevel());
    assertEquals(golden(LEADER).getJsonObject("fingerprint").encode(),
      report.fingerprint().orElseThrow().toJson().encode());
  }

  @Test
  void aFaultThatOnlyAFieldShowsIsACondition() throws IOException {
    assertEquals(List.of("damaged", "disk-stalled", "state-machine-failed", "folder-lost", "disk-low"),
      MemberReport.read(built()).conditions().stream().map(ReportedCondition::kind).toList());
  }

  @Test
  void aConditionOfALaterReleaseKeepsItsImpact() throws IOException {
    assertEquals(new ReportedCondition("of-a-later-release", "b", "why", Impact.FAULT_TOLERANCE),
      MemberReport.read(full()).conditions().getFirst());
  }

  /** Everything that the methods without parameters read from a report. */
  private static Map<String, Object> readings(JsonObject json) throws ReflectiveOperationException {
    MemberReport report = MemberReport.read(json);
    Map<String, Object> readings = new TreeMap<>();
    for (Method method : MemberReport.class.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers()) && method.getParameterCount() == 0) {
        readings.put(method.getName(), method.invoke(report));
      }
    }
    readings.remove("json");
    readings.put("fingerprint", report.fingerprint().map(StateFingerprint::toJson));
    return readings;
  }

  @ParameterizedTest
  @MethodSource("keys")
  void aMalformedFieldCountsAsAbsent(String key) throws IOException, ReflectiveOperationException {
    JsonObject without = full();
    Object wrong = without.remove(key) instanceof String ? 17 : "text";
    assertEquals(readings(without), readings(full().put(key, wrong)));
    assertEquals(readings(without), readings(full().putNull(key)));
  }

  @ParameterizedTest
  @MethodSource("keys")
  void malformedContentSpoilsOnlyItsField(String key) throws IOException, ReflectiveOperationException {
    JsonObject report = full();
    Object wrong = JsonArray.of(JsonObject.of("x", 1), 17);
    if (report.getValue(key) instanceof JsonArray list) {
      report.put(key, JsonArray.of(wrong, list.getValue(0) instanceof JsonObject first ? spoiled(first, wrong) : 17));
    } else {
      report.put(key, report.getValue(key) instanceof JsonObject object ? spoiled(object, wrong) : wrong);
    }
    Map<String, Object> intact = readings(full());
    Map<String, Object> actual = readings(report);
    readings(full().putNull(key)).forEach((name, withoutField) -> {
      if (withoutField.equals(intact.get(name))) {
        assertEquals(withoutField, actual.get(name), name);
      }
    });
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
    MemberReport state = MemberReport.read(report);
    assertEquals(0, state.term());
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
