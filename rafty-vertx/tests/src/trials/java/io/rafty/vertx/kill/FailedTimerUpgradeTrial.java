package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets timers fail in two groups during a rolling upgrade from f0f00534. That release must get no mark while it is a
 * member, and must stop at a mark after a downgrade.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FailedTimerUpgradeTrial {

  private static final List<String> GROUPS = List.of("north", "south");

  @TempDir
  private Path folder;

  @Test
  void theMarkWaitsForAllMembersAndStopsTheRelease() throws IOException {
    Build release = Build.released("f0f00534", List.of(SeatsServer.class));
    Build current = release.workingTree();
    try (MixedCluster cluster = new MixedCluster(folder, SeatsServer.class, GROUPS)) {
      ServerProcess leader = cluster.servers.get(0);
      ServerProcess last = cluster.servers.get(2);
      for (ServerProcess server : cluster.servers) {
        cluster.start(server, release);
      }
      replace(cluster, leader, current);
      replace(cluster, cluster.servers.get(1), current);
      cluster.transferLeadership(leader);
      GROUPS.forEach(group -> cluster.ask(group, leader, "/hold/A1"));
      awaitCondition(cluster, leader, "timer-failed");
      cluster.takeSnapshot(leader);
      replace(cluster, last, release);
      assertFalse(hasMark(leader));

      replace(cluster, last, current);
      until("a mark", () -> hasMark(last));
      assertStopsAtTheMark(cluster, last, release, current);

      Files.createFile(folder.resolve("fixed"));
      for (ServerProcess server : cluster.servers) {
        replace(cluster, server, current);
      }
      GROUPS.forEach(group -> until("the timer of " + group, () -> held(cluster, group, last) == 0));

      // without a failed timer, a snapshot has the format of the release again
      for (ServerProcess server : cluster.servers) {
        cluster.awaitCatchUp(server);
        GROUPS.forEach(group -> cluster.takeSnapshot(server, group));
      }
      for (ServerProcess server : cluster.servers) {
        replace(cluster, server, release);
      }
      GROUPS.forEach(group -> assertEquals(0, held(cluster, group, last)));
    }
  }

  private static void assertStopsAtTheMark(MixedCluster cluster, ServerProcess server, Build release, Build current)
    throws IOException {
    server.stop();
    cluster.start(server, release);
    awaitCondition(cluster, server, "state-machine-failed");
    long stoppedAt = cluster.ask(server, "/status").getLong("lastApplied");
    cluster.ask(cluster.servers.get(0), "/hold/A2");
    until("a later entry", () -> cluster.ask(server, "/status").getLong("commitIndex") > stoppedAt + 1);
    assertEquals(stoppedAt, cluster.ask(server, "/status").getLong("lastApplied"));

    replace(cluster, server, current);
    assertEquals(2, held(cluster, cluster.group, server));
    cluster.takeSnapshot(server);
    server.stop();
    cluster.launch(server, release, JsonObject.of());
    until("the end of the process", () -> !server.isAlive());
    assertTrue(server.printed().contains("has format 5, but this release reads 1 to 4"), server::printed);
    cluster.start(server, current);
  }

  private static void replace(MixedCluster cluster, ServerProcess server, Build build) throws IOException {
    server.stop();
    cluster.start(server, build);
    cluster.awaitCatchUp(server);
  }

  private static int held(MixedCluster cluster, String group, ServerProcess server) {
    return cluster.ask(group, server, "/held").getInteger("count");
  }

  private static void awaitCondition(MixedCluster cluster, ServerProcess server, String kind) {
    GROUPS.forEach(group -> until(kind + " in " + group,
      () -> cluster.ask(group, server, "/process").getJsonArray("conditions").contains(kind)));
  }

  /** True if a log file or the journal of the server has a mark. */
  private boolean hasMark(ServerProcess server) {
    try (Stream<Path> files = Files.walk(folder.resolve(server.id()))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("timerFailed")) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
