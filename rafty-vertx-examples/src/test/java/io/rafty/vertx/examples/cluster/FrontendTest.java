package io.rafty.vertx.examples.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.Vertx;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FrontendTest {

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aLostMessageIsSentAgain() {
    AtomicBoolean lost = new AtomicBoolean();
    vertx.eventBus().consumer(Greeter.ADDRESS, name -> {
      if (lost.getAndSet(true)) {
        name.reply("Hello " + name.body());
      }
    });
    assertEquals("Hello Ann", Frontend.greet(vertx, "Ann", 60).await().body());
  }

  @Test
  void theLastFailureIsReported() {
    assertEquals(ReplyFailure.NO_HANDLERS,
      assertThrows(ReplyException.class, () -> Frontend.greet(vertx, "Ann", 2).await()).failureType());
  }
}
