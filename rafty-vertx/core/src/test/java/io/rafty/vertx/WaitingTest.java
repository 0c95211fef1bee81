package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class WaitingTest {

  @Test
  void aFailureOfAnotherThreadShowsTheTestThatHasWaited() {
    Vertx vertx = Vertx.vertx();
    AtomicReference<RejectedException> thrown = new AtomicReference<>();
    Future<String> asked = Future.future(promise -> vertx.runOnContext(hop -> {
      thrown.set(new RejectedException(RejectedException.Reason.NO_LEADER, "nobody leads", ""));
      promise.fail(thrown.get());
    }));

    RejectedException seen = assertThrows(RejectedException.class, () -> Waiting.await(asked));
    Waiting.await(vertx.close());

    assertSame(thrown.get(), seen);
    assertTrue(Arrays.stream(seen.getStackTrace()).anyMatch(frame -> frame.getMethodName()
      .equals("aFailureOfAnotherThreadShowsTheTestThatHasWaited")), Arrays.toString(seen.getStackTrace()));
  }
}
