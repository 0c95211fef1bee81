package io.rafty.vertx.testkit.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * The clock of a machine. It runs faster or slower than the world's clock, and stops while a virtual machine is
 * suspended: processes on the machine cannot detect the suspension.
 */
public final class SimClock {

  private final World world;
  private final double rate;
  private final long originMillis;
  private final List<Runnable> delayed = new ArrayList<>();
  private long stoppedMicros;
  private long stoppedAt;
  private boolean stopped;

  public SimClock(World world, double rate) {
    this(world, rate, 0);
  }

  /** Creates a clock that shows {@code originMillis} when the world begins. */
  public SimClock(World world, double rate, long originMillis) {
    this.world = world;
    this.originMillis = originMillis;
    this.rate = rate;
  }

  /** For how long the clock has been stopped in total, in the world's time. */
  public long stoppedMicros() {
    return stopped ? stoppedMicros + world.micros() - stoppedAt : stoppedMicros;
  }

  long nanos() {
    return originMillis * 1_000_000 + (long) ((world.micros() - stoppedMicros()) * rate * 1000);
  }

  long millis() {
    return originMillis + elapsedMillis();
  }

  long elapsedMillis() {
    return (long) ((world.micros() - stoppedMicros()) * rate / 1000);
  }

  public void stop() {
    stopped = true;
    stoppedAt = world.micros();
  }

  public void resume() {
    if (stopped) {
      stoppedMicros = stoppedMicros();
      stopped = false;
      List.copyOf(delayed).forEach(Runnable::run);
      delayed.clear();
    }
  }

  /** Runs a task after a delay measured by this clock. */
  void after(long millis, Runnable task) {
    await((long) (millis * 1000 / rate), task);
  }

  private void await(long micros, Runnable task) {
    long before = stoppedMicros();
    world.after(micros, () -> {
      long remaining = stoppedMicros() - before;
      if (stopped) {
        delayed.add(() -> await(remaining, task));
      } else if (remaining > 0) {
        await(remaining, task);
      } else {
        task.run();
      }
    });
  }
}
