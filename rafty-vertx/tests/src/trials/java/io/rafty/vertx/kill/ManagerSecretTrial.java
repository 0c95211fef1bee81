package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Gives three open cluster managers a secret in two rolling restarts, while clients write and all nodes compete for
 * a lock. No write may be lost, and the lock must never have two holders.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ManagerSecretTrial {

  private static final String HOST = "127.0.0.1";
  private static final int NODES = 3;
  private static final int CLIENTS = 8;
  private static final long PAUSE_MILLIS = 20;
  /** A second cluster would grant locks after half of this time. */
  private static final long SHORT_JOIN_TIMEOUT_MILLIS = 25_000;

  private final List<ServerProcess> nodes = new ArrayList<>();
  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private final ServersUnderLoad load = new ServersUnderLoad(vertx, nodes);

  @TempDir
  private Path folder;
  private List<Integer> clusterPorts;
  private String secret;
  private boolean onDisk;

  @BeforeEach
  void prepare() throws IOException {
    secret = Files.writeString(folder.resolve("secret"), UUID.randomUUID().toString()).toString();
    clusterPorts = FreePorts.take(NODES);
    for (int port : FreePorts.take(NODES)) {
      nodes.add(new ServerProcess(String.valueOf(nodes.size() + 1), port, folder, List.of("-Xmx256m")));
    }
  }

  @AfterEach
  void close() {
    load.close();
  }

  @ParameterizedTest(name = "with data folders: {0}, after the shortcut: {1}")
  @CsvSource({"true, false", "false, true", "true, true"})
  void anOpenClusterIsClosedInTwoRollingRestarts(boolean folders, boolean shortcut) throws IOException {
    onDisk = folders;
    Build current = Build.current();
    for (ServerProcess node : nodes) {
      start(node, current, JsonObject.of("security", JsonObject.of("insecure", true)));
    }
    load.writers().start(CLIENTS, PAUSE_MILLIS);
    awaitWorkOnAllNodes();
    assertEquals(List.of(200, 200, 200), statusesForAStranger());
    if (shortcut) {
      giveAMajorityTheSecretAtOnce(current);
    }

    rollTo(current, JsonObject.of("insecure", true, "secretPath", secret));
    rollTo(current, JsonObject.of("secretPath", secret));

    await(load.writers().stop());
    assertEquals(List.of(401, 401, 401), statusesForAStranger());
    nodes.forEach(this::assertHasAllWrites);
    nodes.forEach(node -> assertFalse(node.printed().contains(LockingNode.TWO_HOLDERS), node::printed));
    System.out.println("Cluster managers that got a secret: " + load.writers().summary());
  }

  /** The new nodes must fail to start, and name the old node. The operator then takes the first step with them. */
  private void giveAMajorityTheSecretAtOnce(Build build) throws IOException {
    List<ServerProcess> majority = nodes.subList(0, NODES - 1);
    for (ServerProcess node : majority) {
      node.stop();
      start(node, build, JsonObject.of("joinTimeout", SHORT_JOIN_TIMEOUT_MILLIS,
        "security", JsonObject.of("secretPath", secret)));
    }
    for (ServerProcess node : majority) {
      until("node " + node.id() + " to give up", () -> !node.isAlive());
      assertTrue(node.printed().contains("has not joined a cluster in " + SHORT_JOIN_TIMEOUT_MILLIS + " ms: " + HOST
        + ":" + clusterPorts.get(NODES - 1) + " denies access (status 401)"), node::printed);
    }
    // data in folders needs a majority of those folders
    if (!onDisk) {
      load.awaitAcknowledgements("with only the old node");
    }
    for (ServerProcess node : majority) {
      start(node, build, JsonObject.of("security", JsonObject.of("insecure", true)));
    }
    awaitWorkOnAllNodes();
  }

  private void rollTo(Build build, JsonObject security) throws IOException {
    for (ServerProcess node : nodes) {
      node.stop();
      load.awaitAcknowledgements("without node " + node.id());
      start(node, build, JsonObject.of("security", security));
      awaitWorkOnAllNodes();
      build.assertIsAt(ask(node, "/process").getString("library"));
    }
  }

  private void start(ServerProcess node, Build build, JsonObject more) throws IOException {
    JsonObject options = JsonObject.of("host", HOST, "port", clusterPorts.get(nodes.indexOf(node)),
      "peers", clusterPorts.stream().map(port -> HOST + ":" + port).toList(),
      "dataFolder", onDisk ? folder.resolve(node.id()).toString() : "").mergeIn(more);
    node.start("-cp", build.classPath(), LockingNode.class.getName(), String.valueOf(node.port()),
      folder.resolve("witness").toString(), options.encode());
  }

  private void awaitWorkOnAllNodes() {
    for (ServerProcess node : nodes) {
      int grants = ask(node, "/process").getInteger("grants");
      until("node " + node.id() + " to be ready with all others, and to get the lock", () -> {
        JsonObject process = ask(node, "/process");
        return process.getBoolean("ready") && process.getInteger("nodes") == NODES
          && process.getInteger("grants") > grants;
      });
    }
    load.awaitAcknowledgements("with all nodes");
  }

  private List<Integer> statusesForAStranger() {
    return clusterPorts.stream().map(port ->
      await(http.request(HttpMethod.GET, port, HOST, "/presence").compose(HttpClientRequest::send)).statusCode())
      .toList();
  }

  private void assertHasAllWrites(ServerProcess node) {
    Set<Object> stored = Set.copyOf(ask(node, "/data").getJsonArray("commands").stream().toList());
    assertEquals(List.of(), load.writers().acknowledged().stream().filter(command -> !stored.contains(command))
      .limit(20).toList(), "acknowledged, but not in the map at node " + node.id());
  }

  private JsonObject ask(ServerProcess node, String path) {
    return load.access().await(path + " of node " + node.id(), () -> {
      assertTrue(node.isAlive(), "node " + node.id() + " is alive");
      return load.access().get(node, path).map(answer -> Optional.of(answer).filter(any -> !any.containsKey("error")));
    });
  }
}
