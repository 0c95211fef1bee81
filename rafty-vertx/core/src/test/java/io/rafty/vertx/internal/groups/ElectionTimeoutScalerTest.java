package io.rafty.vertx.internal.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ElectionTimeoutScalerTest {

  private final ElectionTimeoutScaler timeoutScaler = new ElectionTimeoutScaler(500);

  @Test
  void lateAnswersStretchTheTimeoutsAtOnceAndCalmRoundsRestoreThem() {
    timeoutScaler.answered("b", 2);
    timeoutScaler.answered("b", 900);
    assertEquals(1, timeoutScaler.round(ElectionTimeoutScaler.MIN_GROUPS - 1));
    assertEquals(8, timeoutScaler.round(1_000));

    timeoutScaler.answered("b", 2);

    assertEquals(List.of(8, 4, 2, 1),
      IntStream.range(0, 4 * ElectionTimeoutScaler.CALM_ROUNDS_TO_HALVE).mapToObj(round -> timeoutScaler.round(1_000))
        .distinct().toList());
  }

  @Test
  void aDistantSlowOrDeadServerDoesNotStretchTheTimeouts() {
    timeoutScaler.answered("far", 200);
    timeoutScaler.answered("slow", 5_000);
    assertEquals(1, timeoutScaler.round(1_000));

    timeoutScaler.silent("far");
    timeoutScaler.silent("slow");
    assertEquals(1, timeoutScaler.round(1_000));
  }
}
