package io.rafty.vertx.scenario;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many simultaneous commands, on a log that completes each write at once. */
class ManyAtOnceTest {

  private static final int COMMANDS = 1_000;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private RaftNode node() {
    InProcessPeers peers = InProcessPeers.create();
    RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("1").setAddress("1"), InMemoryLog.create(),
      SnapshotStore.none(), TypedStateMachine.create(Codec.text(), Codec.text(), text -> text, text -> text), peers);
    peers.register("1", node);
    return node;
  }

  @Test
  void theNodeUpdatesItsStateBeforeAllCommandsAreAnswered() {
    List<Long> seen = new ArrayList<>();
    long before = await(Future.<Long>future(done -> vertx.runOnContext(hop -> {
      RaftNode node = node();
      Promise<Void> led = Promise.promise();
      node.onChange(state -> {
        if (state.isLeader()) {
          led.tryComplete();
        }
      });
      node.start().compose(started -> led.future())
        .compose(leads -> node.request(Buffer.buffer("opens the session")))
        .compose(opened -> {
          long applied = node.state().lastApplied();
          return Future.all(IntStream.range(0, COMMANDS).mapToObj(i -> node.request(Buffer.buffer("command " + i))
            .onSuccess(answer -> seen.add(node.state().lastApplied() - applied))).toList()).map(applied);
        }).onComplete(done);
    })));
    assertEquals(COMMANDS, seen.size(), "all commands are answered, after entry " + before);
    long last = seen.get(COMMANDS - 1);
    assertTrue(last >= COMMANDS / 2, "when the last was answered, the node had reported only " + last + " as applied");
    assertEquals(seen, seen.stream().sorted().toList(),
      "the applied index never decreases");
  }

  @Test
  void theStateHasAllCommandsRightAfterTheirAnswers() {
    NodeState state = await(Future.<NodeState>future(done -> vertx.runOnContext(hop -> {
      RaftNode node = node();
      node.start().compose(started -> node.request(Buffer.buffer("opens the session")))
        .compose(opened -> Future.all(IntStream.range(0, COMMANDS)
          .mapToObj(i -> node.request(Buffer.buffer("command " + i))).toList()))
        .onComplete(answered -> vertx.runOnContext(next -> done.complete(node.state())), done::fail);
    })));
    assertTrue(state.lastIndex() > COMMANDS, state.toString());
    assertEquals(state.lastIndex(), state.lastApplied());
  }
}
