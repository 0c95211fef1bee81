package io.rafty.vertx.testkit.internal;

import io.rafty.vertx.internal.node.Env;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The environment of one process: its thread, its clock, which may be fast or slow, and its random numbers. The process
 * can be paused and killed.
 */
public class SimEnv implements Env {

  private final World world;
  private final RandomGenerator random;
  private final SimClock clock;
  private final Runnable afterTask;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private final Map<Class<?>, Object> shared = new HashMap<>();
  private boolean running;
  private boolean paused;
  private boolean dead;

  public SimEnv(World world, RandomGenerator random, SimClock clock, Runnable afterTask) {
    this.world = world;
    this.random = random;
    this.clock = clock;
    this.afterTask = afterTask;
  }

  @Override
  public long now() {
    return clock.millis();
  }

  @Override
  public long wallClock() {
    return clock.elapsedMillis();
  }

  @Override
  public long nanos() {
    return clock.nanos();
  }

  @Override
  public boolean inContext() {
    return running;
  }

  @Override
  public <T> T sharedOnEventLoop(Class<T> type, Supplier<T> create) {
    return type.cast(shared.computeIfAbsent(type, first -> create.get()));
  }

  @Override
  public void execute(Runnable task) {
    world.after(1, () -> run(task));
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    boolean[] cancelled = {false};
    clock.after(Math.max(1, delayMillis), () -> {
      if (!cancelled[0]) {
        run(() -> {
          if (!cancelled[0]) {
            task.run();
          }
        });
      }
    });
    return () -> cancelled[0] = true;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  /** Runs a task now, or when the process resumes. */
  public void run(Runnable task) {
    if (dead) {
      return;
    }
    if (paused) {
      waiting.add(task);
      return;
    }
    running = true;
    try {
      task.run();
    } finally {
      running = false;
    }
    afterTask.run();
  }

  public void pause() {
    paused = true;
  }

  public void resume() {
    paused = false;
    while (!waiting.isEmpty() && !dead && !paused) {
      run(waiting.remove());
    }
  }

  public boolean paused() {
    return paused;
  }

  public void die() {
    dead = true;
    waiting.clear();
  }
}
