package io.rafty.vertx.service;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A handler calls the state machine of a service that runs on another node of its process, such as another group. */
class CrossNodeReadsTest {

  record Numbers(List<Integer> all) {
  }

  record Add() implements Command<Void> {
  }

  record Count() implements Query<Integer> {
  }

  record CountThere() implements Command<Integer> {
  }

  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final Service<Numbers, Void> callee = Service.create("callee", Numbers.class)
    .command(Add.class, (numbers, add, step) -> {
      threads.add(Thread.currentThread());
      numbers.all.add(1);
      return null;
    })
    .query(Count.class, (numbers, count, now) -> {
      threads.add(Thread.currentThread());
      return numbers.all.size();
    });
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
    }).command(CountThere.class, (numbers, command, step) -> count(other));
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

  /** Returns the result of the command, or empty if it was rejected because the other service is busy. */
  private static Optional<Integer> tryCount(ServiceNode<Void> caller) {
    return await(caller.request(new CountThere()).map(Optional::of).recover(failure ->
      failure instanceof RejectedException rejected && rejected.overloadCause().equals(OverloadCause.OTHER_SERVICE)
        ? Future.succeededFuture(Optional.empty()) : Future.failedFuture(failure)));
  }

  @AfterEach
  void close() {
    instances.forEach(vertx -> await(vertx.close()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOtherServiceIsUsedOnlyOnItsOwnThread(boolean sharesEventLoop) {
    Vertx first = newEventLoop();
    StateMachine other = callee.newMachine();
    ServiceNode<Void> there = callee.on(start(first, other));
    Service<Numbers, Void> service = caller(other);
    ServiceNode<Void> here = service.on(start(sharesEventLoop ? first : newEventLoop(), service.newMachine()));
    for (int added = 0; added < 50; added++) {
      Future<Void> next = there.request(new Add());
      int count = tryCount(here).orElse(added);
      assertTrue(count == added || count == added + 1, count + " after " + added);
      await(next);
    }
    until("a read of the idle service", () -> tryCount(here).equals(Optional.of(50)));
    assertEquals(1, threads.size());
  }

  @Test
  void aHandlerDoesNotWaitForeverForABlockedThread() {
    Vertx first = newEventLoop();
    StateMachine other = callee.newMachine();
    start(first, other);
    Service<Numbers, Void> service = caller(other);
    ServiceNode<Void> here = service.on(start(newEventLoop(), service.newMachine()));
    await(here.request(new Add()));
    CompletableFuture<Void> release = new CompletableFuture<>();
    first.runOnContext(nothing -> release.join());
    try {
      assertEquals(Optional.empty(), tryCount(here));
    } finally {
      release.complete(null);
    }
  }

  @Test
  void uncommittedWritesOfAnotherNodeAreNeitherSeenNorUndone() {
    Replica<Numbers> there = new Replica<>(callee);
    TestLimits.of(there);
    Replica<Numbers> here = new Replica<>(caller(there.machine));
    CommandHandlerOutcome uncommitted = there.evaluate(new Add());
    there.machine.endBatch();
    assertEquals(OverloadCause.OTHER_SERVICE,
      here.evaluate(new CountThere()).rejection().orElseThrow().overloadCause());
    assertTrue(there.machine.hasUncommittedWrites());
    there.apply(uncommitted);
    assertEquals(1, here.request(new CountThere()));
  }

  @Test
  void aHandlerDoesNotAbortTheSnapshotOfTheOtherNode() {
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
