package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import example.Inventory.Change;
import example.Inventory.Stock;
import example.Inventory.Warehouse;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How an application tests its state machine. The manual shows these tests. */
class WarehouseTest {

  // tag::alone[]
  @Test
  void aSnapshotHoldsTheStateOfItsMoment() {
    Warehouse original = new Warehouse();
    original.apply(1, change("screws", 100)).await();
    Future<ChunkSource> snapshot = original.snapshot().map(chunks -> chunks.orElseThrow());
    original.apply(2, change("screws", -30)).await(); // must not reach the snapshot

    Warehouse copy = new Warehouse();
    copy.apply(1, change("nails", 5)).await(); // must not survive the restore
    copy.restore(1, snapshot.await()).await();

    assertEquals(100, pieces(copy.query(change("screws", 0))));
    assertEquals(0, pieces(copy.query(change("nails", 0))));
  }

  private static Buffer change(String article, int pieces) {
    return Change.CODEC.encode(new Change(article, pieces));
  }

  private static long pieces(Future<Buffer> answer) {
    return Stock.CODEC.decode(answer.await()).pieces();
  }
  // end::alone[]

  // tag::cluster[]
  private final Vertx vertx = Vertx.vertx();
  private final InProcessPeers network = InProcessPeers.create();

  private RaftNode node(String id) {
    RaftOptions options = new RaftOptions().setNodeId(id).setAddress(id).setRequestTimeout(60_000);
    options.getSnapshots().setLogBytes(1024); // take snapshots often
    RaftNode node = RaftNode.create(vertx, options, InMemoryLog.create(), InMemorySnapshots.create(),
      new Warehouse(), network);
    network.register(id, node);
    return node;
  }

  @Test
  void aNewServerGetsTheStateFromASnapshot() {
    List<RaftNode> nodes = List.of(node("a"), node("b"), node("c")); // register all before any starts
    Future.all(nodes.stream().map(RaftNode::start).toList()).await();
    for (int i = 0; i < 300; i++) {
      nodes.get(i % 3).request(change("screws", 1)).await();
    }

    Promise<Void> received = Promise.promise();
    RaftNode newcomer = node("d").onEvent(event -> {
      if (event instanceof RaftEvent.SnapshotStored stored && stored.fromLeader()) {
        received.tryComplete();
      }
    });
    newcomer.start().compose(started -> received.future()).await();

    assertEquals(300, pieces(newcomer.read(change("screws", 0))));
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }
  // end::cluster[]
}
