package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.service.internal.loop.BlockedConsumerException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits of the threads on which consumers run. */
class ConsumerThreadsTest {

  private final Vertx vertx = Vertx.vertx();
  private final Env env = Env.of(vertx);
  private final ConsumerThreads threads = new ConsumerThreads(new ConsumerThreads.Limits(6, 4, 3, 2));
  private final Semaphore began = new Semaphore(0);
  private final Semaphore released = new Semaphore(0);
  private final List<Future<String>> blocked = new ArrayList<>();

  @AfterEach
  void close() {
    releaseAll();
    vertx.close().await();
  }

  private void releaseAll() {
    released.release(blocked.size());
    Future.all(blocked).await();
    blocked.clear();
  }

  /** Makes a call that ignores interrupts. */
  private ConsumerThreads.Caller block(ConsumerThreads.Caller caller) {
    blocked.add(caller.call(env, () -> {
      began.release();
      released.acquireUninterruptibly();
      return "late";
    }));
    began.acquireUninterruptibly();
    return caller;
  }

  private ConsumerThreads.Caller caller(String name) {
    return threads.newCaller("shop", name);
  }

  private void assertWorks(ConsumerThreads.Caller caller) {
    assertEquals("done", caller.call(env, () -> "done").await());
  }

  private void assertRefused(ConsumerThreads.Caller caller, String words) {
    String why = assertInstanceOf(BlockedConsumerException.class, caller.call(env, () -> "made").cause()).getMessage();
    assertTrue(why.contains(words), why);
  }

  @Test
  void aCallHasTheContextOfItsNodeButNoThreadOfVertx() {
    Context context = env.call(() -> Future.succeededFuture(Vertx.currentContext())).await();
    assertSame(context, caller("mail").call(env, Vertx::currentContext).await());
    assertFalse(caller("mail").call(env, Context::isOnVertxThread).await());
  }

  @Test
  void aConsumerGetsAnotherThreadUntilItHasAbandonedTooMany() {
    ConsumerThreads.Caller mail = block(caller("mail"));
    assertWorks(mail);
    assertRefused(block(mail), "2 of its earlier calls");
    assertWorks(caller("mail"));
    releaseAll();
    assertWorks(mail);
  }

  @Test
  void theLimitOfTheProcessStopsOnlyConsumersThatHaveAbandonedAThread() {
    List<ConsumerThreads.Caller> stuck = IntStream.range(0, 3).mapToObj(i -> block(caller("mail" + i))).toList();
    stuck.forEach(ConsumerThreads.Caller::giveUp);
    assertRefused(stuck.get(0), "its limit of 3 such threads");
    assertWorks(caller("healthy"));
    releaseAll();
    assertWorks(block(stuck.get(0)));
  }

  @Test
  void oneConsumerInManyGroupsLeavesThreadsForTheOthers() {
    IntStream.range(0, 4).forEach(group -> block(caller("mail")));
    ConsumerThreads.Caller mail = caller("mail");
    Future<String> first = mail.call(env, () -> "done");
    assertTrue(mail.shortage().orElseThrow().contains("all 4 threads that one consumer may use"));
    assertWorks(caller("webhook"));

    IntStream.range(0, 2).forEach(group -> block(caller("webhook")));
    ConsumerThreads.Caller audit = caller("audit");
    Future<String> second = audit.call(env, () -> "done");
    assertTrue(audit.shortage().orElseThrow().contains("all 6 threads"));
    releaseAll();
    assertEquals(List.of("done", "done"), List.of(first.await(), second.await()));
    assertEquals(Optional.empty(), audit.shortage());
  }

  @Test
  void aWaitingCallThatIsGivenUpIsNeverMadeAndKeepsNoPermit() {
    IntStream.range(0, 6).forEach(group -> block(caller(group < 4 ? "mail" : "webhook")));
    AtomicBoolean made = new AtomicBoolean();
    for (int i = 0; i < 20; i++) {
      ConsumerThreads.Caller caller = caller(i % 2 == 0 ? "mail" : "audit");
      Future<Boolean> call = caller.call(env, () -> made.getAndSet(true));
      caller.giveUp();
      assertTrue(call.failed());
    }
    releaseAll();
    IntStream.range(0, 6).forEach(group -> block(caller(group < 4 ? "audit" : "mail")));
    assertFalse(made.get());
  }

  @Test
  void callsThatAreGivenUpAtAnyMomentKeepTheLimitsExact() {
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    List<Future<Integer>> calls = IntStream.range(0, 2000).mapToObj(i -> {
      ConsumerThreads.Caller caller = caller("mail" + i % 2);
      Future<Integer> call = caller.call(env, () -> {
        most.accumulateAndGet(running.incrementAndGet(), Math::max);
        Thread.yield();
        return running.decrementAndGet();
      });
      if (i % 3 == 0) {
        caller.giveUp();
      }
      return call;
    }).toList();
    Future.join(calls).otherwiseEmpty().await();
    assertTrue(most.get() <= 6, most::toString);
    IntStream.range(0, 6).forEach(group -> block(caller(group < 4 ? "mail0" : "mail1")));
  }

  @Test
  void anErrorFailsTheCall() {
    assertThrows(StackOverflowError.class, caller("mail").call(env, () -> {
      throw new StackOverflowError();
    })::await);
  }

  @Test
  @Tag("full")
  void anIdleConsumerHoldsNoThread() throws InterruptedException {
    Thread thread = caller("mail").call(env, Thread::currentThread).await();
    assertTrue(thread.isDaemon());
    thread.join();
  }
}
