package io.rafty.vertx.cluster.internal.shared;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.Storage;
import io.rafty.vertx.cluster.internal.group.Timing;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CompactionTriggerTest {

  private final Vertx vertx = Vertx.vertx();
  private final Env env = Env.of(vertx);
  private final Storage storage = Storage.inMemory();
  private final Replica<SharedStateMachine> replica = new Replica<>(env, new Timing(Waiting.HANGS),
    SharedStateMachine.create(), storage, machines -> RaftNode.create(vertx, new RaftOptions().setNodeId("a")
      .setAddress("a").setRequestTimeout(Waiting.HANGS), storage.log(), storage.snapshots(), machines,
      InProcessPeers.create()));

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private long newestSnapshotBytes() {
    return await(env.call(() -> storage.snapshots().newest())).orElseThrow().size();
  }

  @Test
  void aSnapshotThatKeepsRemovedEntriesIsReplacedWithoutFurtherCommands() {
    await(replica.node().start());
    await(replica.confirm());
    RaftMap<String, Buffer> map = await(RaftSharedData.create(vertx, replica.node()).getAsyncMap("map"));
    IntStream.range(0, 40).forEach(i -> await(map.put("k" + i, Buffer.buffer(new byte[200_000]))));
    await(await(replica.node().snapshot()).close());
    long full = newestSnapshotBytes();
    await(map.clear());

    env.execute(() -> new CompactionTrigger().tick(replica));

    until("the snapshot is without the entries", () -> newestSnapshotBytes() < full - 40 * 200_000);
  }
}
