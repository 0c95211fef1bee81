package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two verticles share a real event loop. */
class BulkTasksOnVertxTest {

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final List<Env> envs = new ArrayList<>();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private String deploy() {
    return vertx.deployVerticle(context -> Future.succeededFuture(envs.add(Env.of(vertx)))).await();
  }

  @Test
  void aPausedGroupResumesOnItsContextAfterTheFloodedGroupWasUndeployed() {
    String floodedId = deploy();
    deploy();
    Env flooded = envs.get(0);
    Env quiet = envs.get(1);
    vertx.undeploy(floodedId).await();
    Promise<Boolean> ranOnOwnContext = Promise.promise();
    Promise<Boolean> ranImmediately = Promise.promise();
    flooded.execute(() -> {
      new BulkWork(flooded).spend(1, BulkWork.BYTES_PER_PASS);
      new BulkTasks(quiet).run(() -> ranOnOwnContext.complete(quiet.inContext()));
      ranImmediately.complete(ranOnOwnContext.future().isComplete());
    });
    assertFalse(ranImmediately.future().await());
    assertTrue(ranOnOwnContext.future().await());
  }
}
