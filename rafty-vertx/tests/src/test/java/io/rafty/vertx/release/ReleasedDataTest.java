package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.cluster.InProcessManagers;
import io.rafty.vertx.tool.Program;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the data of every release, and compares all of it with what that release had acknowledged. A second start shows
 * that the first start has left usable data. With {@code -Drafty.release=NAME}, the test first writes the fixtures that
 * this release does not have yet.
 */
class ReleasedDataTest {

  /** The one release whose data needs {@code rafty migrate}. */
  static final String MIGRATED = "af37554";
  static final int STARTS = 2;
  private static final List<String> SERVERS = List.of("1", "2", "3");

  /** The fixtures that every build opens. They are from the latest release. */
  private static final List<List<Object>> SAMPLE = List.of(List.of("21e07575", "transactions"));

  /**
   * The fixtures that {@link ServiceOfDataTest}, {@code ReleasedHotelTest} and the examples' {@code ReleasedStoreTest}
   * open.
   */
  private static final List<String> OF_OTHER_TESTS =
    List.of("service", "service-backup", "hotel", "hotel-backup", "rocks", "rocks-backup");

  /** The releases that have the fixture "warehouse", but have recorded no facts with its schema. */
  private static final List<String> WITHOUT_FACTS = List.of("4a9f3a35", "080440d2", "c534df7c");
  private static final String LATE_MIGRATION = "has the number 1, but the cluster has reached version 2 without it";
  private static final String OTHER_SNAPSHOT = "not a snapshot of a key-value store";
  private static final String OTHER_KIND = "was written by Service.create: start this server with Service.create";

  @BeforeAll
  static void recordIfAsked(@TempDir Path scratch) throws IOException {
    String release = System.getProperty("rafty.release", "");
    if (!release.isEmpty()) {
      new DataRecorder(release, scratch).recordMissing();
    }
  }

  static List<Arguments> fixtures() throws IOException {
    List<Arguments> all = new ArrayList<>();
    for (String release : Fixtures.releases()) {
      assertFalse(Fixtures.of(release).isEmpty(), "the release " + release + " has no data");
      Fixtures.of(release).stream().filter(name -> !OF_OTHER_TESTS.contains(name))
        .forEach(name -> all.add(Arguments.of(release, name)));
    }
    return all;
  }

  static List<Arguments> sample() throws IOException {
    return fixtures().stream().filter(fixture -> SAMPLE.contains(List.of(fixture.get()))).toList();
  }

  static List<Arguments> others() throws IOException {
    return fixtures().stream().filter(fixture -> !SAMPLE.contains(List.of(fixture.get()))).toList();
  }

  static List<String> releasesWithFacts() throws IOException {
    return Fixtures.releasesWith("warehouse").stream().filter(release -> !WITHOUT_FACTS.contains(release)).toList();
  }

  @ParameterizedTest(name = "{1} of {0}")
  @MethodSource("sample")
  void theLastReleaseOpensWhole(String release, String name, @TempDir Path folder) throws IOException {
    assertOpensWhole(release, name, folder);
  }

  @ParameterizedTest(name = "{1} of {0}")
  @MethodSource("others")
  @Tag("full")
  void dataOfAReleaseOpensWhole(String release, String name, @TempDir Path folder) throws IOException {
    assertOpensWhole(release, name, folder);
  }

  /** All servers start with the wrong code, so each can know the earlier migrations only from its own folder. */
  @ParameterizedTest
  @MethodSource("releasesWithFacts")
  @Tag("full")
  @ExpectSevere(LATE_MIGRATION)
  void theRecordedMigrationsAreKnownFromASnapshotAndFromALog(String release, @TempDir Path folder) throws IOException {
    Fixtures.unpack(release, "warehouse", folder);
    Warehouse late = new Warehouse(Warehouse.Stage.LATE);
    JsonArray ports = Fixtures.contents(release, "warehouse").getJsonArray("ports");
    try (StoredCluster cluster = new StoredCluster(late::verticle, folder.resolve("warehouse"), ports)) {
      cluster.assertRejection(LATE_MIGRATION, List.of(0, 1, 2));
    }
    assertEquals(Set.of(), late.visited(), "elements that the rejected code has visited");
  }

