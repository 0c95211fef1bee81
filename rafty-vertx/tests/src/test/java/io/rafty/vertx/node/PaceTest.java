package io.rafty.vertx.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.sim.SimClock;
import io.rafty.vertx.sim.SimEnv;
import io.rafty.vertx.sim.World;
import org.junit.jupiter.api.Test;

/** The estimate of how long a backlog takes errs on the side of admitting commands. */
class PaceTest {

  private final World world = new World(1);
  private final Pace pace = new Pace(new SimEnv(world, world.split(), new SimClock(world, 1), () -> { }),
    new RaftOptions());
  private long applied;

  private void pass(long millis) {
    world.after(millis * 1000, () -> { });
    world.step(Long.MAX_VALUE);
  }

  private void apply(int times, int entries, long millis, boolean together) {
    for (int i = 0; i < times; i++) {
      pace.begin();
      if (together) {
        pace.batchCalled();
      }
      pass(millis);
      applied += entries;
      pace.end(applied);
      pass(1000);
    }
  }

  @Test
  void theFirstCommandsProveNothing() {
    apply(5, 1, 200, false);
    assertEquals(0, pace.millisFor(1000));
  }

  @Test
  void timeWithoutWorkDoesNotCount() {
    apply(10, 1, 20, false);
    assertEquals(2000, pace.millisFor(100));
  }

  @Test
  void smallBatchesDoNotShowWhatALargeOneCosts() {
    apply(10, 1, 20, true);
    assertEquals(160, pace.millisFor(5000));
  }

  @Test
  void fullBatchesDo() {
    apply(10, 1024, 100, true);
    assertEquals(5000, pace.millisFor(50 * 1024));
  }

  @Test
  void commandsHoldTheThreadForHalfAHeartbeat() {
    apply(1, 1, 300, false);
    assertEquals(Long.MAX_VALUE, pace.slice(), "the process may have been paused");
    apply(1, 100, 200, false);
    assertEquals(25, pace.slice());
  }

  @Test
  void aFastPastIsSoonForgotten() {
    apply(100, 1024, 1, false);
    apply(16, 1, 10, false);
    assertEquals(1000, pace.millisFor(100));
  }
}
