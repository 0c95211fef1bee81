package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.rafty.vertx.testkit.internal.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the estimated time to apply a backlog errs on the side of admitting commands. */
@Simulated
class ApplyStopwatchTest {

  private final World world = new World(1);
  private final List<String> warnings = new ArrayList<>();
  private final ApplyStopwatch stopwatch = new ApplyStopwatch(
    new SimEnv(world, world.split(), new SimClock(world, 1), () -> { }), new RaftOptions(), true, warnings::add);
  private long applied;

  private void pass(long millis) {
    world.after(millis * 1000, () -> { });
    world.step(Long.MAX_VALUE);
  }

  private void apply(int times, int entries, long millis, boolean together) {
    for (int i = 0; i < times; i++) {
      stopwatch.begin();
      if (together) {
        stopwatch.batchCalled();
      }
      pass(millis);
      applied += entries;
      stopwatch.end(applied);
      pass(1000);
    }
  }

  @Test
  void theFirstCommandsProveNothing() {
    apply(5, 1, 200, false);
    assertEquals(0, stopwatch.millisFor(1000));
  }

  @Test
  void timeWithoutWorkDoesNotCount() {
    apply(10, 1, 20, false);
    assertEquals(2000, stopwatch.millisFor(100));
  }

  @Test
  void smallBatchesDoNotShowWhatALargeOneCosts() {
    apply(10, 1, 20, true);
    assertEquals(160, stopwatch.millisFor(5000));
  }

  @Test
  void theBacklogFillsTheNextBatches() {
    apply(10, 1024, 200, true);
    assertTrue(stopwatch.hasRoomInBatch(1023));
    assertFalse(stopwatch.lastsFor(2048, 50));
    assertTrue(stopwatch.lastsFor(2100, 50));
  }

  @Test
  void fullBatchesAddUpTheirTimes() {
    apply(10, 1024, 100, true);
    assertEquals(5000, stopwatch.millisFor(50 * 1024));
  }

  private void holdTheThread(long first, long last, long millis) {
    long began = world.millis();
    pass(millis);
    stopwatch.threadHeld(began, first, last);
  }

  @Test
  void entriesThatBlockTheThreadAreNamedButNotAgainAndAgain() {
    holdTheThread(1, 1, 200);
    holdTheThread(2, 9, 900);
    holdTheThread(10, 10, 900);
    pass(10_000);
    holdTheThread(11, 11, 800);
    assertEquals(List.of("apply of entries 2 to 9 blocked the event loop for 900 ms",
      "apply of entry 11 blocked the event loop for 800 ms"),
      warnings.stream().map(line -> line.substring(0, line.indexOf(','))).toList());
  }

  @Test
  void aFastPastIsSoonForgotten() {
    apply(100, 1024, 1, false);
    apply(16, 1, 10, false);
    assertEquals(1000, stopwatch.millisFor(100));
  }
}
