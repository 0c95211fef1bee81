package io.rafty.vertx.examples.custom;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class CustomServerTest {

  /** Its state is the concatenation of all commands. */
  private static final class Text implements StateMachine {

    private Buffer text = Buffer.buffer();

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      text.appendBuffer(command);
      return Future.succeededFuture(Buffer.buffer());
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(text.copy());
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(text.copy())));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      text = Buffer.buffer();
      return chunks.forEach(text::appendBuffer);
    }
  }

  private record Server(Vertx vertx, RaftNode node) {
  }

  private final Map<Integer, Server> running = new TreeMap<>();
  private final StringBuilder acknowledged = new StringBuilder();
  @TempDir
  private Path folder;
  private List<Integer> ports;

  private void start(int number) {
    RaftOptions options = new RaftOptions().setNodeId("s" + number).setHost("127.0.0.1").setPort(ports.get(number))
      .setPeers(ports.stream().map(port -> "127.0.0.1:" + port).toList()).setRequestTimeout(Waiting.HANGS)
      .setDataFolder(folder.resolve("s" + number).toString()).setSnapshots(new SnapshotOptions().setLogBytes(400));
    Vertx vertx = Vertx.vertx();
    running.put(number, new Server(vertx, await(CustomServer.start(vertx, options, new Text()))));
  }

  private void stop(int number) {
    Server server = running.remove(number);
    await(server.node().stop());
    await(server.vertx().close());
  }

  @AfterEach
  void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  private void write(int commands) {
    for (int i = 0; i < commands; i++) {
      String word = acknowledged.length() + " ";
      answer(() -> running.get(0).node().request(Buffer.buffer(word)));
      acknowledged.append(word);
    }
  }

  private void assertHasAll(int number) {
    RaftNode node = running.get(number).node();
    until("a leader", () -> node.state().leaderId().isPresent());
    assertEquals(acknowledged.toString(), answer(() -> node.read(Buffer.buffer())).toString());
  }

  @Test
  void aClusterKeepsItsCommandsThroughAnOutageAndARestartOfAllServers() throws IOException {
    ports = FreePorts.take(3);
    List.of(0, 1, 2).forEach(this::start);
    write(1);
    assertHasAll(2);
    stop(2);
    write(60);
    start(2);
    assertHasAll(2);
    stopAll();
    List.of(0, 1, 2).forEach(this::start);
    List.of(0, 1, 2).forEach(this::assertHasAll);
  }
}
