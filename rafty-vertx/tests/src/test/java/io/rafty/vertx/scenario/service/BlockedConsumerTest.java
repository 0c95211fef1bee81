package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers that block real threads. Like a read from a socket, their waiting ignores interrupts. */
class BlockedConsumerTest {

  record Notes(List<String> all) {
  }

  record Emit(List<String> events) implements Command<Void> {

    Emit(String event) {
      this(List.of(event));
    }
  }

  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Duration ENDLESS = Duration.ofSeconds(Long.MAX_VALUE);

  private final Vertx vertx = Vertx.vertx();
  private final Semaphore released = new Semaphore(0);
  private final AtomicInteger calls = new AtomicInteger();
  private final Promise<Thread> began = Promise.promise();
  private final Promise<String> handled = Promise.promise();
  private RaftVerticle server;

  @AfterEach
  void close() {
    released.release(1000);
    vertx.close().await();
  }

  private ServiceNode<String> start(Duration limit, Service.EventHandler<String> handler) {
    Service<Notes, String> service = Service.create("notes", Notes.class, String.class).consumer("mail", limit, handler)
      .command(Emit.class, (notes, emit, step) -> {
        emit.events.forEach(step::emit);
        return null;
      });
    server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0)
      .setRequestTimeout(240_000), service.newMachine()).log(InMemoryLog.create())
      .snapshots(InMemorySnapshots.create());
    vertx.deployVerticle(server).await();
    ServiceNode<String> node = service.on(server.node());
    node.request(new Emit("first")).await();
    return node;
  }

  private Future<?> handle(String event, boolean blocks) {
    if (blocks) {
      began.tryComplete(Thread.currentThread());
      released.acquireUninterruptibly();
      return Future.failedFuture("too late");
    }
    return Future.succeededFuture(handled.tryComplete(event));
  }

  @Test
  @Tag("full")
  void theNextCallGetsAnotherThread() {
    start(SHORT, (event, key) -> handle(event, calls.incrementAndGet() == 1));
    assertEquals("first", handled.future().await());
  }

  @Test
  void aSkipDoesNotWaitForTheTimeLimit() {
    ServiceNode<String> node = start(ENDLESS, (event, key) -> handle(event, event.equals("first")));
    node.request(new Emit("second")).await();
    began.future().await();
    node.skipEvent("mail", 1).await();
    assertEquals("second", handled.future().await());
  }

  @Test
  void anEventThatBlocksWithinARunIsShownAndCanBeSkipped() {
    ServiceNode<String> node = start(ENDLESS, (event, key) -> event.equals("stuck") || event.equals("last")
      ? handle(event, event.equals("stuck")) : Future.succeededFuture(calls.incrementAndGet()));
    node.request(new Emit(List.of("second", "third", "stuck", "last"))).await();
    began.future().await();
    Promise<Long> shown = Promise.promise();
    vertx.setPeriodic(10, timer -> node.pendingEvents().onSuccess(pending -> pending.stream()
      .filter(event -> event.json().contains("stuck")).forEach(event -> shown.tryComplete(event.number()))));
    assertTrue(node.skipEvent("mail", shown.future().await()).await());
    assertEquals("last", handled.future().await());
    assertEquals(3, calls.get());
  }

  @Test
  void theCallsOfARunComeOneAtATimeAndNeverOnTheEventLoop() {
    List<String> events = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    ServiceNode<String> node = start(ENDLESS, (event, key) -> {
      boolean proper = calls.incrementAndGet() == 1 && !Context.isOnVertxThread() && !Thread.interrupted();
      seen.add(proper ? event : "an improper call for " + event);
      Promise<Integer> done = Promise.promise();
      Runnable end = () -> done.complete(calls.decrementAndGet());
      switch (seen.size() % 5) {
        case 0 -> Vertx.currentContext().runOnContext(later -> end.run());
        case 1 -> CompletableFuture.runAsync(end);
        case 2 -> {
          end.run();
          Thread.currentThread().interrupt();
        }
        default -> end.run();
      }
      if (event.equals(events.getLast())) {
        handled.tryComplete(event);
      }
      return done.future();
    });
    node.request(new Emit(events)).await();
    handled.future().await();
    assertEquals(events, seen.stream().skip(1).toList());
  }

  @Test
  @Tag("full")
  void theLimitOfAbandonedThreadsIsReportedAsTheCause() {
    start(SHORT, (event, key) -> handle(event, calls.incrementAndGet() <= 4));
    Promise<String> reported = Promise.promise();
    vertx.setPeriodic(10, timer -> server.node().conditions().stream().map(NodeCondition::detail)
      .filter(detail -> detail.contains("is not called")).forEach(reported::tryComplete));
    String detail = reported.future().await();
    assertTrue(detail.contains("4 of its earlier calls still block their threads"), detail);
    assertFalse(detail.contains("skip") || detail.contains("the system that it calls"), detail);
    assertTrue(calls.get() <= 4, calls::toString);
    released.release();
    assertEquals("first", handled.future().await());
  }

  @Test
  @Tag("full")
  void aThreadEndsWithItsNode() throws InterruptedException {
    start(ENDLESS, (event, key) -> {
      began.complete(Thread.currentThread());
      try {
        released.acquire();
      } catch (InterruptedException e) {
        handled.complete("interrupted");
      }
      return Future.succeededFuture();
    });
    Thread thread = began.future().await();
    server.node().stop().await();
    assertEquals("interrupted", handled.future().await());
    thread.join();
  }
}
