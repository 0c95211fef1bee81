package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** An interruption ends a call that blocks, and affects no other code. */
class InterruptibleCallTest {

  @Test
  void aBlockedCallEndsAndItsThreadIsNotLeftInterrupted() throws Exception {
    Semaphore began = new Semaphore(0);
    InterruptibleCall<String> call = new InterruptibleCall<>(() -> {
      began.release();
      assertThrows(InterruptedException.class, new Semaphore(0)::acquire);
      Thread.currentThread().interrupt();
      return "ended";
    });
    FutureTask<String> worker = new FutureTask<>(() -> call.call() + " " + Thread.interrupted());
    new Thread(worker).start();
    began.acquire();
    call.interrupt();
    assertEquals("ended false", worker.get());
  }

  @Test
  void aCallThatHasNotBegunIsNeverMade() {
    InterruptibleCall<String> call = new InterruptibleCall<>(() -> "made");
    call.interrupt();
    assertThrows(InterruptedException.class, call::call);
  }
}
