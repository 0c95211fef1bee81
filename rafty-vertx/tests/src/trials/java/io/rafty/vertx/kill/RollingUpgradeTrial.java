package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three processes under load from a release to the working tree, one after the other and with their folders,
 * and downgrades them again. No write may be lost or applied twice. The release is built from the repository's history;
 * {@code -Drafty.upgrade.from=COMMIT} names another.
 */
class RollingUpgradeTrial {

  private static final String RELEASE = System.getProperty("rafty.upgrade.from", "2da5714d");
  private static final long PAUSE_MILLIS = 10;
  private static final int CALLERS = 4;
  /** After so many snapshots, a leader no longer has the entries that a stopped server needs. */
  private static final int SNAPSHOTS_AHEAD = 3;

  private final Map<String, Integer> seen = new TreeMap<>();
  private final List<String> keyed = new ArrayList<>();
  private MixedCluster cluster;
  private Path folder;
  private RaftClient withKeys;

  @BeforeEach
  void prepare(@TempDir Path folder) throws IOException {
    this.folder = folder;
    cluster = new MixedCluster(folder);
    withKeys = RaftClient.create(cluster.vertx, new RaftClientOptions().setServers(cluster.addresses())
      .setRequestTimeout(Waiting.HANGS));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aClusterUnderLoadIsUpgradedServerByServerAndBack() throws IOException {
    Build release = Build.released(RELEASE);
    Build next = release.workingTree();
    for (ServerProcess server : cluster.servers) {
      cluster.start(server, release);
    }
    cluster.load.begin(PAUSE_MILLIS);
    RepeatingWriters repeating = new RepeatingWriters(cluster.vertx, cluster.addresses());
    repeating.start(CALLERS);

    for (Build build : List.of(next, release)) {
      for (ServerProcess server : cluster.servers) {
        replace(server, build);
        loseEachLeader();
      }
    }

    List<String> repeated = new ArrayList<>(repeating.stop());
    repeated.addAll(keyed);
    cluster.load.check();
    ServerProcess first = cluster.servers.get(0);
    List<String> journal = await(cluster.load.access().journal(first));
    assertEquals(List.of(), Journals.faults(repeated, List.of(), Map.of(first.id(), journal)));
    for (ServerProcess server : cluster.servers) {
      assertEquals(List.of(), Files.readAllLines(folder.resolve(server.id() + ".log")).stream()
        .filter(line -> line.contains("event=Diverged")).toList(), "false alarms");
    }
    for (List<Build> pair : List.of(List.of(release, next), List.of(next, release))) {
      for (String what : List.of("a snapshot sent by %s to %s", "a majority of only %s, as leader, and %s",
        "a folder with reused files left by %s to %s")) {
        assertTrue(seen.containsKey(what.formatted(pair.get(0).name(), pair.get(1).name())), seen::toString);
      }
    }
    System.out.println(journal.size() + " writes applied, each once, in " + cluster.ask(first, "/status")
      .getLong("term") + " terms. Sent until answered: " + repeated.size() + ". Sent once: "
      + cluster.load.writers().summary());
    seen.forEach((what, times) -> System.out.println("  " + times + " x " + what));
  }

  /** Stops a server while it leads, and keeps it away until only a snapshot can bring it back. */
  private void replace(ServerProcess server, Build build) throws IOException {
    cluster.lead(server);
    until("a reused file of server " + server.id(), () -> cluster.hasReusedFile(server));
    cluster.stop(server);
    if (cluster.hasReusedFile(server)) {
      note("a folder with reused files left by %s to %s", cluster.buildOf(server), build);
    }
    List<ServerProcess> others = cluster.servers.stream().filter(other -> other != server).toList();
    for (ServerProcess leader : others) {
      cluster.lead(leader);
      cluster.awaitSnapshots(leader, SNAPSHOTS_AHEAD);
      note("a majority of only %s, as leader, and %s", cluster.buildOf(leader),
        cluster.buildOf(others.get(1 - others.indexOf(leader))));
    }
    cluster.start(server, build);
    cluster.awaitCatchUp(server);
    if (cluster.ask(server, "/process").getInteger("received") > 0) {
      note("a snapshot sent by %s to %s", cluster.buildOf(cluster.load.awaitLeader("a leader", 0).server()), build);
    }
  }

  /** Each server leads, takes a new idempotency key and all earlier ones, and is killed. */
  private void loseEachLeader() throws IOException {
    for (ServerProcess server : cluster.servers) {
      cluster.lead(server);
      keyed.add("key-" + keyed.size());
      for (String key : keyed) {
        assertEquals(key, await(withKeys.request(key, Buffer.buffer(key))).toString());
      }
      ServerProcess.kill(List.of(server));
      note("kill -9 of a leader of %s", cluster.buildOf(server));
      cluster.load.awaitAcknowledgements("after the death of server " + server.id());
      cluster.start(server, cluster.buildOf(server));
      cluster.awaitCatchUp(server);
    }
  }

  private void note(String what, Build... builds) {
    seen.merge(what.formatted(List.of(builds).stream().map(Build::name).toArray()), 1, Integer::sum);
  }
}
