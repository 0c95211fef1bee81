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
 * Upgrades servers with groups from 21e07575, while requests with one command for each of two groups are retried at old
 * and new servers. A third group is created in the middle. Afterwards, that release must stop at the format switch.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FormatSwitchTrial {

  private static final List<String> GROUPS = List.of("north", "south");

  private final JsonObject orders = new JsonObject();
  private final JsonObject lateOrders = new JsonObject();

  @TempDir
  private Path folder;

  @Test
  void noRetryIsAppliedTwiceAndTheReleaseStopsAtTheSwitch() throws IOException {
    Build release = Build.released("21e07575", List.of(OrdersServer.class));
    Build current = release.workingTree();
    try (MixedCluster cluster = new MixedCluster(folder, OrdersServer.class, GROUPS)) {
      final ServerProcess first = cluster.servers.get(0);
      final ServerProcess last = cluster.servers.get(2);
      for (ServerProcess server : cluster.servers) {
        cluster.start(server, release);
      }
      orderAndRetry(cluster, false);
      replace(cluster, first, current);
      cluster.servers.forEach(server -> cluster.ask(server, "/create"));
      orderAndRetry(cluster, true);
      replace(cluster, cluster.servers.get(1), current);
      cluster.transferLeadership(first);
      orderAndRetry(cluster, true);
      cluster.transferLeadership(last);
      orderAndRetry(cluster, true);
      assertFalse(hasSwitch(first));

      replace(cluster, last, current);
      orderAndRetry(cluster, true);
      until("the switch", () -> hasSwitch(last));
      orderAndRetry(cluster, true);

      assertStopsAtTheSwitch(cluster, last, release, current);
      orderAndRetry(cluster, true);
    }
  }

  /** Sends a new order through each server, and then all orders through each server. */
  private void orderAndRetry(MixedCluster cluster, boolean hasLateGroup) {
    for (ServerProcess server : cluster.servers) {
      String id = "order-" + orders.size();
      cluster.ask(server, "/order/" + id);
      orders.put(id, 1);
      if (hasLateGroup) {
        cluster.ask(server, "/late/" + id);
        lateOrders.put(id, 1);
      }
    }
    for (ServerProcess server : cluster.servers) {
      orders.fieldNames().forEach(id -> cluster.ask(server, "/order/" + id));
      lateOrders.fieldNames().forEach(id -> cluster.ask(server, "/late/" + id));
      GROUPS.forEach(group -> assertEquals(orders, cluster.ask(server, "/counts/" + group)));
      if (hasLateGroup) {
        assertEquals(lateOrders, cluster.ask(server, "/counts/" + OrdersServer.LATE));
      }
    }
  }

  private static void assertStopsAtTheSwitch(MixedCluster cluster, ServerProcess server, Build release, Build current)
    throws IOException {
    server.stop();
    cluster.start(server, release);
    GROUPS.forEach(group -> until("the old release to stop in " + group,
      () -> cluster.ask(group, server, "/process").getJsonArray("conditions").contains("state-machine-failed")));
    assertTrue(server.printed().contains("formats of release 0.2.0"), server::printed);

    replace(cluster, server, current);
    cluster.takeSnapshot(server);
    server.stop();
    cluster.launch(server, release, JsonObject.of());
    until("the end of the process", () -> !server.isAlive());
    assertTrue(server.printed().contains("have format 4"), server::printed);
    cluster.start(server, current);
  }

  private static void replace(MixedCluster cluster, ServerProcess server, Build build) throws IOException {
    server.stop();
    cluster.start(server, build);
    cluster.awaitCatchUp(server);
  }

  /** True if a log file or the journal of the server has a switch. */
  private boolean hasSwitch(ServerProcess server) {
    try (Stream<Path> files = Files.walk(folder.resolve(server.id()))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("formats of release")) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
