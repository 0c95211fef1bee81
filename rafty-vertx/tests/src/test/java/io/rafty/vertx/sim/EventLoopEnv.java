package io.rafty.vertx.sim;

import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.buffer.Buffer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The environment of a node on a {@link SimEventLoop}. Pausing the node pauses all nodes on that loop. */
final class EventLoopEnv extends SimEnv {

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final SimEventLoop loop;
  private final WorkCosts costs;
  private boolean paused;

  EventLoopEnv(SimEventLoop loop, World world, RandomGenerator random, SimClock clock, Runnable afterTask) {
    super(world, random, clock, afterTask);
    this.loop = loop;
    this.costs = loop.costs();
  }

  @Override
  public long now() {
    return nanos() / NANOS_PER_MILLI;
  }

  @Override
  public long nanos() {
    return super.nanos() + loop.taskNanos();
  }

  @Override
  public <T> T sharedOnEventLoop(Class<T> type, Supplier<T> create) {
    return loop.shared(type, create);
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> super.run(task));
  }

  /** As in production, this is a timer without a delay, which passes the task to the node's context. */
  @Override
  public void afterNetwork(Runnable task) {
    loop.timerDue(() -> execute(task));
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    return super.schedule(Math.max(1, delayMillis) + loop.taskNanos() / NANOS_PER_MILLI, task);
  }

  /** Called when a timer is due. */
  @Override
  public void run(Runnable task) {
    loop.timerDue(() -> super.run(task));
  }

  @Override
  public void requestBegun(int bytes) {
    work(costs.request(), bytes);
  }

  void logged(LogEntry entry) {
    work(costs.entry(), entry.data().length());
  }

  void applied(Buffer commandOrQuery) {
    work(costs.apply(), commandOrQuery.length());
  }

  /** Handles a message in the next pass. */
  void read(int bytes, Runnable handler) {
    loop.arrived(() -> super.run(() -> {
      work(costs.message(), bytes);
      handler.run();
    }));
  }

  /** Sends a message at the end of the current task. */
  void write(int bytes, Runnable departure) {
    work(costs.message(), bytes);
    if (loop.taskNanos() > 0) {
      loop.write(departure);
    } else {
      departure.run();
    }
  }

  /** Charges work to the current task. Work outside the loop's tasks belongs to other threads, and is not counted. */
  private void work(long itemNanos, long bytes) {
    if (loop.taskNanos() > 0) {
      loop.work(itemNanos, bytes);
    }
  }

  @Override
  public void pause() {
    if (!paused) {
      paused = true;
      loop.stop();
    }
  }

  @Override
  public void resume() {
    if (paused) {
      paused = false;
      loop.proceed();
    }
  }

  @Override
  public boolean paused() {
    return paused;
  }

  @Override
  public void die() {
    super.die();
    resume();
  }
}
