package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Internals;
import io.rafty.vertx.cluster.InProcessManagers;
import io.rafty.vertx.tool.Program;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Writes the data fixtures of a release with the current sources. Most folders are packed while their servers are
 * running but idle, so those fixtures contain what a crash would leave.
 *
 * @param scratch an empty folder
 */
record DataRecorder(String release, Path scratch) {

  /** The ports serve only as names of the servers. Nothing listens on them. */
  private static final List<Integer> PORTS = List.of(1, 2, 3);

  /** Records the fixtures that the release does not have yet. */
  void recordMissing() throws IOException {
    List<String> present = Fixtures.of(release);
    if (!present.contains("kv")) {
      keyValuesAndBackup();
    }
    if (!present.contains("groups")) {
      several("groups", StoredCluster.GROUPS.get(0), StoredCluster.GROUPS.subList(0, 2));
    }
    if (!present.contains("machines")) {
      several("machines", "", List.of("", "/archive"));
    }
    if (!present.contains("shared")) {
      sharedData();
    }
    if (!present.contains("jobs")) {
      jobs();
    }
    if (!present.contains("cluster-manager")) {
      clusterManager();
    }
    if (!present.contains("migrated")) {
      migrated();
    }
    if (!present.contains("transactions")) {
      serviceAndBackup();
    }
    if (!present.contains("warehouse")) {
      warehouseAndBackup();
    }
    if (!present.contains("backfill")) {
      backfill();
    }
    if (!present.contains("deleted-group")) {
      deletedGroups();
    }
    if (!present.contains("scoped-keys")) {
      scopedKeys();
    }
    addIfMissing(KeyDigestsFixture.NAME, KeyDigestsFixture::write);
    addIfMissing(FailedTimerFixture.NAME, FailedTimerFixture::write);
    addIfMissing(OutvotedFixture.NAME, OutvotedFixture::write);
    addIfMissing(RestoredNumbersFixture.NAME, RestoredNumbersFixture::write);
  }

  /** Runs servers in a folder, stops them, and returns what their data must contain. */
  private interface FolderWriter {

    JsonObject write(Path folder, JsonArray ports) throws IOException;
  }

  private void addIfMissing(String name, FolderWriter writer) throws IOException {
    if (!Fixtures.of(release).contains(name)) {
      Fixtures.add(release, name, scratch.resolve(name), writer.write(scratch.resolve(name), new JsonArray(PORTS)));
    }
  }

  private StoredCluster cluster(String name) throws IOException {
    return new StoredCluster(name, scratch.resolve(name), new JsonArray(PORTS));
  }

  private void add(String name, StoredCluster cluster, String part, JsonObject contents) throws IOException {
    cluster.awaitAgreement();
    Fixtures.add(release, name, scratch.resolve(name),
      JsonObject.of("ports", PORTS, "clusters", cluster.clusters(0), part, contents));
  }

  /**
   * Records a key-value store and its backup. The servers take their snapshots at different entries, and server 3 lacks
   * the last writes.
   */
  private void keyValuesAndBackup() throws IOException {
    try (StoredCluster cluster = cluster("kv")) {
      cluster.start();
      StoredKeys store = StoredKeys.empty(cluster, "");
      store.fill("first");
      store.putBytes("larger than a block", 70_000);
      cluster.snapshot(0, "");
      store.fill("second");
      store.delete("first-4");
      cluster.awaitAgreement();
      Path backup = scratch.resolve("kv.backup");
      Program saved = Program.run("backup", "--servers", "127.0.0.1:" + cluster.port(1), backup);
      assertEquals(0, saved.code(), saved::toString);
      final JsonObject inBackup = store.contents().copy();
      cluster.snapshot(2, "");
      store.fill("third");
      store.delete("second-4");
      cluster.stopLastServer();
      store.fill("last");
      Fixtures.add(release, "backup", backup, inBackup);
      add("kv", cluster, "stores", JsonObject.of("", store.contents()));
    }
  }

  /**
   * Records a fixture with several stores. The last writes go to all stores concurrently, so that groups use their
   * journal.
   */
  private void several(String name, String withSnapshots, List<String> prefixes) throws IOException {
    try (StoredCluster cluster = cluster(name)) {
      cluster.start();
      List<StoredKeys> stores = prefixes.stream().map(prefix -> StoredKeys.empty(cluster, prefix)).toList();
      stores.forEach(store -> store.fill("first"));
      for (int server = 0; server < cluster.size(); server++) {
        cluster.snapshot(server, withSnapshots);
      }
      stores.stream().map(store -> CompletableFuture.runAsync(() -> List.of("second", "last").forEach(store::fill)))
        .toList().forEach(CompletableFuture::join);
      JsonObject contents = new JsonObject();
      stores.forEach(store -> contents.put(store.prefix(), store.contents()));
      add(name, cluster, "stores", contents);
    }
  }

