package io.rafty.vertx.shared;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Periodic jobs on real threads. The simulator checks their rules under faults. */
class PeriodicJobTest {

  private static final Duration OFTEN = Duration.ofMillis(20);
  private static final Duration DAILY = Duration.ofDays(1);

  private final Vertx vertx = Vertx.vertx();
  /** The lease is so long that it does not expire even if the machine stalls. */
  private final SharedDataOptions options = new SharedDataOptions().setLeaseMillis(Waiting.HANGS);
  private final BlockingQueue<JobRun> begun = new LinkedBlockingQueue<>();
  private final CountDownLatch mayEnd = new CountDownLatch(1);
  private final Promise<Void> interrupted = Promise.promise();
  private String deployment;
  private RaftNode server;

  @AfterEach
  void close() {
    mayEnd.countDown();
    await(vertx.close());
  }

  private RaftSharedData start(Consumer<RaftSharedData> inRoutes) {
    Promise<RaftSharedData> created = Promise.promise();
    deployment = await(vertx.deployVerticle(RaftVerticle.create(new RaftOptions().setNodeId("a").setHost("127.0.0.1")
      .setPort(0).setRequestTimeout(Waiting.HANGS), SharedStateMachine.create()).log(InMemoryLog.create())
      .routes((router, node) -> {
        server = node;
        created.complete(RaftSharedData.create(vertx, node, options));
        inRoutes.accept(created.future().result());
      })));
    return await(created.future());
  }

  private RaftSharedData start() {
    RaftSharedData shared = start(created -> { });
    await(shared.withLock("a leader", Waiting.HANGS, lock -> Future.succeededFuture()));
    return shared;
  }

  private Future<?> record(JobRun run) {
    begun.add(run);
    return Future.succeededFuture();
  }

  private Future<?> block(JobRun run) {
    begun.add(run);
    try {
      mayEnd.await();
    } catch (InterruptedException e) {
      interrupted.tryComplete();
    }
    return Future.succeededFuture();
  }

  @Test
  void aJobThatIsCreatedInRoutesRunsRepeatedlyAndMayAwait() throws InterruptedException {
    RaftSharedData shared = start(created -> created.every("job", OFTEN, run -> {
      assertNull(Vertx.currentContext());
      assertTrue(run.isHeld());
      created.getCounter("runs").await().incrementAndGet().await();
      return record(run);
    }));

    JobRun first = begun.take();
    assertTrue(begun.take().token() > first.token());
    assertFalse(first.isHeld());
    assertTrue(await(await(shared.getCounter("runs")).get()) >= 2);
  }

  @Test
  @Tag("full")
  void eachKindOfFailureIsLoggedAndCounted() {
    AtomicInteger calls = new AtomicInteger();
    try (WrittenLog log = WrittenLog.open()) {
      PeriodicJob job = start().every("failing", OFTEN, run -> switch (calls.incrementAndGet()) {
        case 1 -> throw new IOException("thrown");
        case 2 -> throw new AssertionError("an error");
        case 3 -> Future.failedFuture("failed");
        case 4 -> null;
        default -> Future.succeededFuture();
      });

      until("the job goes on", () -> job.runs() > 5);
      assertEquals(4, job.failures());
      assertEquals(4, log.with("job 'failing' has failed").size());
    }
  }

  @Test
  @Tag("full")
  void closingTheSharedDataSignalsARunAndWaitsForIt() throws InterruptedException {
    RaftSharedData shared = start();
    shared.every("job", OFTEN, this::block);
    JobRun run = begun.take();

    Future<Void> closed = shared.close();
    until("the run is signalled", () -> !run.isHeld());
    assertFalse(closed.isComplete());
    mayEnd.countDown();
    await(closed);

    assertFalse(interrupted.future().isComplete());
    assertEquals(Reason.CLOSED,
      assertThrows(SharedDataException.class, () -> shared.every("job", OFTEN, this::record)).reason());
  }

