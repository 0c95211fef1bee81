package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.scenario.Shops;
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
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The invariants of uncommitted transactions stop a node if the library has a bug. No application can break these
 * invariants.
 */
@Simulated
class TransactionInvariantsTest {

  record Notes(List<String> all) {
  }

  record CallNode() implements Command<Void> {
  }

  record CallInConstructor() implements Command<Void> {
    CallInConstructor {
      Runnable call = IN_CONSTRUCTOR.get();
      IN_CONSTRUCTOR.remove();
      if (call != null) {
        call.run();
      }
    }
  }

  /**
   * Code that the next constructor call runs. A ThreadLocal is enough, because a simulation runs on the thread of its
   * test.
   */
  private static final ThreadLocal<Runnable> IN_CONSTRUCTOR = new ThreadLocal<>();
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

  @ParameterizedTest
  @MethodSource("calls")
  void aCommandWhoseConstructorCallsTheNodeBreaksNothing(Function<RaftNode, Future<?>> call) {
    Service<Notes, Void> service = NOTES.command(CallInConstructor.class, (notes, command, step) -> {
      notes.all.add("once");
      return null;
    });
    cluster.machines(service::newMachine);
    RaftNode leader = startWithLeaderA().node();
    List<Future<?>> calls = new ArrayList<>();

    service.on(leader).request(new CallInConstructor());
    IN_CONSTRUCTOR.set(() -> calls.add(call.apply(leader)));
    cluster.run(10_000);

    assertEquals(1, calls.size());
    assertEquals(List.of("once"), cluster.await(service.on(cluster.server("b").node()).read(new Shops.Items())));
  }

  /** Once the flag is set, the named method of each state machine calls {@code replacement} instead. */
  private void sabotage(boolean[] flag, String methodName, Supplier<Object> replacement) {
    cluster.machines(() -> {
      StateMachine machine = NOTES.newMachine();
      return (StateMachine) Proxy.newProxyInstance(StateMachine.class.getClassLoader(),
        machine.getClass().getInterfaces(), (proxy, method, arguments) ->
          flag[0] && method.getName().equals(methodName) ? replacement.get() : method.invoke(machine, arguments));
    });
  }

  @Test
  void anInvariantThatBreaksDuringACommitStopsTheNodeBeforeItLogsAFailure() {
    boolean[] isBroken = {false};
    sabotage(isBroken, "applyWrites", () -> {
      throw Invariant.broken("a test");
    });
    SimServer leader = startWithLeaderA();
    long lastIndex = leader.state().lastIndex();
    isBroken[0] = true;

    NOTES.on(leader.node()).request(new Shops.Add("first"));
    Violation stopped = assertThrows(Violation.class, () -> cluster.run(1_000));

    assertTrue(stopped.getMessage().contains("broken invariant: a test"), stopped::getMessage);
    assertEquals(lastIndex + 1, leader.durableIndex());
  }

  @Test
  void aNodeStopsIfItsStateMachineHoldsATransactionThatTheNodeHasForgotten() {
    boolean[] holdsOneMore = {false};
    sabotage(holdsOneMore, "uncommittedTransactions", () -> 1);
    RaftNode leader = startWithLeaderA().node();
    holdsOneMore[0] = true;

    NOTES.on(leader).request(new Shops.Add("first"));
    Violation stopped = assertThrows(Violation.class, () -> cluster.run(1_000));

    assertTrue(stopped.getMessage().contains("a has stopped itself") && stopped.getMessage().contains("forgotten"),
      stopped::getMessage);
  }
}
