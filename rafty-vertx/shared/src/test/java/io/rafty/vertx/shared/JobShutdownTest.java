package io.rafty.vertx.shared;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closing Vert.x gives a run time to end, wherever the application has created its shared data. */
class JobShutdownTest {

  /** Each of these commands takes a round trip, in which a node that does not wait would stop. */
  private static final int LAST_COMMANDS = 20;

  private final Vertx vertx = Vertx.vertx();
  private final Promise<JobRun> begun = Promise.promise();
  private final CountDownLatch mayEnd = new CountDownLatch(1);
  private final CompletableFuture<Integer> answered = new CompletableFuture<>();

  @TempDir
  Path folder;

  @AfterEach
  void close() {
    mayEnd.countDown();
    await(vertx.close());
  }

  private RaftOptions options() {
    return new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0).setDataFolder(folder.toString())
      .setRequestTimeout(Waiting.HANGS);
  }

  private RaftVerticle server() {
    return RaftVerticle.create(options(), SharedStateMachine.create());
  }

  private RaftNode deploy(RaftVerticle server) {
    await(vertx.deployVerticle(server));
    return server.node();
  }

  /** Starts a job that sends commands to its node after it was asked to stop. */
  private Future<?> startJob(RaftNode node) {
    RaftSharedData shared = RaftSharedData.create(vertx, node, new SharedDataOptions().setLeaseMillis(Waiting.HANGS));
    shared.every("job", Duration.ofDays(1), run -> {
      begun.complete(run);
      int commands = 0;
      try {
        mayEnd.await();
        for (; commands < LAST_COMMANDS; commands++) {
          node.request(Buffer.buffer("last")).toCompletionStage().toCompletableFuture().get();
        }
      } finally {
        answered.complete(commands);
      }
      return Future.succeededFuture();
    });
    return Future.succeededFuture();
  }

  private void assertTheRunEndsInOrder() {
    JobRun run = await(begun.future());
    Future<Void> closed = vertx.close();
    until("the run is signalled", () -> !run.isHeld());
    mayEnd.countDown();
    await(closed);
    assertEquals(LAST_COMMANDS, answered.getNow(-1));
  }

  @Test
  void inTheRoutesOfTheServer() {
    deploy(server().routes((router, node) -> startJob(node)));
    assertTheRunEndsInOrder();
  }

  @Test
  @Tag("full")
  void outsideOfAnyVerticle() {
    startJob(deploy(server()));
    assertTheRunEndsInOrder();
  }

  @Test
  @Tag("full")
  void inAnotherVerticleThatDoesNotWait() {
    RaftNode node = deploy(server());
    await(vertx.deployVerticle(context -> startJob(node),
      new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    assertTheRunEndsInOrder();
  }

  @Test
  @Tag("full")
  void inTheParentOfTheServer() {
    RaftVerticle server = server();
    await(vertx.deployVerticle(context -> vertx.deployVerticle(server).compose(id -> startJob(server.node()))));
    assertTheRunEndsInOrder();
  }

  @Test
  @Tag("full")
  void inAGroup() {
    RaftGroups groups = RaftGroups.create(options());
    await(vertx.deployVerticle(groups));
    startJob(deploy(groups.verticle("jobs", SharedStateMachine.create())));
    assertTheRunEndsInOrder();
  }
}
