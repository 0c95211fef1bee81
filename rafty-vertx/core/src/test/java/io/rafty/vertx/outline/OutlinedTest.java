package io.rafty.vertx.outline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutlinedTest {

  @Test
  void workRunsAtOnceOnTheCallersThread() {
    List<Thread> ranOn = new ArrayList<>();

    Outlined.run(() -> ranOn.add(Thread.currentThread()));

    assertEquals(List.of(Thread.currentThread()), ranOn);
    assertEquals(7, Outlined.get(() -> 7));
  }

  @Test
  void whatTheWorkThrowsReachesTheCallerUnchanged() {
    Error thrown = new OutOfMemoryError("no room");

    assertSame(thrown, assertThrows(Error.class, () -> Outlined.run(() -> {
      throw thrown;
    })));
  }
}
