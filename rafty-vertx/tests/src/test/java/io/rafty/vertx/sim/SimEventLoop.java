package io.rafty.vertx.sim;

import io.rafty.vertx.testkit.internal.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * An event loop on which work takes time, and which several nodes may share. Like Netty, it works in passes: it reads
 * the messages that have arrived, queues the timers that are due, and runs tasks until there are none left or a second
 * is over. Messages and timers that become due meanwhile wait for the next pass.
 *
 * <p>The code of a task runs at one instant of simulated time. The task's own clock advances with its work, and the
 * loop then stays busy for the same amount of time. The messages of a task leave at the end of that time.
 */
public final class SimEventLoop {

  private static final long MAX_TASK_PHASE_MICROS = 1_000_000;
  private static final int TASKS_PER_CLOCK_CHECK = 64;

  private final World world;
  private final WorkCosts costs;
  private final Map<Class<?>, Object> shared = new HashMap<>();
  private final Deque<Runnable> unread = new ArrayDeque<>();
  private final Deque<Runnable> reading = new ArrayDeque<>();
  private final Deque<Runnable> dueTimers = new ArrayDeque<>();
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final Deque<Runnable> written = new ArrayDeque<>();
  private boolean reads;
  private long tasksBegan;
  private int tasksInPass;
  private boolean inPass;
  private long passNanos;
  private long longestPassNanos;
  private long taskNanos;
  /** True from the arrival of work until there is none left. */
  private boolean active;
  /** The time at which the current task ends, unless the loop is stopped first. */
  private long busyUntil;
  /**
   * The number of the latest scheduled continuation. Earlier continuations are ignored, because the simulated world
   * cannot cancel an event.
   */
  private long continuation;
  private int stops;
  private long stoppedAt;

  SimEventLoop(World world, WorkCosts costs) {
    this.world = world;
    this.costs = costs;
  }

  WorkCosts costs() {
    return costs;
  }

  <T> T shared(Class<T> type, Supplier<T> create) {
    return type.cast(shared.computeIfAbsent(type, first -> create.get()));
  }

  void execute(Runnable task) {
    add(tasks, task);
  }

  /** Queues the task of a timer that is due. The task runs after the loop has next read its messages. */
  void timerDue(Runnable task) {
    add(dueTimers, task);
  }

  /** Queues the handler of a message that has arrived at a socket. */
  void arrived(Runnable handler) {
    add(unread, handler);
  }

  /** Sends a message when the work of the current task is done. */
  void write(Runnable departure) {
    written.add(departure);
  }

  /** Charges the current task with the CPU time for one item. */
  void work(long itemNanos, long bytes) {
    taskNanos += itemNanos + bytes * costs.perByte();
  }

  /** How long the current task has worked so far; 0 between tasks. */
  long taskNanos() {
    return taskNanos;
  }

  /**
   * Returns the CPU time of the longest pass since the last call. Time during which the loop was stopped does not
   * count.
   */
  public long takeLongestPassMicros() {
    long longest = longestPassNanos / 1000;
    longestPassNanos = 0;
    return longest;
  }

  /**
   * Stops the loop, even in the middle of a task. It continues when {@link #proceed} has been called once for each
   * stop.
   */
  void stop() {
    if (stops++ == 0) {
      stoppedAt = world.micros();
      continuation++;
    }
  }

  void proceed() {
    if (--stops == 0 && active) {
      continueAfter(Math.max(0, busyUntil - stoppedAt));
    }
  }

  private void add(Deque<Runnable> queue, Runnable work) {
    queue.add(work);
    if (!active) {
      active = true;
      if (stops == 0) {
        continueAfter(1);
      }
    }
  }

  private void continueAfter(long micros) {
    busyUntil = world.micros() + micros;
    long own = ++continuation;
    world.after(micros, () -> {
      if (own == continuation) {
        runNext();
      }
    });
  }

  private void runNext() {
    while (!written.isEmpty()) {
      written.remove().run();
    }
    Optional<Runnable> next = next();
    if (next.isEmpty()) {
      active = false;
      return;
    }
    taskNanos = costs.task();
    next.get().run();
    passNanos += taskNanos;
    longestPassNanos = Math.max(longestPassNanos, passNanos);
    long micros = (taskNanos + 999) / 1000;
    taskNanos = 0;
    continueAfter(micros);
  }

  private Optional<Runnable> next() {
    if (reads && !reading.isEmpty()) {
      return Optional.of(reading.remove());
    }
    if (reads) {
      reads = false;
      moveAll(dueTimers, tasks);
      tasksBegan = world.micros();
      tasksInPass = 0;
    }
    if (inPass && !tasks.isEmpty() && !isTaskPhaseOver()) {
      tasksInPass++;
      return Optional.of(tasks.remove());
    }
    inPass = !unread.isEmpty() || !dueTimers.isEmpty() || !tasks.isEmpty();
    if (!inPass) {
      return Optional.empty();
    }
    reads = true;
    passNanos = 0;
    moveAll(unread, reading);
    return next();
  }

  private boolean isTaskPhaseOver() {
    return tasksInPass % TASKS_PER_CLOCK_CHECK == 0 && world.micros() - tasksBegan >= MAX_TASK_PHASE_MICROS;
  }

  private static void moveAll(Deque<Runnable> from, Deque<Runnable> to) {
    to.addAll(from);
    from.clear();
  }
}
