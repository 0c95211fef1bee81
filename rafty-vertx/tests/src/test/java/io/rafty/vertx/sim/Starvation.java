package io.rafty.vertx.sim;

import io.rafty.vertx.testkit.internal.World;
import java.util.random.RandomGenerator;

/**
 * Gives an event loop only slices of the CPU, as busy neighbours or the CPU limit of a container do. The loop waits for
 * its next slice even if it has been idle.
 */
public final class Starvation {

  private static final long MIN_SLICE_MICROS = 20_000;
  private static final long MAX_SLICE_MICROS = 60_000;

  private final World world;
  private final RandomGenerator random;
  private final SimEventLoop loop;
  private final long longestWaitMicros;
  private boolean waiting;
  private boolean ended;

  private Starvation(World world, RandomGenerator random, SimEventLoop loop, long longestWaitMillis) {
    this.world = world;
    this.random = random;
    this.loop = loop;
    this.longestWaitMicros = 1000 * longestWaitMillis;
  }

  /** Starts starving the loop, beginning with a wait. Each wait lasts between 50 % and 100 % of the longest wait. */
  static Starvation begin(World world, RandomGenerator random, SimEventLoop loop, long longestWaitMillis) {
    Starvation starvation = new Starvation(world, random, loop, longestWaitMillis);
    starvation.waitForSlice();
    return starvation;
  }

  /** Ends the starvation, so the loop has the CPU from now on. */
  public void end() {
    ended = true;
    endWait();
  }

  private void endWait() {
    if (waiting) {
      waiting = false;
      loop.proceed();
    }
  }

  private void waitForSlice() {
    if (ended) {
      return;
    }
    waiting = true;
    loop.stop();
    world.after(random.nextLong(longestWaitMicros / 2, longestWaitMicros + 1), () -> {
      endWait();
      world.after(random.nextLong(MIN_SLICE_MICROS, MAX_SLICE_MICROS), this::waitForSlice);
    });
  }
}
