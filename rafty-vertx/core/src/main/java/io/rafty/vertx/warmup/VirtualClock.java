package io.rafty.vertx.warmup;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/** Virtual time: runs the next event at once, whenever it is due. */
final class VirtualClock {

  private static final int MOST_EVENTS = 100_000;

  private record Event(long millis, long number, Runnable task) {
  }

  private final Queue<Event> events = new PriorityQueue<>(
    Comparator.comparingLong(Event::millis).thenComparingLong(Event::number));
  private long now;
  private long numbers;

  long now() {
    return now;
  }

  void after(long millis, Runnable task) {
    events.add(new Event(now + millis, numbers++, task));
  }

  /** Runs events until {@code goal} is true, but not for ever. */
  void runUntil(BooleanSupplier goal) {
    for (int i = 0; i < MOST_EVENTS && !goal.getAsBoolean() && !events.isEmpty(); i++) {
      Event next = events.remove();
      now = next.millis();
      next.task().run();
    }
  }

  void runFor(long millis) {
    boolean[] over = {false};
    after(millis, () -> over[0] = true);
    runUntil(() -> over[0]);
  }
}
