package io.rafty.vertx.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.kill.Hotel.Edition;
import io.rafty.vertx.tool.Program;
import io.rafty.vertx.tool.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades the library of a cluster from c534df7c, which records no migrations and defaults, rolls it back, and
 * upgrades it again. The cluster runs {@link Hotel}, whose earlier changes the new checks would have rejected. The
 * trial needs the profile {@code trials}, which compiles the Kotlin classes.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SchemaFactsUpgradeTrial {

  private static final String RELEASE = "c534df7c";
  private static final int OLD_BOOKINGS = 20;
  private static final int BOOKINGS_PER_STEP = 10;
  private static final String REJECTION = "has the number 2, but the cluster has reached version 3 without it";

  @TempDir
  private Path folder;

  /** The bookings from before the steady load, as the current edition must show them. */
  private final Map<String, String> oldBookings = new HashMap<>();
  private Build release;
  private Build next;
  private HotelCluster cluster;

  @BeforeEach
  void build() throws IOException {
    release = Build.released(RELEASE, List.of(Hotel.class, HotelServer.class)).withKotlin();
    next = release.workingTree();
    cluster = new HotelCluster(folder.resolve("cluster"));
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void theLibraryIsUpgradedRolledBackAndUpgradedAgainWithoutChangingData() throws IOException {
    Path backup = folder.resolve("oldest.backup");
    Map<String, String> inBackup = runFirstEdition(backup);
    runMigratedEdition();
    ServerProcess withOldLog = cluster.servers.get(2);
    List<String> oldSnapshots = cluster.snapshotsOf(withOldLog);
    deploy(Edition.CURRENT, 3);

    cluster.client.startLoad();
    check("all servers run " + RELEASE);
    upgradeRollBackAndUpgrade();
    for (ServerProcess server : cluster.servers) {
      assertRejectsLateMigration(server);
    }
    assertEquals(oldSnapshots, cluster.snapshotsOf(withOldLog), "one server keeps its data from before paidAt");

    cluster.finishBackfill(cluster.servers);
    cluster.client.stopLoad();
    cluster.assertHealthy();
    for (ServerProcess server : cluster.servers) {
      assertEquals(0, cluster.assertHas(server, allBookings()), "bookings that were never acknowledged");
    }
    assertEquals(List.of(), cluster.alarms().stream().filter(line -> !line.contains(REJECTION)).toList());
    System.out.println("The longest wait for a booking was " + cluster.client.longestWait().toMillis() + " ms");
    ServerProcess.kill(cluster.servers);
    assertRestores(backup, inBackup);
  }

  /** Takes a backup that predates each change of the service, and returns its bookings as they must end up. */
  private Map<String, String> runFirstEdition(Path backup) throws IOException {
    deploy(Edition.FIRST, 0);
    cluster.client.open();
    cluster.client.book(OLD_BOOKINGS).forEach((name, line) -> {
      String[] fields = line.split(" ");
      // the price will be in cents, and these bookings have neither a card nor a time of payment
      oldBookings.put(name, fields[0] + " " + 100 * Long.parseLong(fields[1]) + " " + fields[2] + " null null");
    });
    cluster.rafty("backup", backup);
    return Map.copyOf(oldBookings);
  }

  /** Leaves the random defaults in each snapshot, and payments without {@code paidAt} in each snapshot and log. */
  private void runMigratedEdition() throws IOException {
    deploy(Edition.MIGRATED, 1);
    // the migration locks the guests, so it has finished when a booking succeeds
    cluster.client.book(OLD_BOOKINGS).forEach((name, line) -> oldBookings.put(name, line + " null"));
    for (ServerProcess server : cluster.servers) {
      cluster.processes.awaitCatchUp(server);
      cluster.takeSnapshot(server);
    }
    cluster.client.book(OLD_BOOKINGS).forEach((name, line) -> oldBookings.put(name, line + " null"));
  }

  /** Changes the application on the old library. A field without {@code @Since} needs a restart of all servers. */
  private void deploy(Edition edition, int version) throws IOException {
    ServerProcess.kill(cluster.servers);
    for (ServerProcess server : cluster.servers) {
      cluster.start(server, release, edition);
    }
    for (ServerProcess server : cluster.servers) {
      cluster.awaitVersion(server, version);
    }
    cluster.assertHealthy();
  }

  /** Each library leads while the other library follows, and the backfill must advance under each leader. */
  private void upgradeRollBackAndUpgrade() throws IOException {
    ServerProcess first = cluster.servers.get(0);
    ServerProcess second = cluster.servers.get(1);
    ServerProcess third = cluster.servers.get(2);
    replace(first, next, first);
    replace(second, next, third);
    replace(third, next, third);
    // shows that the facts are recorded, so that the old library gets them in a snapshot and in its log
    assertRejectsLateMigration(first);
    cluster.takeSnapshot(first);

    replace(first, release, first);
    cluster.takeSnapshot(first);
    replace(second, release, third);
    replace(third, release, third);
    cluster.takeSnapshot(second);

    // only the third server still has the facts, so as the leader it does not miss them itself
    replace(third, next, third);
    replace(first, next, third);
    replace(second, next, third);
  }

  private void replace(ServerProcess server, Build build, ServerProcess leader) throws IOException {
    restart(server, build, Edition.CURRENT);
    cluster.assertHealthy();
    cluster.processes.transferLeadership(leader);
    check(cluster.processes.nameOf(server) + " has restarted, and " + cluster.processes.nameOf(leader) + " leads");
  }

  private void restart(ServerProcess server, Build build, Edition edition) throws IOException {
    server.stop();
    cluster.client.awaitBookings(BOOKINGS_PER_STEP);
    cluster.start(server, build, edition);
  }

  /** Runs under load, so a server may already have bookings that are not acknowledged yet. */
  private void check(String step) {
    ServerProcess any = cluster.servers.get(0);
    long visitedRooms = cluster.awaitBackfillBeyond(any, cluster.awaitBackfillBeyond(any, 0));
    cluster.client.awaitBookings(BOOKINGS_PER_STEP);
    cluster.assertHealthy();
    Map<String, String> bookings = allBookings();
    cluster.servers.forEach(server -> cluster.assertHas(server, bookings));
    System.out.println("After " + bookings.size() + " bookings and " + visitedRooms + " rooms: " + step);
  }

  private Map<String, String> allBookings() {
    Map<String, String> all = new HashMap<>(oldBookings);
    all.putAll(cluster.client.acknowledged());
    return all;
  }

  private void assertRejectsLateMigration(ServerProcess server) throws IOException {
    restart(server, next, Edition.LATE_MIGRATION);
    cluster.awaitAnswer(server, "/status", "the rejection of a late migration",
      status -> status.encode().contains(REJECTION));
    restart(server, next, Edition.CURRENT);
    cluster.assertHealthy();
    check(cluster.processes.nameOf(server) + " has rejected a late migration");
  }

  /** The restart comes after the facts are recorded, while the server's snapshot is still that of the backup. */
  private void assertRestores(Path backup, Map<String, String> bookings) throws IOException {
    Path restoredFolder = folder.resolve("restored");
    try (HotelCluster restored = new HotelCluster(restoredFolder)) {
      ServerProcess server = restored.servers.get(0);
      Program.run("restore", backup, restoredFolder.resolve(server.id()), "--id", server.id(),
        "--address", restored.processes.addresses().get(0)).ends(ExitCode.OK);
      restored.start(server, next, Edition.CURRENT);
      restored.awaitVersion(server, 3);
      restored.finishBackfill(List.of(server));
      restored.assertHealthy();
      assertEquals(0, restored.assertHas(server, bookings), "bookings that are not in the backup");

      server.stop();
      restored.start(server, next, Edition.CURRENT);
      restored.assertHealthy();
      assertEquals(0, restored.assertHas(server, bookings), "bookings that are not in the backup");
      assertEquals(List.of(), restored.alarms());
    }
  }
}
