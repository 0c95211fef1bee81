package io.rafty.vertx.internal.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The event loops here have no timer and no socket, so a task whose loop is not woken never runs. */
class WakeupBatcherTest {

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
  private final Context first = context(ThreadingModel.EVENT_LOOP);
  private final Context second = context(ThreadingModel.EVENT_LOOP);
  private final List<String> story = new CopyOnWriteArrayList<>();
  private final Promise<Void> done = Promise.promise();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void passedTasksKeepTheirOrderWithAllOthers() {
    first.runOnContext(turn -> {
      WakeupBatcher.pass(second, () -> story.add("one"));
      second.runOnContext(hop -> story.add("two"));
      WakeupBatcher.pass(second, () -> story.add("three"));
      WakeupBatcher.pass(second, done::complete);
    });

    done.future().await();
    assertEquals(List.of("one", "two", "three"), story);
  }

  @Test
  void eachRoundWakesTheLoopThatItHasGivenWork() {
    rally(1000, first, second);

    done.future().await();
    assertEquals(1000, story.size());
  }

  private void rally(int left, Context to, Context from) {
    WakeupBatcher.pass(to, left == 0 ? done::complete : () -> {
      story.add("ball");
      rally(left - 1, from, to);
    });
  }

  @Test
  void anEndingRunsOnceAfterTheTasksThatWereWaiting() {
    Runnable ending = () -> {
      story.add("append");
      WakeupBatcher.atEnd(done::complete);
    };
    first.runOnContext(turn -> List.of("a", "b", "c").forEach(group -> WakeupBatcher.pass(first, () -> {
      story.add(group);
      WakeupBatcher.atEnd(ending);
    })));

    done.future().await();
    assertEquals(List.of("a", "b", "c", "append"), story);
  }

  @Test
  void aSlowStateMachineHoldsUpNeitherMessagesNorWritesUntilTheEndOfTheRound() {
    first.runOnContext(turn -> {
      CompletableFuture<String> sent = new CompletableFuture<>();
      WakeupBatcher.pass(second, () -> sent.complete("sent"));
      WakeupBatcher.atEnd(() -> story.add("append"));
      WakeupBatcher.held(3);
      story.add("one group has applied");
      WakeupBatcher.held(3);
      story.add(sent.join());
      WakeupBatcher.atEnd(done::complete);
    });

    done.future().await();
    assertEquals(List.of("one group has applied", "append", "sent"), story);
  }

  @Test
  void aThreadWithoutARoundWaitsForNothing() {
    first.executeBlocking(() -> {
      WakeupBatcher.atEnd(() -> story.add("at once"));
      story.add("after the call");
      WakeupBatcher.pass(second, done::complete);
      return done.future().toCompletionStage().toCompletableFuture().join();
    }).await();

    assertEquals(List.of("at once", "after the call"), story);
  }

  @Test
  void aRoundThatFailsStillWakesItsLoops() {
    assertThrows(IllegalStateException.class, () -> WakeupBatcher.run(() -> {
      WakeupBatcher.pass(second, done::complete);
      throw new IllegalStateException("the disk has failed");
    }));

    done.future().await();
  }

  @Test
  void aTaskRunsOnItsContextAndAWorkerOnItsOwnThread() {
    Context worker = context(ThreadingModel.WORKER);
    Promise<Context> onLoop = Promise.promise();
    Promise<Boolean> onWorker = Promise.promise();

    first.runOnContext(turn -> {
      WakeupBatcher.pass(second, () -> onLoop.complete(Vertx.currentContext()));
      WakeupBatcher.pass(worker, () -> onWorker.complete(Context.isOnWorkerThread()));
    });

    assertSame(second, onLoop.future().await());
    assertTrue(onWorker.future().await());
  }

  @Test
  void aClosedEventLoopRefusesATask() {
    vertx.close().await();

    assertThrows(RejectedExecutionException.class,
      () -> WakeupBatcher.run(() -> WakeupBatcher.pass(second, done::complete)));
  }

  private Context context(ThreadingModel model) {
    Promise<Context> found = Promise.promise();
    vertx.deployVerticle(own -> {
      found.complete(own);
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(model)).await();
    return found.future().await();
  }
}
