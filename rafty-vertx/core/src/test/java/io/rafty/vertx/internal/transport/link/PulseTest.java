package io.rafty.vertx.internal.transport.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Server 'a' always answers; the test decides what 'b' does. */
class PulseTest {

  private final List<String> reported = new ArrayList<>();
  private Future<?> answer = Future.succeededFuture();
  private final Pulse pulse =
    new Pulse(server -> server.equals("a") ? Future.succeededFuture() : answer, reported::add);

  private List<String> after(int beats, Future<?> answerOfB) {
    answer = answerOfB;
    for (int i = 0; i < beats; i++) {
      pulse.beat(List.of("a", "b"));
    }
    return reported;
  }

  @Test
  void eachOutageIsReportedOnceAfterAWholeBeat() {
    Future<?> never = Promise.promise().future();
    assertEquals(List.of(), after(1, never));
    assertEquals(List.of("b"), after(1, never));
    assertEquals(List.of("b"), after(5, never));
    assertEquals(List.of("b"), after(1, Future.succeededFuture()));
    assertEquals(List.of("b", "b"), after(5, Future.failedFuture("not connected")));
  }
}
