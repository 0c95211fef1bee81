package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.cluster.ManagedNodes.loopback;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.JobControl;
import io.rafty.vertx.shared.JobRun;
import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.LockStatus;
import io.rafty.vertx.shared.PeriodicJob;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Periodic jobs and the status of locks, on real nodes of the cluster manager. */
@Tag("full")
class ClusterJobsTest {

  private static final Duration OFTEN = Duration.ofMillis(20);

  @RegisterExtension
  final ManagedNodes nodes = new ManagedNodes();

  @Test
  void aJobEndsWithItsVerticle() throws IOException {
    Vertx vertx = nodes.start(loopback(1));
    Promise<PeriodicJob> created = Promise.promise();
    String verticle = await(vertx.deployVerticle(context -> {
      created.complete(RaftClusterManager.of(vertx).every("job", OFTEN,
        run -> vertx.sharedData().getCounter("runs").await().incrementAndGet()));
      return Future.succeededFuture();
    }));
    PeriodicJob old = await(created.future());
    until("the job repeats", () -> old.runs() > 2);

    await(vertx.undeploy(verticle));
    PeriodicJob next = RaftClusterManager.of(vertx).every("job", OFTEN, run -> Future.succeededFuture());
    until("the next job runs", () -> next.runs() > 0);
    long runs = old.runs();
    until("the next job repeats", () -> next.runs() > 5);

    assertEquals(runs, old.runs());
    await(next.close());
  }

  @Test
  void aNodeThatLeavesInterruptsARunThatDoesNotEnd() throws IOException {
    Vertx vertx = nodes.start(loopback(1));
    RaftClusterManager manager = RaftClusterManager.of(vertx);
    Promise<JobRun> begun = Promise.promise();
    PeriodicJob job = manager.every("job", Duration.ofDays(1), run -> {
      begun.complete(run);
      new CountDownLatch(1).await();
      return Future.succeededFuture();
    });
    JobRun run = await(begun.future());

    await(vertx.close());

    assertFalse(run.isHeld());
    until("the run is interrupted", () -> job.failures() == 1);
    await(job.close());
    assertThrows(ClusterException.class, () -> manager.every("job", OFTEN, late -> Future.succeededFuture()));
  }

  @Test
  void anotherNodeShowsAndControlsAJobWithAScheduleAndATimeLimit() throws IOException {
    RaftClusterOptions options = loopback(2);
    RaftClusterManager worker = RaftClusterManager.of(nodes.start(options));
    JobControl control = RaftClusterManager.of(nodes.start(options)).job("job");
    worker.every("job", after -> Optional.empty(), OFTEN, run -> Promise.promise().future());
    await(worker.job("job").pause());

    await(control.runNow());

    until("the run has ended", () -> await(control.status()).lastResult()
      .filter(result -> result.outcome() == JobStatus.Outcome.TIMED_OUT).isPresent());
    JobStatus status = await(control.status());
    assertTrue(status.lastResult().orElseThrow().run().server().startsWith(worker.getNodeId()), status::toString);
    assertTrue(status.paused());
    await(control.resume());
    assertFalse(await(worker.job("job").status()).paused());
  }

  @Test
  void theStatusOfALockNamesItsNode() throws IOException {
    Vertx vertx = nodes.start(loopback(1));
    RaftClusterManager manager = RaftClusterManager.of(vertx);
    FencedLock lock = (FencedLock) await(vertx.sharedData().getLock("report"));

    LockStatus status = await(manager.lockStatus("report"));

    assertEquals(lock.token(), status.holders().get(0).token());
    assertTrue(status.holders().get(0).name().startsWith(manager.getNodeId()), status::toString);
    await(lock.unlock());
    assertTrue(await(manager.lockStatus("report")).holders().isEmpty());
  }
}
