package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.cluster.internal.MarkerFile;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Marker;
import io.rafty.vertx.log.FolderDisk;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Upgrades and downgrades three {@link UpgradeNode}s as the manual describes: a node stops only when all nodes are
 * ready.
 */
final class ManagerUpgrade implements AutoCloseable {

  private static final int NODES = 3;
  private static final int CLIENTS = 8;
  private static final long PAUSE_MILLIS = 20;

  private final List<ServerProcess> nodes = new ArrayList<>();
  private final Vertx vertx = Vertx.vertx();
  private final ServersUnderLoad load = new ServersUnderLoad(vertx, nodes);
  private final List<Integer> clusterPorts;
  private final Path folder;
  private final boolean onDisk;
  private long token;

  ManagerUpgrade(Path folder, boolean onDisk) throws IOException {
    this.folder = folder;
    this.onDisk = onDisk;
    this.clusterPorts = FreePorts.take(NODES);
    for (int port : FreePorts.take(NODES)) {
      nodes.add(new ServerProcess(String.valueOf(nodes.size() + 1), port, folder, List.of("-Xmx256m")));
    }
  }

  void playFrom(Build release) throws IOException {
    for (ServerProcess node : nodes) {
      start(node, release);
    }
    awaitReadiness();
    load.writers().start(CLIENTS, PAUSE_MILLIS);
    useEveryNode();

    // a downgrade is possible only until the last node is upgraded
    rollTo(release.workingTree(), nodes.subList(0, NODES - 1));
    rollTo(release, nodes.subList(0, NODES - 1));
    rollTo(release.workingTree(), nodes);
    if (onDisk) {
      nodes.forEach(node -> until("node " + node.id() + " to save a marker", () -> lastSavedMarker(node) > 0));
    }

    await(load.writers().stop());
    nodes.forEach(this::assertHasAllWrites);
    System.out.println("Cluster managers of " + release.name() + (onDisk ? " with" : " without") + " data folders: "
      + load.writers().summary());
  }

  private void rollTo(Build build, List<ServerProcess> some) throws IOException {
    for (ServerProcess node : some) {
      node.stop();
      load.awaitAcknowledgements("without node " + node.id());
      start(node, build);
      awaitReadiness();
      build.assertIsAt(ask(node, "/process").getString("library"));
      useEveryNode();
    }
  }

  /** The index of the last marker in the file of that node; 0 if there is none. */
  private long lastSavedMarker(ServerProcess node) {
    try {
      return new MarkerFile(FolderDisk.of(folder.resolve(node.id()))).read().stream()
        .flatMap(saved -> saved.history().markers().stream()).mapToLong(Marker::index).max().orElse(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start(ServerProcess node, Build build) throws IOException {
    JsonObject options = JsonObject.of("host", "127.0.0.1", "port", clusterPorts.get(nodes.indexOf(node)),
      "peers", clusterPorts.stream().map(port -> "127.0.0.1:" + port).toList(), "expectedNodes", NODES,
      "dataFolder", onDisk ? folder.resolve(node.id()).toString() : "");
    node.start("-cp", build.classPath(), UpgradeNode.class.getName(), node.id(), String.valueOf(node.port()),
      options.encode());
  }

  private void awaitReadiness() {
    nodes.forEach(node -> until("node " + node.id() + " to be ready, with all others", () -> {
      JsonObject process = ask(node, "/process");
      return process.getBoolean("ready") && process.getInteger("nodes") == NODES;
    }));
  }

  /**
   * Checks that each node gets the lock with a larger token, reaches every node over the event bus, and has all writes.
   */
  private void useEveryNode() {
    load.awaitAcknowledgements("with all nodes");
    for (ServerProcess node : nodes) {
      long next = ask(node, "/lock").getLong("token");
      assertTrue(next > token, "node " + node.id() + " has got the token " + next + ", after " + token);
      token = next;
      for (ServerProcess other : nodes) {
        assertEquals(other.id() + " greets " + node.id(), ask(node, "/greet/" + other.id()).getString("reply"));
      }
      assertHasAllWrites(node);
    }
  }

  /**
   * Checks that the node has all acknowledged writes, and that no two commands have the same number. Equal numbers
   * would mean that the counter has lost an increment.
   */
  private void assertHasAllWrites(ServerProcess node) {
    List<String> acknowledged = load.writers().acknowledged();
    JsonObject data = ask(node, "/data");
    JsonObject entries = data.getJsonObject("entries");
    assertEquals(List.of(), acknowledged.stream().filter(command -> !entries.containsKey(command)).limit(20).toList(),
      "acknowledged, but not in the map at node " + node.id());
    List<Long> numbers = entries.fieldNames().stream().map(entries::getLong).sorted().toList();
    assertEquals(numbers.size(), Set.copyOf(numbers).size(), "different numbers in the map at node " + node.id());
    long counter = data.getLong("counter");
    assertTrue(counter >= numbers.get(numbers.size() - 1), "the counter has gone back to " + counter);
    assertTrue(counter <= load.writers().answers() + CLIENTS, "the counter has counted twice, up to " + counter);
  }

  private JsonObject ask(ServerProcess node, String path) {
    return load.access().await(path + " of node " + node.id(), () -> {
      assertTrue(node.isAlive(), "node " + node.id() + " is alive");
      return load.access().get(node, path).map(answer -> Optional.of(answer).filter(any -> !any.containsKey("error")));
    });
  }

  @Override
  public void close() {
    load.close();
  }
}
