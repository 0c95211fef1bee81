package io.rafty.vertx.service;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A handler runs on the node's thread, so a Future that it completes could resume the node inside the handler. */
@ExtendWith(VertxExtension.class)
class HandlerCompletesFutureTest {

  record Notes(List<String> all) {
  }

  record Add(String note) implements Command<Void> {
  }

  record Release() implements Command<List<String>> {
  }

  @Test
  void aHandlerMayCompleteThePendingCommandOfAnotherStateMachine(Vertx vertx) {
    Promise<Buffer> pending = Promise.promise();
    Service<Notes, Void> service = Service.create("notes", Notes.class)
      .command(Add.class, (notes, add, step) -> {
        notes.all.add(add.note);
        return null;
      })
      .command(Release.class, (notes, release, step) -> {
        pending.complete(Buffer.buffer("done"));
        notes.all.add("released");
        return List.copyOf(notes.all);
      });
    RaftOptions options = new RaftOptions().setNodeId("a").setRequestTimeout(Waiting.HANGS);
    RaftNode node = RaftNode.create(vertx, options, InMemoryLog.create(), SnapshotStore.none(),
      StateMachines.of(service.newMachine()).with("other", (index, command) -> pending.future()),
      InProcessPeers.create());
    await(node.start());
    await(service.on(node).request(new Add("first")));

    long applied = node.state().lastApplied();
    Future<Buffer> other = node.machine("other").request(Buffer.buffer("wait"));
    Future<Void> second = service.on(node).request(new Add("second"));
    until("both commands are committed", () -> node.state().commitIndex() >= applied + 2);

    assertEquals(List.of("first", "second", "released"), await(service.on(node).request(new Release())));
    assertEquals("done", await(other).toString());
    await(second);
    await(node.stop());
  }
}
