package io.rafty.vertx.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The invariants of uncommitted transactions stop a node whose library is wrong, and no application can break them. */
@Simulated
class TransactionInvariantsTest {

  record Notes(List<String> all) {
  }

  record CallNode() implements Command<Void> {
  }

  private static final Service<Notes, Void> NOTES = Service.create("notes", Notes.class)
    .query(Shops.Items.class, (notes, query, now) -> List.copyOf(notes.all))
    .command(Shops.Add.class, (notes, add, step) -> {
      notes.all.add(add.item());
      return null;
    });

  private final SimCluster cluster = SimCluster.of(5).unwrapped();

  static Stream<Named<Function<RaftNode, Future<?>>>> calls() {
    return Stream.of(
      Named.of("read", node -> NOTES.on(node).read(new Shops.Items())),
      Named.of("readLocal", node -> NOTES.on(node).readLocal(new Shops.Items())),
      Named.of("snapshot", node -> node.snapshot().onSuccess(reader -> reader.close())),
      Named.of("transferLeadership", RaftNode::transferLeadership),
      Named.of("remove", node -> node.remove("c")),
      Named.of("inspect", node -> node.inspect("a")),
      Named.of("stop", RaftNode::stop));
  }

  private SimServer startWithLeaderA() {
    cluster.start("a", "b", "c").run(5_000);
    cluster.await(cluster.server("a").node().transferLeadership("a"));
    cluster.run(2_000);
    return cluster.server("a");
  }

  @ParameterizedTest
  @MethodSource("calls")
  void aHandlerThatCallsItsOwnNodeRunsOnceAndBreaksNothing(Function<RaftNode, Future<?>> call) {
    List<Future<?>> calls = new ArrayList<>();
    Service<Notes, Void> service = NOTES.command(CallNode.class, (notes, command, step) -> {
      notes.all.add("before");
      calls.add(call.apply(cluster.server("a").node()));
      notes.all.add("after");
      return null;
    });
    cluster.machines(service::newMachine);
    RaftNode leader = startWithLeaderA().node();

    service.on(leader).request(new Shops.Add("first"));
    service.on(leader).request(new CallNode());
    service.on(leader).request(new Shops.Add("last"));
    cluster.run(10_000);

    assertEquals(1, calls.size());
    assertTrue(calls.get(0).isComplete());
    assertFalse(leader.ended().failed(), () -> String.valueOf(leader.ended().cause()));
    assertEquals(List.of("first", "before", "after", "last"),
      cluster.await(service.on(cluster.server("b").node()).read(new Shops.Items())));
  }

  @Test
  void aNodeStopsIfItsStateMachineHoldsATransactionThatTheNodeHasForgotten() {
    boolean[] holdsOneMore = {false};
    cluster.machines(() -> {
      StateMachine machine = NOTES.newMachine();
      return (StateMachine) Proxy.newProxyInstance(StateMachine.class.getClassLoader(),
        machine.getClass().getInterfaces(), (proxy, method, arguments) ->
          holdsOneMore[0] && method.getName().equals("uncommittedTransactions") ? 1
            : method.invoke(machine, arguments));
    });
    RaftNode leader = startWithLeaderA().node();
    holdsOneMore[0] = true;

    NOTES.on(leader).request(new Shops.Add("first"));
    Violation stopped = assertThrows(Violation.class, () -> cluster.run(1_000));

    assertTrue(stopped.getMessage().contains("a has stopped itself") && stopped.getMessage().contains("forgotten"),
      stopped::getMessage);
  }
}