  /** Server 4 does not start because of its snapshot. Server 3 has none, and stops at the first transaction. */
  @Test
  @Tag("full")
  @ExpectSevere({OTHER_SNAPSHOT, OTHER_KIND})
  void aRollingDeployOfAnotherKindIsRefusedAndCanBeTakenBack(@TempDir Path folder) throws IOException {
    String name = "transactions";
    Fixtures.unpack("service-create", name, folder);
    JsonObject contents = Fixtures.contents("service-create", name);
    try (StoredCluster cluster = new StoredCluster(name, folder.resolve(name), contents.getJsonArray("ports"))) {
      cluster.start();
      cluster.deployAs("kv");
      cluster.stopLastServer();
      String message = assertThrows(RuntimeException.class, cluster::startNextServer).getMessage();
      assertTrue(message.contains(OTHER_SNAPSHOT), message);

      cluster.stopLastServer();
      cluster.startNextServer();
      cluster.awaitRejection(OTHER_KIND, 2);
      cluster.stopLastServer();

      cluster.deployAs(name);
      cluster.start();
      assertWholeAndContinue(new StoredLoans(cluster, contents.getJsonObject("service")));
    }
  }

  private static void assertOpensWhole(String release, String name, Path folder) throws IOException {
    Fixtures.unpack(release, name, folder);
    Path data = folder.resolve(name);
    Path backup = folder.resolve("kv.backup");
    if (release.equals(MIGRATED)) {
      (name.equals("backup") ? List.of(backup) : SERVERS.stream().map(data::resolve).toList())
        .forEach(old -> rafty("migrate", old));
    }
    JsonObject contents = Fixtures.contents(release, name);
    switch (name) {
      case "backup" -> backupIsRestored(backup, data, contents);
      case "transactions-backup" -> serviceIsRestored(name, folder.resolve("transactions.backup"), data, contents);
      case "warehouse" -> warehouseResumesItsWork(data, contents.getJsonArray("ports"), contents);
      case "warehouse-backup" -> {
        restore(folder.resolve("warehouse.backup"), data);
        warehouseResumesItsWork(data, JsonArray.of(1), contents);
      }
      case "backfill" -> backfillResumes(data, contents.getJsonArray("ports"));
      case "cluster-manager" -> managersHaveTheirData(data, contents);
      case KeyDigestsFixture.NAME -> KeyDigestsFixture.assertOpensWhole(data, contents);
      case FailedTimerFixture.NAME -> FailedTimerFixture.assertOpensWhole(data, contents);
      case OutvotedFixture.NAME -> OutvotedFixture.assertOpensWhole(data, contents);
      case RestoredNumbersFixture.NAME -> RestoredNumbersFixture.assertOpensWhole(data, contents);
      default -> serversHaveTheirData(name, data, contents);
    }
  }

  private static void serversHaveTheirData(String name, Path data, JsonObject contents) throws IOException {
    for (int start = 0; start < STARTS; start++) {
      try (StoredCluster cluster = new StoredCluster(name, data, contents.getJsonArray("ports"))) {
        if (StoredCluster.WITH_ZONES.contains(name)) {
          cluster.assertFirstServerKnows(contents.getJsonObject("clusters"));
        }
        cluster.start();
        cluster.assertClusters(contents.getJsonObject("clusters"));
        if (contents.containsKey("deleted")) {
          assertStaysDeleted(cluster, data, contents.getJsonObject("deleted"), start == 0);
        }
        if (contents.containsKey("service")) {
          assertWholeAndContinue(new StoredLoans(cluster, contents.getJsonObject("service")));
        } else if (name.equals("jobs")) {
          StoredJobs jobs = new StoredJobs(cluster, contents.getJsonObject("jobs"));
          jobs.assertWhole();
          jobs.assertRunsContinue(start == 0);
        } else if (name.equals("shared")) {
          assertWholeAndContinue(new StoredItems(cluster, contents.getJsonObject("shared")));
        } else {
          contents.getJsonObject("stores").forEach(store ->
            assertWholeAndContinue(new StoredKeys(cluster, store.getKey(), (JsonObject) store.getValue())));
        }
      }
    }
    for (int server = 1; server <= contents.getJsonArray("ports").size(); server++) {
      for (String group : contents.getJsonObject("clusters").fieldNames()) {
        rafty("verify", data.resolve(server + group));
      }
    }
  }

  /**
   * Server 3 has missed the deletion. At its first start, it learns of the deletion from the other servers, and moves
   * its copy of the group aside.
   */
  private static void assertStaysDeleted(StoredCluster cluster, Path data, JsonObject group, boolean firstStart) {
    String name = group.getString("name");
    if (firstStart) {
      until("server 3 removes the deleted group", () -> !cluster.deletions().isEmpty());
    }
    assertEquals(firstStart ? List.of(new DeletedGroup(name, group.getString("id"), true, false)) : List.of(),
      cluster.deletions());
    assertTrue(Files.isDirectory(data.resolve("3/deleted/" + name + ".1")), "server 3 keeps its copy aside");
    for (int server = 0; server < cluster.size(); server++) {
      assertFalse(Files.exists(data.resolve((server + 1) + "/groups/" + name)), "the folder at " + (server + 1));
      JsonObject groups = cluster.ask(server, HttpMethod.GET, "/groups", Buffer.buffer(), Map.of()).bodyAsJsonObject();
      assertEquals(new JsonArray(), groups.getJsonArray("absent", new JsonArray()), "groups that count as existing");
    }
  }

