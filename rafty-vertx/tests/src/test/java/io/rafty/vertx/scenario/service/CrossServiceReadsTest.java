package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A handler calls the state machine of another service on its node. */
@Simulated
class CrossServiceReadsTest {

  record Users(Set<Integer> ids) {
  }

  record Register(int id) implements Command<Void> {
  }

  record Count() implements Query<Integer> {
  }

  record Orders(List<Integer> seen) {
  }

  record Place() implements Command<Integer> {
  }

  record PlaceLater() implements Command<Void> {
  }

  record Seen() implements Query<List<Integer>> {
  }

  record Validated() implements Command<Void> {
    Validated {
      IN_CONSTRUCTOR.get().run();
    }
  }

  private static final int COMMANDS = 20;
  private static final ThreadLocal<Runnable> IN_CONSTRUCTOR = ThreadLocal.withInitial(() -> () -> { });
  private static final Service<Users, Void> USERS = Service.create("users", Users.class)
    .command(Register.class, (users, register, step) -> {
      if (!users.ids.add(register.id)) {
        throw new CommandFailedException("the id is taken");
      }
      return null;
    })
    .command(Validated.class, (users, command, step) -> null)
    .query(Count.class, (users, count, now) -> users.ids.size());

  private final SimCluster cluster = SimCluster.of(7).unwrapped();
  private final List<StateMachine> userMachines = new ArrayList<>();
  private Function<StateMachine, Integer> call = CrossServiceReadsTest::count;

  private static int count(StateMachine users) {
    return USERS.answerTo(new Count()).decode(users.query(USERS.queries().encode(new Count())).result());
  }

  private Service<Orders, Void> orders(StateMachine users) {
    return Service.create("orders", Orders.class)
      .command(Place.class, (state, place, step) -> {
        state.seen.add(call.apply(users));
        return state.seen.get(state.seen.size() - 1);
      })
      .command(PlaceLater.class, (state, later, step) -> {
        step.schedule("later", Duration.ofMillis(20), new Place());
        return null;
      })
      .query(Seen.class, (state, seen, now) -> state.seen);
  }

  private SimServer start() {
    cluster.machines(USERS::newMachine).plant(new SeveralServices(users -> {
      userMachines.add(users);
      return StateMachines.of(orders(users).newMachine()).with("users", users);
    }));
    cluster.start("a", "b", "c").run(5_000);
    cluster.await(cluster.server("a").node().transferLeadership("a"));
    cluster.run(2_000);
    return cluster.server("a");
  }

  private ServiceNode<Void> ordersAt(SimServer server) {
    return orders(USERS.newMachine()).on(server.node());
  }

  private static Future<Void> register(SimServer server, int id) {
    return USERS.on(server.node().machine("users")).request(new Register(id));
  }

  @AfterEach
  void noServerHasStopped() {
    IN_CONSTRUCTOR.remove();
    cluster.servers().forEach(server -> {
      assertFalse(server.node().ended().isComplete(), server.id());
      assertEquals(List.of(), server.node().conditions(), server.id());
    });
  }

  static Stream<Named<Function<StateMachine, Future<?>>>> calls() {
    return Stream.of(
      Named.of("query", users -> users.query(USERS.queries().encode(new Count()))),
      Named.of("stateDigest", StateMachine::stateDigest),
      Named.of("snapshot", users -> users.snapshot().compose(chunks -> chunks.orElseThrow().forEach(any -> { }))));
  }

  @Test
  void aHandlerSeesExactlyTheCommandsBeforeItsOwn() {
    SimServer leader = start();
    List<Future<Integer>> results = IntStream.range(0, COMMANDS).mapToObj(id -> {
      register(leader, id);
      return ordersAt(leader).request(new Place());
    }).toList();
    assertEquals(IntStream.rangeClosed(1, COMMANDS).boxed().toList(), results.stream().map(cluster::await).toList());
  }

  @ParameterizedTest
  @MethodSource("calls")
  void onlyARunWhoseCallHasSucceededIsCommitted(Function<StateMachine, Future<?>> method) {
    call = users -> method.apply(users).succeeded() ? 1 : 0;
    SimServer leader = start();
    List<Future<Integer>> results = IntStream.range(0, COMMANDS).mapToObj(id -> {
      register(leader, id / 2);
      Future<Integer> result = ordersAt(leader).request(new Place());
      register(leader, COMMANDS + id);
      return result;
    }).toList();
    results.forEach(result -> assertEquals(1, cluster.await(result)));
    cluster.await(cluster.await(leader.node().snapshot()).close());
  }

  @Test
  void aHandlerNeverSeesATransactionThatIsLostWithItsLeader() {
    List<Integer> seen = new ArrayList<>();
    call = users -> {
      seen.add(count(users));
      return 0;
    };
    SimServer leader = start();
    cluster.isolate("a");
    register(leader, 1);
    ordersAt(leader).request(new Place());
    cluster.run(20_000);
    assertEquals(List.of(), seen);
    cluster.heal();
    cluster.run(10_000);
    assertEquals(0, cluster.await(ordersAt(leader).request(new Place())));
    assertEquals(List.of(0), seen);
  }

  @Test
  void aTimerIsNotPostponedWhileTheOtherServiceIsBusy() {
    SimServer leader = start();
    cluster.await(ordersAt(leader).request(new PlaceLater()));
    for (int id = 0; id < 2_000; id++) {
      register(leader, id);
      cluster.runMicros(100);
    }
    List<Integer> seen = cluster.await(ordersAt(leader).read(new Seen()));
    assertTrue(seen.size() == 1 && seen.get(0) > 0 && seen.get(0) < 2_000, seen::toString);
  }

  @Test
  void aConstructorThatQueriesAServiceStopsNoServer() {
    SimServer leader = start();
    Validated command = new Validated();
    List<Future<Void>> results = IntStream.range(0, COMMANDS).boxed().flatMap(id -> Stream.of(register(leader, id),
      USERS.on(leader.node().machine("users")).request(command))).toList();
    IN_CONSTRUCTOR.set(() -> userMachines.forEach(StateMachine::stateDigest));
    for (int id = 0; id < COMMANDS; id++) {
      register(leader, COMMANDS + id);
      cluster.runMicros(100);
      USERS.on(leader.node().machine("users")).request(command);
      cluster.runMicros(100);
    }
    results.forEach(cluster::await);
    cluster.run(1_000);
    assertEquals(2 * COMMANDS, cluster.await(ordersAt(leader).request(new Place())));
  }

  @Test
  @ExpectSevere("the handler of Place")
  void aHandlerCannotRestoreAnotherService() {
    SimServer leader = start();
    cluster.await(register(leader, 1));
    call = users -> users.restore(1, ChunkSource.of(Buffer.buffer())).hashCode();
    Future<Integer> result = ordersAt(leader).request(new Place());
    cluster.runUntil("the command has failed", 5_000, result::failed);
    assertEquals(1, cluster.await(USERS.on(leader.node().machine("users")).read(new Count())));
  }
}
