package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BlockedThreadsTest {

  @BeforeEach
  void keepTheExpectedWarningOutOfTheLog() {
    BlockedThreads.CHECKER.setUseParentHandlers(false);
  }

  @AfterEach
  void letWarningsIntoTheLog() {
    BlockedThreads.CHECKER.setUseParentHandlers(true);
  }

  @Test
  void aBlockedEventLoopFailsItsTestOnce() throws Exception {
    Vertx vertx = Vertx.vertx(new VertxOptions()
      .setMaxEventLoopExecuteTime(20).setMaxEventLoopExecuteTimeUnit(TimeUnit.MILLISECONDS)
      .setBlockedThreadCheckInterval(10).setBlockedThreadCheckIntervalUnit(TimeUnit.MILLISECONDS));
    Promise<Void> warned = Promise.promise();
    Context loop = vertx.getOrCreateContext();
    loop.runOnContext(start -> {
      while (!BlockedThreads.warned()) {
        Thread.onSpinWait();
      }
      warned.complete();
    });
    warned.future().compose(done -> vertx.close()).await();

    AssertionError failure = BlockedThreads.failure().orElseThrow();
    assertTrue(failure.getMessage().contains("has been blocked for"), failure::getMessage);
    assertFalse(BlockedThreads.warned());
    assertEquals(Optional.empty(), BlockedThreads.failure());
  }
}