  /** Restores a backup into the folder of server 1. Services continue with the next id that they have stored. */
  static void restore(Path backup, Path data) {
    rafty("verify", backup);
    rafty("restore", backup, data.resolve("1"), "--id", "1", "--address", "localhost:1", "--next-id", "1");
  }

  private static void serviceIsRestored(String name, Path backup, Path data, JsonObject contents) throws IOException {
    restore(backup, data);
    for (int start = 0; start < STARTS; start++) {
      try (StoredCluster cluster = new StoredCluster(name, data, JsonArray.of(1))) {
        cluster.start();
        assertWholeAndContinue(new StoredLoans(cluster, contents));
      }
    }
  }

  /** The first start finishes the migration and the consumer's backlog. The second start must repeat neither. */
  private static void warehouseResumesItsWork(Path data, JsonArray ports, JsonObject contents) throws IOException {
    int position = StoredWarehouse.RECORDED_POSITION;
    for (int start = 0; start < STARTS; start++) {
      Warehouse deployment = new Warehouse(Warehouse.Stage.FIXED);
      try (StoredCluster cluster = new StoredCluster(deployment::verticle, data, ports)) {
        cluster.start();
        StoredWarehouse warehouse = new StoredWarehouse(cluster, deployment, contents);
        warehouse.assertEachElementIsMigratedOnce();
        if (start == 0) {
          warehouse.assertMigrationHasResumed();
        } else {
          assertEquals(Set.of(), deployment.visited(), "elements that a finished migration has visited");
        }
        warehouse.assertWhole();
        warehouse.addItems("start-" + start);
        warehouse.assertConsumerResumesAfter(position);
        // a restored backup is a new cluster
        if (contents.containsKey("clusterId")) {
          warehouse.assertConsumerKeysAfter(position);
        }
        position = contents.getJsonArray("events").size();
      }
    }
    for (int server = 1; server <= ports.size(); server++) {
      rafty("verify", data.resolve(String.valueOf(server)));
    }
  }

  private static void backfillResumes(Path data, JsonArray ports) throws IOException {
    for (int start = 0; start < STARTS; start++) {
      Readings deployment = new Readings(Warehouse.Stage.FIXED);
      try (StoredCluster cluster = new StoredCluster(deployment::verticle, data, ports)) {
        cluster.start();
        deployment.assertBackfillResumes(cluster);
      }
    }
  }

  private static void backupIsRestored(Path backup, Path data, JsonObject contents) throws IOException {
    restore(backup, data);
    for (int start = 0; start < STARTS; start++) {
      try (StoredCluster cluster = new StoredCluster("backup", data, JsonArray.of(1))) {
        cluster.start();
        assertWholeAndContinue(new StoredKeys(cluster, "", contents));
      }
    }
  }

  private static void managersHaveTheirData(Path data, JsonObject contents) {
    List<Integer> ports = contents.getJsonArray("ports").stream().map(Integer.class::cast).toList();
    long token = contents.getLong("token");
    Optional<JsonObject> markers = Optional.ofNullable(contents.getJsonObject("markers"));
    markers.ifPresent(new StoredMarkers(data)::assertFilesHave);
    for (int start = 0; start < STARTS; start++) {
      try (InProcessManagers managers = new InProcessManagers()) {
        List<StoredObjects> nodes = managers.start(data, ports).stream().map(StoredObjects::new).toList();
        nodes.forEach(node -> assertEquals(contents.getJsonObject("data"), node.contents()));
        long next = nodes.get(0).tokenOf("start " + start);
        assertTrue(next > token, "the token of a lock is " + next + ", after " + token);
        token = next;
        markers.ifPresent(new StoredMarkers(data)::assertHistoryContinues);
      }
    }
  }

  private static void assertWholeAndContinue(StoredKeys store) {
    store.assertWhole();
    store.addAKey();
  }

  private static void assertWholeAndContinue(StoredLoans loans) {
    loans.assertWhole();
    loans.addALoan();
  }

  private static void assertWholeAndContinue(StoredItems items) {
    items.assertWhole();
    await(items.lock("released").unlock());
    await(items.lock("kept").unlock());
    items.count("visits", 1);
  }

  private static void rafty(Object... args) {
    Program program = Program.run(args);
    assertEquals(0, program.code(), () -> "rafty " + List.of(args) + ": " + program);
  }
}
