package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Servers of the working tree refuse those of f0f00534, and name the step that ends the refusal. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class OldServerTrial {

  private static final String STEP = "upgrade that server to release 21e07575 first";
  private static final long PAUSE_MILLIS = 10;

  @TempDir
  private Path folder;

  static List<List<String>> groups() {
    return List.of(List.of(), List.of("orders", "users"));
  }

  @ParameterizedTest
  @MethodSource("groups")
  void anUpgradeThatSkipsAReleaseStopsAtItsFirstServer(List<String> groups) throws IOException {
    Build old = Build.released("f0f00534");
    Build previous = Build.released("21e07575");
    Build current = previous.workingTree();
    try (MixedCluster cluster = new MixedCluster(folder, groups)) {
      final ServerProcess first = cluster.servers.get(0);
      final ServerProcess second = cluster.servers.get(1);
      final ServerProcess last = cluster.servers.get(2);
      for (ServerProcess server : cluster.servers) {
        cluster.start(server, old);
      }
      cluster.loads.values().forEach(load -> load.begin(PAUSE_MILLIS));

      first.stop();
      cluster.start(first, current);
      assertIsKeptOut(cluster, first, first);

      // the last member is down while the others are upgraded, and comes back with its old release
      replace(cluster, first, previous);
      last.stop();
      replace(cluster, second, previous);
      replace(cluster, first, current);
      replace(cluster, second, current);
      cluster.lead(second);
      cluster.start(last, old);
      assertIsKeptOut(cluster, last, second);
      String status = cluster.status().out();
      assertTrue(status.contains(STEP), status);

      replace(cluster, last, previous);
      replace(cluster, last, current);
      cluster.loads.values().forEach(ServersUnderLoad::check);
    }
  }

  /** The outsider gets no entry while the others commit, and the server of the working tree says why. */
  private static void assertIsKeptOut(MixedCluster cluster, ServerProcess outsider, ServerProcess current) {
    until("the start of server " + outsider.id(), () -> cluster.ask(outsider, "/status").getBoolean("running"));
    final long before = cluster.ask(outsider, "/status").getLong("lastIndex");
    until("the upgrade step in the log of server " + current.id(), () -> current.printed().contains(STEP));
    cluster.load.awaitAcknowledgements("without server " + outsider.id());
    assertEquals(before, cluster.ask(outsider, "/status").getLong("lastIndex"));
  }

  private static void replace(MixedCluster cluster, ServerProcess server, Build build) throws IOException {
    server.stop();
    cluster.start(server, build);
    cluster.awaitCatchUp(server);
  }
}
