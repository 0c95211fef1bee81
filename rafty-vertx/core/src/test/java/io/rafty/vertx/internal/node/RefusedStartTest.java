package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A server whose state is in a database is started once with the data folder of another cluster. */
class RefusedStartTest {

  private record Folder(Log log, SnapshotStore snapshots) {

    Folder() {
      this(InMemoryLog.create(), InMemorySnapshots.create());
    }
  }

  private static final class Database implements StateMachine {

    private String text = "";
    private long lastApplied;

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      text += command;
      lastApplied = index;
      return Future.succeededFuture();
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(Buffer.buffer(text));
    }

    @Override
    public Future<Long> lastApplied() {
      return Future.succeededFuture(lastApplied);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer(text))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      Buffer all = Buffer.buffer();
      return chunks.forEach(all::appendBuffer).onSuccess(done -> {
        text = all.toString();
        lastApplied = index;
      });
    }
  }

  private final PassingTime clock = new PassingTime();

  private RaftNode node(String id, Folder folder, Database database, InProcessPeers peers) {
    RaftNode node = LocalNode.create(clock, new RaftOptions().setNodeId(id).setAddress(id), folder.log(),
      folder.snapshots(), StateMachines.of(database), peers);
    peers.register(id, node);
    return node;
  }

  private <T> T await(Future<T> future) {
    clock.pass(3_000);
    assertTrue(future.succeeded(), future::toString);
    return future.result();
  }

  private Folder foreignFolder() {
    Folder folder = new Folder();
    RaftNode node = node("a", folder, new Database(), InProcessPeers.create());
    await(node.start());
    List.of("x", "y").forEach(command -> await(node.request(Buffer.buffer(command))));
    await(node.snapshot()).close();
    await(node.stop());
    return folder;
  }

  @Test
  void aRefusedStartLeavesTheStateAsItWas() {
    InProcessPeers peers = InProcessPeers.create();
    Folder own = new Folder();
    Database database = new Database();
    RaftNode first = node("a", own, database, peers);
    await(first.start());
    await(first.request(Buffer.buffer("precious")));
    List.of("b", "c").forEach(id -> await(node(id, new Folder(), new Database(), peers).start()));
    await(first.stop());

    Future<Void> refused = node("a", foreignFolder(), database, peers).start();
    clock.pass(3_000);
    assertTrue(refused.failed() && refused.cause().getMessage().contains("belongs to cluster"), refused::toString);

    RaftNode again = node("a", own, database, peers);
    await(again.start());
    assertEquals("precious", await(again.read(Buffer.buffer())).toString());
  }
}
