package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives three open servers a secret in two rolling restarts, while clients write. No write may be lost, and
 * each server must be able to lead after each restart.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ServerSecretTrial {

  private static final long PAUSE_MILLIS = 10;

  private final String secret = UUID.randomUUID().toString();

  @TempDir
  private Path folder;

  @Test
  void anOpenClusterIsClosedInTwoRollingRestarts() throws IOException {
    close(List.of());
  }

  @Test
  void soAreServersWithGroups() throws IOException {
    close(List.of("orders", "users"));
  }

  private void close(List<String> groups) throws IOException {
    String secretPath = Files.writeString(folder.resolve("secret"), secret).toString();
    Build current = Build.current();
    try (MixedCluster cluster = new MixedCluster(folder, groups)) {
      for (ServerProcess server : cluster.servers) {
        cluster.start(server, current, JsonObject.of("insecure", true));
      }
      cluster.loads.values().forEach(load -> load.begin(PAUSE_MILLIS));

      roll(cluster, current, JsonObject.of("secretPath", secretPath, "insecure", true));
      assertEquals(List.of(200, 200, 200), statusesForAStranger(cluster));
      cluster.sendSecret(secretPath, secret);
      roll(cluster, current, JsonObject.of("secretPath", secretPath));

      assertEquals(List.of(401, 401, 401), statusesForAStranger(cluster));
      cluster.loads.values().forEach(ServersUnderLoad::check);
      System.out.println("Servers that got a secret: " + cluster.load.writers().summary());
    }
  }

  private static void roll(MixedCluster cluster, Build build, JsonObject security) throws IOException {
    for (ServerProcess server : cluster.servers) {
      server.stop();
      cluster.loads.values().forEach(load -> load.awaitAcknowledgements("without server " + server.id()));
      cluster.start(server, build, security);
      cluster.awaitCatchUp(server);
      cluster.servers.forEach(cluster::lead);
    }
  }

  private static List<Integer> statusesForAStranger(MixedCluster cluster) {
    Access stranger = new Access(cluster.vertx, MixedCluster.pathOf(cluster.group));
    return cluster.servers.stream().map(server -> await(stranger.snapshot(server)).status()).toList();
  }
}
