package io.rafty.vertx.service;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state machine of a service can be called only by its own node, and by the handlers of that node. */
class CrossNodeReadsTest {

  record Numbers(List<Integer> all) {
  }

  record Add() implements Command<Void> {
  }

  record Count() implements Query<Integer> {
  }

  record CountThere() implements Command<Integer> {
  }

  record AskThere() implements Query<Integer> {
  }

  private final Service<Numbers, Void> callee = Service.create("callee", Numbers.class)
    .command(Add.class, (numbers, add, step) -> {
      numbers.all.add(1);
      return null;
    })
    .query(Count.class, (numbers, count, now) -> numbers.all.size());
  private final List<Vertx> instances = new ArrayList<>();

  /** The handler ignores a failed call, as careless code would. */
  private int count(StateMachine other) {
    return other.query(callee.queries().encode(new Count())).map(callee.answerTo(new Count())::decode).otherwise(-1)
      .result();
  }

  private Service<Numbers, Void> caller(StateMachine other) {
    return Service.create("caller", Numbers.class).command(Add.class, (numbers, add, step) -> {
      numbers.all.add(1);
      return null;
    }).command(CountThere.class, (numbers, command, step) -> count(other))
      .query(AskThere.class, (numbers, query, now) -> count(other));
  }

  private Vertx newEventLoop() {
    instances.add(Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)));
    return instances.get(instances.size() - 1);
  }

  private static RaftNode start(Vertx vertx, StateMachine machine) {
    AtomicReference<RaftNode> node = new AtomicReference<>();
    await(vertx.deployVerticle(context -> {
      node.set(RaftNode.create(vertx, new RaftOptions().setNodeId("a").setRequestTimeout(Waiting.HANGS),
        InMemoryLog.create(), SnapshotStore.none(), machine, InProcessPeers.create()));
      return node.get().start();
    }));
    return node.get();
  }

  private static void assertFails(Future<?> request, String reason) {
    CommandFailedException failure = assertInstanceOf(CommandFailedException.class,
      await(request.transform(outcome -> Future.succeededFuture(outcome.cause()))));
    assertEquals(500, failure.status());
    assertTrue(failure.getMessage().contains(reason) && failure.getMessage().contains("service.on(node).read(query)"),
      failure.getMessage());
  }

  @AfterEach
  void close() {
    instances.forEach(vertx -> await(vertx.close()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandlerFailsWhicheverThreadItHas(boolean sharesEventLoop) {
    Vertx first = newEventLoop();
    StateMachine other = callee.newMachine();
    ServiceNode<Void> there = callee.on(start(first, other));
    Service<Numbers, Void> service = caller(other);
    ServiceNode<Void> here = service.on(start(sharesEventLoop ? first : newEventLoop(), service.newMachine()));
    await(there.request(new Add()));
    assertFails(here.request(new CountThere()), "another node or group");
    assertFails(here.read(new AskThere()), "another node or group");
    await(here.request(new Add()));
    assertEquals(1, await(there.read(new Count())));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandlerFailsIfItSendsAReadToAnotherNode(boolean sharesEventLoop) {
    Vertx first = newEventLoop();
    RaftNode other = start(first, callee.newMachine());
    AtomicReference<Supplier<Future<?>>> read = new AtomicReference<>();
    Service<Numbers, Void> service = Service.create("caller", Numbers.class)
      .command(CountThere.class, (numbers, command, step) -> read.get().get().succeeded() ? 1 : 0)
      .query(AskThere.class, (numbers, query, now) -> read.get().get().succeeded() ? 1 : 0)
      .query(Count.class, (numbers, count, now) -> 0);
    ServiceNode<Void> here = service.on(start(sharesEventLoop ? first : newEventLoop(), service.newMachine()));
    ServiceNode<Void> there = callee.on(other);
    for (Supplier<Future<?>> each : List.<Supplier<Future<?>>>of(() -> there.read(new Count()),
      () -> there.readLocal(new Count()), () -> there.readStale(new Count(), 1000), there::lastChange,
      () -> other.read(callee.queries().encode(new Count())))) {
      read.set(each);
      assertFails(here.request(new CountThere()), "another node or group");
      assertFails(here.read(new AskThere()), "another node or group");
    }
    read.set(() -> here.readLocal(new Count()));
    await(here.request(new CountThere()));
    await(here.read(new AskThere()));
    assertEquals(0, await(there.read(new Count())));
  }

  @Test
  void anyCallFromAnotherThreadFails() {
    StateMachine machine = callee.newMachine();
    ServiceNode<Void> there = callee.on(start(newEventLoop(), machine));
    await(there.request(new Add()));
    List<Supplier<Future<?>>> calls = List.of(() -> machine.query(callee.queries().encode(new Count())),
      machine::stateDigest, machine::snapshot, () -> machine.changesAfter(0),
      () -> machine.restore(1, ChunkSource.of(Buffer.buffer())), () -> Future.succeededFuture(machine.nextAlarm()),
      () -> Future.future(done -> machine.versionReached(0)));
    calls.forEach(call -> assertFails(Future.succeededFuture().compose(nothing -> call.get().mapEmpty()),
      "outside the thread"));
    assertEquals(1, await(there.read(new Count())));
  }

  @Test
  void aQueryMayReadItsOwnNodeWhileThatHasUncommittedWrites() {
    Replica<Numbers> there = new Replica<>(callee);
    Replica<Numbers> here = new Replica<>(caller(there.machine));
    there.request(new Add());
    there.evaluate(new Add());
    there.machine.endBatch();
    assertEquals(1, here.read(new AskThere()));
  }

  @Test
  void uncommittedWritesOfAnotherNodeAreNeitherSeenNorUndone() {
    Replica<Numbers> there = new Replica<>(callee);
    TestLimits.of(there);
    Replica<Numbers> here = new Replica<>(caller(there.machine));
    CommandHandlerOutcome uncommitted = there.evaluate(new Add());
    there.machine.endBatch();
    assertTrue(here.commit(new CountThere()).bug().isPresent(), "a timer must not take it for a rejection");
    assertFails(here.machine.query(caller(there.machine).queries().encode(new AskThere())), "another node or group");
    assertTrue(there.machine.hasUncommittedWrites());
    there.apply(uncommitted);
    assertEquals(1, there.read(new Count()));
  }

  @Test
  void aHandlerDoesNotAbortTheSnapshotOfItsNode() {
    Replica<Numbers> there = new Replica<>(callee);
    Replica<Numbers> here = new Replica<>(Service.create("caller", Numbers.class)
      .command(CountThere.class, (numbers, command, step) -> there.machine.snapshot().succeeded() ? 1 : 0));
    there.snapshotDuring(() -> assertEquals(OverloadCause.OTHER_SERVICE,
      here.evaluate(new CountThere()).rejection().orElseThrow().overloadCause()));
    assertEquals(1, here.request(new CountThere()));
    assertEquals(1, here.request(new CountThere()), "a snapshot that a handler has left open blocks nobody");
  }

  @Test
  void aMigrationWaitsForTheTransactionsOfItsOwnNodeWithoutFailing() {
    Replica<Numbers> there = new Replica<>(callee);
    Replica<Numbers> here = new Replica<>(caller(there.machine)
      .migration(1, Numbers::all, (numbers, number, step) -> assertEquals(1, count(there.machine))));
    here.request(new Add());
    here.machine.versionReached(1);
    CommandHandlerOutcome uncommitted = there.evaluate(new Add());
    assertSame(CommandHandlerOutcome.AFTER_COMMIT,
      here.machine.evaluate(0, Optional.empty(), Replica.MAX_BYTES, () -> true));
    here.machine.endBatch();
    there.apply(uncommitted);
    assertEquals(Optional.empty(), here.commitBackground(1).bug());
    assertFalse(here.work().migration().isPresent());
  }
}
