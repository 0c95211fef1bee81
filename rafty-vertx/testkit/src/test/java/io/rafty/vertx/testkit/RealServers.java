package io.rafty.vertx.testkit;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Servers with real ports, files and clocks, which produce backups and with which rehearsals are compared. */
final class RealServers implements AutoCloseable {

  private final Vertx vertx = Vertx.vertx();
  private final Path folder;
  private final List<Integer> ports;
  private final Map<Integer, RaftVerticle> servers = new TreeMap<>();

  RealServers(Path folder, int count, Supplier<StateMachines> code) throws IOException {
    this.folder = folder;
    this.ports = FreePorts.take(count);
    for (int server = 0; server < count; server++) {
      start(server, code.get());
    }
    awaitAgreement();
  }

  private void start(int server, StateMachines machines) {
    RaftOptions options = new RaftOptions().setNodeId("r" + server).setHost("127.0.0.1").setPort(ports.get(server))
      .setPeers(ports.stream().map(port -> "127.0.0.1:" + port).toList())
      .setDataFolder(folder.resolve("r" + server).toString()).setRequestTimeout(Waiting.HANGS);
    RaftVerticle verticle = RaftVerticle.create(options, machines.byName().get(StateMachines.UNNAMED));
    machines.byName().entrySet().stream().filter(each -> !each.getKey().isEmpty())
      .forEach(each -> verticle.machine(each.getKey(), each.getValue()));
    await(vertx.deployVerticle(verticle));
    servers.put(server, verticle);
  }

  /** Restarts a server with other code. */
  void upgrade(int server, StateMachine machine) {
    await(vertx.undeploy(servers.remove(server).deploymentID()));
    start(server, StateMachines.of(machine));
  }

  void awaitAgreement() {
    until("the agreement of the servers", () -> {
      List<NodeState> states = nodes().stream().map(RaftNode::state).toList();
      return states.stream().allMatch(state -> state.leaderId().isPresent()
        && state.configuration().voters().size() == ports.size() && state.lastApplied() == states.get(0).lastIndex());
    });
  }

  List<RaftNode> nodes() {
    return servers.values().stream().map(RaftVerticle::node).toList();
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
