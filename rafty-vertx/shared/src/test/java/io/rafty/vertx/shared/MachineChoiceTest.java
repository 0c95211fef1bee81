package io.rafty.vertx.shared;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shared data sends its commands only to a {@link SharedStateMachine}, or to a wrapper around one. */
class MachineChoiceTest {

  private record Wrapper(StateMachine inner, String application) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return inner.apply(index, command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return inner.query(query);
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final List<Buffer> applied = new CopyOnWriteArrayList<>();
  private final StateMachine own = (_, command) -> {
    applied.add(command);
    return Future.succeededFuture(command);
  };

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private RaftNode start(StateMachines machines) {
    RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("a").setRequestTimeout(Waiting.HANGS),
      InMemoryLog.create(), SnapshotStore.none(), machines, InProcessPeers.create());
    await(node.start());
    return node;
  }

  private RaftMap<String, String> map(ReplicatedMachine machine) {
    return await(RaftSharedData.create(vertx, machine).getAsyncMap("map", Codec.text()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOnlySharedStateMachineIsFound(boolean wrapped) {
    StateMachine shared = SharedStateMachine.create();
    RaftNode node = start(StateMachines.of(own).with("locks", wrapped ? new Wrapper(shared, shared.application())
      : shared));

    await(map(node).put("key", "value"));

    assertEquals("value", await(map(node.machine("locks")).get("key")));
    assertEquals(List.of(), applied);
  }

  @Test
  void theUnnamedOrSelectedStateMachineWins() {
    RaftNode node = start(StateMachines.of(SharedStateMachine.create()).with("other", SharedStateMachine.create()));

    await(map(node).put("key", "unnamed"));

    assertNull(await(map(node.machine("other")).get("key")));
    assertEquals("unnamed", await(map(node).get("key")));
  }

  @Test
  void aRefusalNamesTheCandidates() {
    RaftNode node = start(StateMachines.of(own).with("kv", KeyValueStateMachine.create())
      .with("one", SharedStateMachine.create()).with("two", SharedStateMachine.create()));

    for (ReplicatedMachine wrong : List.of(node, node.machine("kv"))) {
      IllegalArgumentException refusal = assertThrows(IllegalArgumentException.class, () -> map(wrong));
      assertTrue(String.valueOf(refusal.getMessage()).endsWith("select machine(\"one\") or select machine(\"two\")"),
        refusal::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "my application"})
  void aWrapperThatHidesItsApplicationGetsTheCommandsInOrder(String application) {
    RaftMap<String, String> map = map(start(StateMachines.of(new Wrapper(SharedStateMachine.create(), application))));

    await(Future.all(IntStream.rangeClosed(1, 50).mapToObj(n -> map.put("key", "v" + n)).toList()));

    assertEquals("v50", await(map.get("key")));
  }

  @Test
  void aCustomStateMachineGetsNoCommand() {
    RaftMap<String, String> map = map(start(StateMachines.of(own)));

    for (String value : List.of("first", "second")) {
      assertEquals(RejectedException.Reason.MALFORMED,
        assertThrows(RejectedException.class, () -> await(map.put("key", value))).reason());
    }
    assertEquals(List.of(), applied);
  }
}