  @Test
  @Tag("full")
  void aRunThatIgnoresTheSignalIsInterrupted() throws InterruptedException {
    options.setLeaseMillis(1_500);
    PeriodicJob job = start().every("job", OFTEN, this::block);
    begun.take();

    await(job.close());

    await(interrupted.future());
  }

  @Test
  @Tag("full")
  void aRunIsInterruptedWhenItsNodeStops() throws InterruptedException {
    PeriodicJob job = start().every("job", OFTEN, this::block);
    JobRun run = begun.take();

    await(server.stop());

    await(interrupted.future());
    assertFalse(run.isHeld());
    await(job.close());
  }

  @Test
  @Tag("full")
  void aServerThatIsUndeployedWaitsOnlyOneLeaseForARun() throws InterruptedException {
    options.setLeaseMillis(1_500);
    start().every("job", OFTEN, this::block);
    begun.take();

    await(vertx.undeploy(deployment));

    await(interrupted.future());
  }

  @Test
  @Tag("full")
  void aThreadIsInterruptedAtItsTimeLimit() {
    PeriodicJob job = start().every("job", DAILY, OFTEN, this::block);

    await(interrupted.future());

    assertEquals(1, job.failures());
  }

  @Test
  @Tag("full")
  void aVerticleThatClosesItsSharedDataWhenItStopsGivesItsRunTimeToEnd() throws InterruptedException {
    start();
    String verticle = await(vertx.deployVerticle(new VerticleBase() {
      private RaftSharedData shared;

      @Override
      public Future<?> start() {
        shared = RaftSharedData.create(vertx, server, options);
        shared.every("job", OFTEN, PeriodicJobTest.this::block);
        return Future.succeededFuture();
      }

      @Override
      public Future<?> stop() {
        return shared.close();
      }
    }));
    JobRun run = begun.take();

    Future<Void> undeployed = vertx.undeploy(verticle);
    until("the run is signalled", () -> !run.isHeld());
    assertFalse(undeployed.isComplete());
    mayEnd.countDown();
    await(undeployed);

    assertFalse(interrupted.future().isComplete());
  }

  @Test
  @Tag("full")
  void aJobEndsWithItsVerticleAndPassesItsLockOnAfterTheRun() throws InterruptedException {
    RaftSharedData shared = start();
    Promise<PeriodicJob> old = Promise.promise();
    String verticle = await(vertx.deployVerticle(context -> {
      old.complete(shared.every("job", OFTEN, this::block));
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    JobRun run = begun.take();
    PeriodicJob next = shared.every("job", OFTEN, this::record);

    await(vertx.undeploy(verticle));
    until("the run is signalled", () -> !run.isHeld());
    assertEquals(0, next.runs());
    mayEnd.countDown();

    until("the other job takes over", () -> next.runs() > 2);
    assertEquals(1, old.future().result().runs());
  }

  @Test
  @Tag("full")
  void aJobRunsAlthoughTheMapsAreFull() throws InterruptedException {
    options.setMaxItems(10);
    RaftSharedData shared = start();
    RaftMap<String, Buffer> map = await(shared.getAsyncMap("map"));
    AtomicInteger keys = new AtomicInteger();
    until("the maps are full", () -> await(map.put("" + keys.incrementAndGet(), Buffer.buffer()).map(false)
      .otherwise(failure -> failure instanceof SharedDataException full && full.reason() == Reason.FULL)));

    shared.every("cleaning", DAILY, this::record);

    assertTrue(begun.take().token() > 0);
  }

  @Test
  void invalidArgumentsAreRejectedAtOnce() {
    RaftSharedData shared = start(created -> { });

    assertThrows(IllegalArgumentException.class, () -> shared.every("", DAILY, this::record));
    assertThrows(IllegalArgumentException.class, () -> shared.every("x".repeat(600), DAILY, this::record));
    assertThrows(IllegalArgumentException.class, () -> shared.every("job", Duration.ZERO, this::record));
    assertThrows(IllegalArgumentException.class,
      () -> shared.every("job", Duration.ofSeconds(Long.MAX_VALUE), this::record));
  }
}
