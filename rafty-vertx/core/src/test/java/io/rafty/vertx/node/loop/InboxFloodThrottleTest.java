package io.rafty.vertx.node.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.node.Env;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A flood of tasks must not keep the event loop from its timers and from the network. */
class InboxFloodThrottleTest implements Env {

  private final Deque<Runnable> timers = new ArrayDeque<>();
  private final List<Integer> done = new ArrayList<>();
  private final InboxFloodThrottle pacing = new InboxFloodThrottle(this);
  private long now;

  /** Each task takes four milliseconds. */
  private void flood(int tasks, boolean timersRun) {
    IntStream.range(0, tasks).forEach(number -> {
      pacing.run(() -> {
        done.add(number);
        pacing.begun(now, InboxFloodThrottle.MAX_REQUESTS_PER_TASK);
        now += 4;
      });
      if (timersRun) {
        timers.remove().run();
      }
    });
  }

  @Test
  void nothingWaitsWhileTimersRunInTime() {
    flood(20, true);
    assertEquals(20, done.size());
  }

  @Test
  void tasksWaitInTheirOrderForALateTimer() {
    flood(20, false);
    assertEquals(4, done.size());
    timers.remove().run();
    assertEquals(IntStream.range(0, 8).boxed().toList(), done);
  }

  @Test
  void noTaskWaitsForTheTimerOfANodeThatHasEnded() {
    flood(20, false);
    pacing.end();
    assertEquals(20, done.size());
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public boolean inContext() {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    timers.add(task);
    return () -> timers.remove(task);
  }

  @Override
  public RandomGenerator random() {
    return new SplittableRandom(1);
  }
}
