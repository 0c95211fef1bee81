package io.rafty.vertx.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimClockTest {

  private final World world = new World(0);
  private final SimClock clock = new SimClock(world, 2.0);

  private void run(long millis) {
    long end = world.micros() + millis * 1000;
    boolean more = true;
    while (more) {
      more = world.step(end);
    }
  }

  @Test
  void aSuspendedMachineDoesNotNoticeThatTimePasses() {
    List<Long> firedAt = new ArrayList<>();
    clock.after(1_000, () -> firedAt.add(world.millis()));
    run(100);
    clock.stop();
    run(5_000);
    assertEquals(200, clock.millis(), "the clock runs at double speed, and then stops");
    assertEquals(List.of(), firedAt);
    clock.resume();
    run(1_000);
    assertEquals(List.of(5_500L), firedAt, "the timer continues with its remaining time");
    assertEquals(2_200, clock.millis());
  }
}
