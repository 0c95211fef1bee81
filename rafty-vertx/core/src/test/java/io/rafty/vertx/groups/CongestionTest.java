package io.rafty.vertx.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CongestionTest {

  private final Congestion congestion = new Congestion(500);

  @Test
  void lateAnswersStretchTheTimeoutsAtOnceAndCalmRoundsRestoreThem() {
    congestion.answered("b", 2);
    congestion.answered("b", 900);
    assertEquals(1, congestion.round(Congestion.FEWEST_GROUPS - 1));
    assertEquals(8, congestion.round(1_000));

    congestion.answered("b", 2);

    assertEquals(List.of(8, 4, 2, 1),
      IntStream.range(0, 4 * Congestion.CALM_ROUNDS).mapToObj(round -> congestion.round(1_000)).distinct().toList());
  }

  @Test
  void neitherAFarServerNorASlowOneNorADeadOneStretchesThem() {
    congestion.answered("far", 200);
    congestion.answered("slow", 5_000);
    assertEquals(1, congestion.round(1_000));

    congestion.silent("far");
    congestion.silent("slow");
    assertEquals(1, congestion.round(1_000));
  }
}
