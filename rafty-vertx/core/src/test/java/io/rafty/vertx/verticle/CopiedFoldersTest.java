package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.Codec;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.Waiting;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator wants a second cluster with the data of the first, and copies the folders of two of three servers. */
@Tag("full")
class CopiedFoldersTest {

  private static final String HOST = "127.0.0.1";

  private final Vertx vertx = Vertx.vertx();
  private final Map<String, String> deployments = new TreeMap<>();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private RaftVerticle start(String dataFolder, int number, List<Integer> ports) {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("server" + number).setHost(HOST)
      .setPort(ports.get(number)).setPeers(ports.stream().map(port -> HOST + ":" + port).toList())
      .setRequestTimeout(Waiting.HANGS).setDataFolder(folder.resolve(dataFolder).toString()),
      TypedStateMachine.create(Codec.text(), Codec.text(), command -> command));
    deployments.put(dataFolder, await(vertx.deployVerticle(server)));
    return server;
  }

  private List<RaftVerticle> startOriginals(List<Integer> ports) {
    List<RaftVerticle> servers = IntStream.range(0, 3).mapToObj(number -> start("server" + number, number, ports))
      .toList();
    until("all servers know the leader", () -> servers.stream().map(server -> server.node().state())
      .allMatch(state -> state.leaderId().isPresent() && state.commitIndex() > 1));
    await(servers.get(0).node().request(Buffer.buffer("a command")));
    return servers;
  }

  private void copy(String from, String to) throws IOException {
    try (Stream<Path> paths = Files.walk(folder.resolve(from))) {
      for (Path path : (Iterable<Path>) paths::iterator) {
        Files.copy(path, folder.resolve(to).resolve(folder.resolve(from).relativize(path).toString()));
      }
    }
  }

  /** Two of three are a majority: they would elect a leader, and overwrite entries that were committed since. */
  @Test
  void copiesDoNotLeadWhileTheirOriginalsRun() throws IOException {
    List<Integer> ports = FreePorts.take(5);
    startOriginals(ports.subList(0, 3));
    for (String id : new ArrayList<>(deployments.keySet())) {
      await(vertx.undeploy(deployments.remove(id)));
    }
    copy("server0", "copy0");
    copy("server1", "copy1");
    List<RaftVerticle> originals = startOriginals(ports.subList(0, 3));
    long term = originals.get(0).node().state().term();

    List<Integer> others = ports.subList(3, 5);
    List<RaftVerticle> copies = List.of(start("copy0", 0, others), start("copy1", 1, others));
    until("the copies know that they are copies", () -> copies.stream().map(copy -> copy.node().state())
      .peek(state -> assertFalse(state.isLeader(), "a copy leads")).map(NodeState::note)
      .allMatch(note -> note.contains("this server is a copy")));
    await(originals.get(2).node().request(Buffer.buffer("another command")));
    assertEquals(term, originals.get(0).node().state().term(), "the copies have disturbed the cluster");
  }
}