  /**
   * Records the keys of users in a cluster that was founded without scopes, so that an entry announces them. Server 3
   * has that entry in its log, and the others have it in their snapshots.
   */
  private void scopedKeys() throws IOException {
    String name = "scoped-keys";
    String unscoped = "f0f00534";
    Fixtures.unpack(unscoped, "kv", scratch.resolve(unscoped));
    Files.move(scratch.resolve(unscoped).resolve("kv"), scratch.resolve(name));
    try (StoredCluster cluster = cluster(name)) {
      cluster.start();
      until("the announcement of scopes", () -> Stream.of(0, 1, 2).allMatch(server -> ((OptionalLong)
        Internals.get(cluster.node(server, ""), "context.machine.commandCheck.keyScopes.from")).isPresent()));
      StoredKeys store =
        new StoredKeys(cluster, "", Fixtures.contents(unscoped, "kv").getJsonObject("stores").getJsonObject(""));
      store.fillWithScopes("first");
      cluster.awaitAgreement();
      List.of(0, 1).forEach(server -> cluster.snapshot(server, ""));
      store.fillWithScopes("last");
      add(name, cluster, "stores", JsonObject.of("", store.contents()));
    }
  }

  /** Records shared data. The log is compacted, its files are reused, and a lock is held at the end. */
  private void sharedData() throws IOException {
    try (StoredCluster cluster = cluster("shared")) {
      cluster.start();
      JsonObject contents = StoredItems.nothing();
      StoredItems items = new StoredItems(cluster, contents);
      items.fill(0, 100);
      for (int server = 0; server < cluster.size(); server++) {
        cluster.snapshot(server, "");
      }
      items.fill(100, 106);
      items.lock("kept");
      add("shared", cluster, "shared", contents);
    }
  }

  /** Records two jobs with a schedule, one of which is paused. Server 3 has no snapshot. */
  private void jobs() throws IOException {
    try (StoredCluster cluster = cluster("jobs")) {
      cluster.start();
      JsonObject contents = StoredJobs.nothing();
      new StoredJobs(cluster, contents).fill();
      cluster.awaitAgreement();
      List.of(0, 1).forEach(server -> cluster.snapshot(server, ""));
      add("jobs", cluster, "jobs", contents);
    }
  }

  /**
   * Records a service with three voters and a read replica, each in its own zone. Timers, events and idempotency keys
   * are both in the snapshots and after them. Server 3 has no snapshot.
   */
  private void serviceAndBackup() throws IOException {
    String name = "transactions";
    List<Integer> ports = List.of(1, 2, 3, 4);
    Path folder = scratch.resolve(name);
    try (StoredCluster cluster = new StoredCluster(name, folder, new JsonArray(ports))) {
      cluster.start();
      StoredLoans loans = StoredLoans.empty(cluster);
      loans.fill("first");
      cluster.awaitAgreement();
      List.of(0, 1, 3).forEach(server -> cluster.snapshot(server, ""));
      Fixtures.add(release, name + "-backup", backup(cluster, name), loans.contents());
      loans.fill("last");
      cluster.awaitAgreement();
      Fixtures.add(release, name, folder,
        JsonObject.of("ports", ports, "clusters", cluster.clusters(0), "service", loans.contents()));
      loans.assertNoTimerHasFired();
    }
  }

  /**
   * Records a service in which a consumer and a migration are both in progress. Writes, timers, events and idempotency
   * keys are both in the snapshots and after them. Server 3 has no snapshot, so it has the facts of the schema only in
   * its log.
   */
  private void warehouseAndBackup() throws IOException {
    Path folder = scratch.resolve("warehouse");
    JsonObject contents = StoredWarehouse.nothing();
    Warehouse old = new Warehouse(Warehouse.Stage.OLD);
    try (StoredCluster cluster = new StoredCluster(old::verticle, folder, new JsonArray(PORTS))) {
      cluster.start();
      StoredWarehouse warehouse = new StoredWarehouse(cluster, old, contents);
      warehouse.fillNumbers();
      warehouse.fill(Warehouse.FIRST);
      warehouse.fill("second");
      warehouse.awaitPosition(StoredWarehouse.RECORDED_POSITION);
    }
    Warehouse stuck = new Warehouse(Warehouse.Stage.STUCK);
    try (StoredCluster cluster = new StoredCluster(stuck::verticle, folder, new JsonArray(PORTS))) {
      cluster.start();
      until("the last element of the migration", () -> stuck.visited().contains(Warehouse.NUMBERS - 1));
      StoredWarehouse warehouse = new StoredWarehouse(cluster, stuck, contents);
      warehouse.holdBriefly("second");
      cluster.awaitAgreement();
      List.of(0, 1).forEach(server -> cluster.snapshot(server, ""));
      Fixtures.add(release, "warehouse-backup", backup(cluster, "warehouse"), contents);
      warehouse.fill("last");
      warehouse.holdBriefly("last");
      cluster.awaitAgreement();
      Fixtures.add(release, "warehouse", folder,
        contents.put("ports", PORTS).put("clusterId", cluster.node(0, "").state().configuration().clusterId()));
      warehouse.assertNoTimerHasFired();
    }
  }

  /** Records a backfill that is in progress. Server 3 has no snapshot, so it has the progress only in its log. */
  private void backfill() throws IOException {
    Path folder = scratch.resolve("backfill");
    Readings old = new Readings(Warehouse.Stage.OLD);
    try (StoredCluster cluster = new StoredCluster(old::verticle, folder, new JsonArray(PORTS))) {
      cluster.start();
      old.fill(cluster);
      cluster.awaitAgreement();
    }
    Readings stuck = new Readings(Warehouse.Stage.STUCK);
    try (StoredCluster cluster = new StoredCluster(stuck::verticle, folder, new JsonArray(PORTS))) {
      cluster.start();
      stuck.awaitLastEntry();
      cluster.awaitAgreement();
      List.of(0, 1).forEach(server -> cluster.snapshot(server, ""));
      Fixtures.add(release, "backfill", folder, JsonObject.of("ports", PORTS));
    }
  }

  private Path backup(StoredCluster cluster, String name) throws IOException {
    return Files.write(scratch.resolve(name + ".backup"), cluster.backup().getBytes());
  }

  /**
   * The group "again" is deleted and created anew. The group "gone" is deleted while server 3 is down, so that server
   * still has its folder, and only the registries of the other two servers say that the group is deleted.
   */
  private void deletedGroups() throws IOException {
    try (StoredCluster cluster = cluster("deleted-group")) {
      cluster.start();
      StoredKeys.empty(cluster, "/groups/again").putBytes("old", 1);
      cluster.deleteGroup("/groups/again");
      cluster.createGroup("/groups/again");
      JsonObject stores = new JsonObject();
      for (String path : StoredCluster.REMAINING_GROUPS) {
        StoredKeys store = StoredKeys.empty(cluster, path);
        store.fill("first");
        store.contents().getJsonArray("deleted").add("old");
        stores.put(path, store.contents());
      }
      cluster.createGroup("/groups/gone");
      StoredKeys.empty(cluster, "/groups/gone").putBytes("old", 1);
      cluster.awaitAgreement();
      String gone = cluster.node(2, "/groups/gone").state().configuration().clusterId();
      cluster.stopLastServer();
      cluster.deleteGroup("/groups/gone");
      cluster.awaitAgreement();
      Fixtures.add(release, "deleted-group", scratch.resolve("deleted-group"), JsonObject.of("ports", PORTS,
        "clusters", cluster.clusters(0), "stores", stores, "deleted", JsonObject.of("name", "gone", "id", gone)));
    }
  }

  /**
   * Records the cluster manager's data and its markers files. The "early" objects are in a snapshot, and the "late"
   * objects are in the log.
   */
  private void clusterManager() throws IOException {
    Path folder = scratch.resolve("cluster-manager");
    try (InProcessManagers managers = new InProcessManagers()) {
      List<StoredObjects> nodes = managers.start(folder, PORTS).stream().map(StoredObjects::new).toList();
      nodes.get(0).fill("early");
      until("a snapshot on each node", () -> {
        nodes.get(1).writeBulk();
        return Stream.of("1", "2", "3").allMatch(node -> hasSnapshot(folder.resolve(node)));
      });
      nodes.get(2).fill("late");
      long token = nodes.get(0).tokenOf("first");
      JsonObject data = nodes.get(0).contents();
      nodes.forEach(node -> assertEquals(data, node.contents()));
      Fixtures.add(release, "cluster-manager", folder, JsonObject.of("ports", PORTS, "token", token, "data", data,
        "markers", new StoredMarkers(folder).awaitContents()));
    }
  }

  /** Records a key-value store that {@code rafty migrate} has converted, before any server has used it. */
  private void migrated() throws IOException {
    Path old = scratch.resolve(ReleasedDataTest.MIGRATED);
    Fixtures.unpack(ReleasedDataTest.MIGRATED, "kv", old);
    Path folder = Files.move(old.resolve("kv"), scratch.resolve("migrated"));
    for (String server : List.of("1", "2", "3")) {
      Program migration = Program.run("migrate", folder.resolve(server));
      assertEquals(0, migration.code(), migration::toString);
    }
    Fixtures.add(release, "migrated", folder, Fixtures.contents(ReleasedDataTest.MIGRATED, "kv"));
  }

  private static boolean hasSnapshot(Path folder) {
    String[] names = folder.resolve("snapshots").toFile().list();
    return names != null && Stream.of(names).anyMatch(name -> name.endsWith(".snapshot"));
  }
}
